using System.Diagnostics;
using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Client;

/// <summary>
/// A queue command on its way from the API to its reply: its operations, their encoding, and the answer. The objects are pooled. The caller
/// calls <see cref="Return"/> after a reply, but not after an exception.
/// </summary>
/// <remarks>
/// Say a caller cancels while the connection is still sending the encoded bytes. If the object went back to the pool, the next command
/// would overwrite them, and the node would receive a mix of both. So after an exception, the object is left to the garbage collector.
/// </remarks>
internal sealed class PooledCommand : PendingCommand<QueueStatus>
{
    // Most commands have one operation. It and its outcome are fields, not lists, which saves cache misses when a thousand commands are in
    // flight.
    private QueueOperation _one;
    private OperationResult _oneOutcome;
    private int _count;
    private int _failed;

    // The operations of a transaction with more than one; null otherwise. A short list is _few, which stays with this object. A long one is
    // rented.
    private OperationList? _several;
    private OperationList? _few;
    private QueueCommand? _given;
    private PooledBuffer? _copies;
    private PooledBuffer? _encoded;
    private PooledBuffer? _trace;
    private ulong? _ownNumber;
    private bool _isStable;
    private Stage _stage;

    /// <summary>
    /// The command as its caller gave it; null for a plain transaction (one that a batch can carry), whose operations are in
    /// <see cref="Operations"/> instead.
    /// </summary>
    public QueueCommand? Given => _given;

    /// <summary>The idempotency key of a plain transaction; null for none.</summary>
    public Idempotency? Key { get; private set; }

    /// <summary>The operations of a plain transaction; empty for other commands.</summary>
    public Span<QueueOperation> Operations =>
        _several is null ? new Span<QueueOperation>(ref _one)[.._count] : CollectionsMarshal.AsSpan(_several.Operations);

    /// <summary>The placement group (shard) that executes the command.</summary>
    public GroupId Group => _given?.Group ?? (Operations is [var first, ..] ? first.Queue : default).Group;

    public override bool IsIdempotent => _ownNumber is not null;

    /// <inheritdoc cref="QueueReply.Status"/>
    public QueueStatus Status { get; private set; }

    /// <inheritdoc cref="QueueReply.Clock"/>
    public ulong Clock { get; private set; }

    /// <summary>The results of <see cref="Operations"/>; empty unless the transaction has succeeded.</summary>
    public Span<OperationResult> Outcomes =>
        _several is null
            ? new Span<OperationResult>(ref _oneOutcome)[..(_stage == Stage.Succeeded ? _count : 0)]
            : CollectionsMarshal.AsSpan(_several.Outcomes);

    /// <summary>The number of leased messages.</summary>
    public int Messages { get; private set; }

    /// <summary>
    /// The encoded reply; empty if the command was sent in a batch, whose reply it shares. Valid until <see cref="Return"/>.
    /// </summary>
    public ReadOnlyMemory<byte> Reply { get; private set; }

    /// <summary>
    /// Bytes of the payloads, keys and headers of <see cref="Operations"/>. The size has not been checked against any limit.
    /// </summary>
    public long Bytes
    {
        get
        {
            var bytes = 0L;
            foreach (ref readonly var operation in Operations)
            {
                bytes += (long)operation.Payload.Length + operation.Headers.Length + (operation.Key?.Length ?? 0);
            }

            return bytes;
        }
    }

    /// <summary>Whether a <see cref="HandlerAllowance"/> covers the command. It then joins no batch.</summary>
    public bool IsConsuming { get; set; }

    /// <summary>Whether it waits for its turn among the batches, but then needs a log entry of its own.</summary>
    public bool IsAlone { get; set; }

    /// <summary>Starts a transaction. The caller adds its operations, which must be for one group.</summary>
    /// <param name="operations">Their number.</param>
    /// <param name="isStable">
    /// Whether the bytes of the operations stay unchanged even after the caller has stopped waiting, so that they need no copy.
    /// </param>
    public static PooledCommand Transact(int operations, bool isStable = false)
    {
        var pending = Pool<PooledCommand>.Rent();
        Invariant.Check(pending._stage == Stage.Pooled);
        pending._stage = Stage.Unanswered;
        pending._isStable = isStable;
        if (operations > 1)
        {
            pending._several = operations > OperationList.FewMax ? OperationList.Rent() : pending._few ??= new();
        }
        return pending;
    }

    /// <summary>A transaction with one operation.</summary>
    public static PooledCommand Of(in QueueOperation operation, bool isStable = false)
    {
        var pending = Transact(1, isStable);
        pending.Add(operation);
        return pending;
    }

    /// <summary>The command that opens a command session, the state by which the cluster recognizes retries.</summary>
    public static PooledCommand OpenSession(ulong secret) => WithoutSession(QueueCommand.OpenSession, secret);

    /// <summary>A command that is safe to repeat, and so needs no command session.</summary>
    public static PooledCommand WithoutSession(QueueCommand command, ulong number = 0)
    {
        var pending = Of(command);
        pending._ownNumber = number;
        return pending;
    }

    public static PooledCommand Of(QueueCommand command)
    {
        var isPlain =
            command is { Kind: CommandKind.Transact, Operations.Count: <= QueueLimits.OperationsMax, IsAcross: false }
            && (command.Idempotency is null || (command.Operations.Count > 0 && command.Idempotency.FitsBatch(command.Group)));
        var pending = Transact(isPlain ? command.Operations.Count : 0);
        for (var i = 0; isPlain && i < command.Operations.Count; i++)
        {
            pending.Add(command.Operations[i]);
        }

        pending._given = isPlain ? null : command;
        pending.Key = isPlain ? command.Idempotency : null;
        return pending;
    }

    /// <summary>Adds operations, up to the number that <see cref="Transact"/> was given.</summary>
    public void Add(params ReadOnlySpan<QueueOperation> operations)
    {
        if (_several is not null)
        {
            _several.Operations.AddRange(operations);
            return;
        }

        Invariant.Check(_count == 0 && operations.Length == 1);
        _one = operations[0];
        _count = 1;
    }

    /// <summary>
    /// Returns a new command with the same operations for another queue. This one is not changed, because an attempt may still use it.
    /// </summary>
    public PooledCommand CopyFor(QueueId queue)
    {
        var copy = Transact(Operations.Length, _isStable);
        foreach (ref readonly var operation in Operations)
        {
            copy.Add(operation.Beside(queue) with { TakesTrace = operation.TakesTrace && _trace is null });
        }

        return copy;
    }

    /// <summary>The queues that the command refers to.</summary>
    public QueueId[] ListQueues() =>
        _given is null
            ? [.. Operations.ToArray().Select(static one => one.Queue)]
            : [_given.Queue, .. _given.Operations.Select(static one => one.Queue)];

    /// <summary>Copies the bytes of the operations, because a caller that is canceled can change them while they are being sent.</summary>
    public void Stabilize()
    {
        if (_isStable || Bytes is not (> 0 and var bytes))
        {
            return;
        }

        _copies = PooledBuffer.Rent();
        _isStable = true;
        _copies.Reserve(checked((int)bytes));
        foreach (ref var operation in Operations)
        {
            operation = operation.CopyTo(_copies);
        }
    }

    /// <summary>
    /// Adds the trace context of a span to the headers of the messages that the command publishes. Further calls have no effect once a
    /// context has been added.
    /// </summary>
    public void AddTrace(Activity trace)
    {
        if (_trace is not null)
        {
            return;
        }

        if (_given is { Kind: CommandKind.Transact })
        {
            QueueOperation[] operations = [.. _given.Operations];
            _trace = TraceHeaders.Add(trace, operations);
            _given = _trace is null ? _given : QueueCommand.Transact(operations, _given.Idempotency);
        }
        else
        {
            _trace = TraceHeaders.Add(trace, Operations);
        }
    }

    /// <summary>Directs a command for a single queue to the placement group to which that queue has moved.</summary>
    public void Follow(QueueMoves moves)
    {
        _given = _given is null ? null : moves.Follow(_given);
        var group = Operations.Length > 0 ? moves.Follow(Operations[0].Queue).Group : default;
        foreach (ref var operation in Operations)
        {
            operation = operation.In(group);
        }
    }

    public override ReadOnlyMemory<byte> Encode(ulong session, ulong number)
    {
        Invariant.Check(_stage != Stage.Pooled);
        PeerText.Require("a command", Bytes, ExceededLimit.Of(QueueLimits.CommandBytesMax));
        (_encoded ??= PooledBuffer.Rent()).Clear();
        number = _ownNumber ?? number;
        if (_given is not null)
        {
            QueueCodec.EncodePooled(_given, session, number, _encoded);
        }
        else
        {
            QueueCodec.EncodePooled(Operations, session, number, joins: Key is null, _encoded, Key);
        }

        PeerText.Require("a command", _encoded.Written.Length, ExceededLimit.Of(QueueLimits.CommandBytesMax));
        return IsConsuming ? QueueCodec.AsConsuming(_encoded.Written) : _encoded.Written;
    }

    public override QueueStatus ReadReply(ReadOnlyMemory<byte> reply)
    {
        using var message = new ScratchReader(reply);
        var wire = message.GetRoot<Wire.Reply.Reader>();
        (Reply, Status, Clock) = (reply, (QueueStatus)wire.Status, wire.Clock);
        Messages = wire.Which == Wire.Reply.Which.Messages ? wire.Messages.Count : 0;
        var results = PrepareOutcomes();
        if (!results.IsEmpty)
        {
            RunCodec.ReadOutcomes(wire.Which == Wire.Reply.Which.Outcomes ? wire.Outcomes : default, results);
        }

        return Status;
    }

    /// <summary>Takes the outcomes of a command that has succeeded in a batch.</summary>
    public void Succeed(ReadOnlySpan<OperationResult> outcomes, ulong clock) => outcomes.CopyTo(SetReply(QueueStatus.Ok, failed: 0, clock));

    /// <summary>Takes the refusal of a command in a batch. <c>failed</c> is the index of the refused operation.</summary>
    public void Refuse(QueueStatus status, int failed, ulong clock) => Invariant.Check(SetReply(status, failed, clock).IsEmpty);

    /// <summary>The reply as an object that outlives the command.</summary>
    public QueueReply CopyReply() =>
        Reply.IsEmpty
            ? new QueueReply
            {
                Status = Status,
                Failed = _failed,
                Clock = Clock,
                Outcomes = [.. Outcomes],
            }
            : QueueCodec.DecodeReply(Reply.ToArray());

    public void Return()
    {
        Invariant.Check(_stage != Stage.Pooled);
        _stage = Stage.Pooled;
        _one = default;
        _count = 0;
        _several?.Clear();
        _copies?.Return();
        _encoded?.Return();
        _trace?.Return();
        _trace = null;
        if (_several != _few)
        {
            _several?.Return();
        }

        _several = null;
        _given = null;
        _copies = null;
        _encoded = null;
        _ownNumber = null;
        Key = null;
        IsConsuming = false;
        IsAlone = false;
        Reply = default;
        Messages = 0;
        Reset();
        Pool<PooledCommand>.Return(this);
    }

    private Span<OperationResult> SetReply(QueueStatus status, int failed, ulong clock)
    {
        Reply = default;
        Status = status;
        Clock = clock;
        _failed = failed;
        return PrepareOutcomes();
    }

    /// <summary>
    /// Enters the stage that <see cref="Status"/> implies, and returns the space for the outcomes: none unless the command has succeeded.
    /// </summary>
    private Span<OperationResult> PrepareOutcomes()
    {
        Invariant.Check(_stage != Stage.Pooled);
        _stage = Status == QueueStatus.Ok ? Stage.Succeeded : Stage.Rejected;
        if (_several is not null)
        {
            CollectionsMarshal.SetCount(_several.Outcomes, _stage == Stage.Succeeded ? Operations.Length : 0);
        }

        return Outcomes;
    }

    /// <summary>The stages that the object passes through between being rented and being returned to its pool.</summary>
    private enum Stage : byte
    {
        /// <summary>
        /// The object is in its pool, and must not be used. Invariant: it is not encoded, answered or returned in this stage.
        /// </summary>
        Pooled,

        /// <summary>A caller has rented it, and no reply has arrived.</summary>
        Unanswered,

        /// <summary>
        /// The last reply has refused the command. It can be sent again, for example to the group to which its queue has moved.
        /// </summary>
        Rejected,

        /// <summary>The last reply has an outcome for each operation.</summary>
        Succeeded,
    }
}
