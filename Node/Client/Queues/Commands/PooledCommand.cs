using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Client;

/// <summary>
/// A command from the API to its reply: its operations, their encoding, and what the machine has answered. Reused. Its caller returns it
/// after a reply. After an exception, an attempt may still be using it, so it is left to the garbage collector.
/// </summary>
internal sealed class PooledCommand : PendingCommand<QueueStatus>
{
    /// <summary>Operations for which an unused object keeps room. Most have one, and few are batches.</summary>
    private const int KeptOperationsMax = 8;

    private readonly List<QueueOperation> _few = [];
    private readonly List<OperationResult> _fewOutcomes = [];
    private readonly QueueCommand _transaction;
    private Batch? _batch;
    private QueueCommand? _given;
    private PooledBuffer? _copies;
    private PooledBuffer? _encoded;
    private PooledBuffer? _trace;
    private CommandPlace? _place;
    private bool _isStable;

    public PooledCommand() => _transaction = QueueCommand.Transact(_few);

    /// <summary>The command. That of a transaction is valid until <see cref="Return"/>.</summary>
    public QueueCommand Command => _given ?? _batch?.Transaction ?? _transaction;

    /// <summary>The operations of a transaction in one group; empty for other commands.</summary>
    public List<QueueOperation> Operations => _batch?.Operations ?? _few;

    public override bool IsIdempotent => _place is not null;

    /// <inheritdoc cref="QueueReply.Status"/>
    public QueueStatus Status { get; private set; }

    /// <inheritdoc cref="QueueReply.Clock"/>
    public ulong Clock { get; private set; }

    /// <inheritdoc cref="QueueReply.Outcomes"/>
    public List<OperationResult> Outcomes => _batch?.Outcomes ?? _fewOutcomes;

    /// <summary>The number of leased messages.</summary>
    public int Messages { get; private set; }

    /// <summary>The encoded reply; empty if the command has only a part of one. Valid until <see cref="Return"/>.</summary>
    public ReadOnlyMemory<byte> Reply { get; private set; }

    /// <summary>Bytes of the payloads, keys and headers of <see cref="Operations"/>. No limit has been checked yet.</summary>
    public long Bytes
    {
        get
        {
            var bytes = 0L;
            foreach (ref readonly var operation in CollectionsMarshal.AsSpan(Operations))
            {
                bytes += (long)operation.Payload.Length + operation.Headers.Length + (operation.Key?.Length ?? 0);
            }

            return bytes;
        }
    }

    /// <summary>Starts a transaction. The caller adds its <see cref="Operations"/>, which must be for one group.</summary>
    /// <param name="operations">Their number.</param>
    /// <param name="isStable">Whether their bytes stay as they are even after the caller has stopped waiting.</param>
    public static PooledCommand Transact(int operations, bool isStable = false)
    {
        var pending = Pool<PooledCommand>.Rent();
        (pending._batch, pending._isStable) = (operations > KeptOperationsMax ? Batch.Rent() : null, isStable);
        return pending;
    }

    /// <summary>A transaction with one operation.</summary>
    public static PooledCommand Of(in QueueOperation operation, bool isStable = false)
    {
        var pending = Transact(1, isStable);
        pending.Operations.Add(operation);
        return pending;
    }

    /// <summary>The command that opens a session.</summary>
    public static PooledCommand OpenSession(ulong secret) => At(QueueCommand.OpenSession, new(0, secret));

    /// <summary>A command whose caller has chosen its session and number.</summary>
    public static PooledCommand At(QueueCommand command, CommandPlace place)
    {
        var pending = Of(command);
        pending._place = place;
        return pending;
    }

    public static PooledCommand Of(QueueCommand command)
    {
        var isPlain =
            command is { Kind: CommandKind.Transact, Operations.Count: <= QueueLimits.OperationsMax, IsAcross: false, Idempotency: null };
        var pending = Transact(isPlain ? command.Operations.Count : 0);
        for (var i = 0; isPlain && i < command.Operations.Count; i++)
        {
            pending.Operations.Add(command.Operations[i]);
        }

        pending._given = isPlain ? null : command;
        return pending;
    }

    /// <summary>Copies the bytes of the operations, because a caller that is canceled can change them while they are being sent.</summary>
    public void Stabilize()
    {
        if (_isStable || Bytes is not (> 0 and var bytes))
        {
            return;
        }

        (_copies, _isStable) = (PooledBuffer.Rent(), true);
        _copies.Reserve(checked((int)bytes));
        foreach (ref var operation in CollectionsMarshal.AsSpan(Operations))
        {
            operation = operation.CopyTo(_copies);
        }
    }

    /// <summary>Adds the context of a span to its new messages, once.</summary>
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
            _given = _trace is null ? _given : QueueCommand.Transact(operations) with { Idempotency = _given.Idempotency };
        }
        else
        {
            _trace = TraceHeaders.Add(trace, CollectionsMarshal.AsSpan(Operations));
        }
    }

    /// <summary>Directs a command for one queue to the group where that is now.</summary>
    public void Follow(QueueMoves moves)
    {
        _given = _given is null ? null : moves.Follow(_given);
        var group = Operations.Count > 0 ? moves.Follow(Operations[0].Queue).Group : default;
        foreach (ref var operation in CollectionsMarshal.AsSpan(Operations))
        {
            operation = operation.In(group);
        }
    }

    public override ReadOnlyMemory<byte> Encode(ulong session, ulong number)
    {
        PeerText.Require("a command", Bytes, ExceededLimit.Of(QueueLimits.CommandBytesMax));
        (_encoded ??= PooledBuffer.Rent()).Clear();
        QueueCodec.EncodePooled(Command, _place?.Session ?? session, _place?.Number ?? number, _encoded);
        PeerText.Require("a command", _encoded.Written.Length, ExceededLimit.Of(QueueLimits.CommandBytesMax));
        return _encoded.Written;
    }

    public override QueueStatus ReadReply(ReadOnlyMemory<byte> reply)
    {
        using var message = new ScratchReader(reply);
        var wire = message.GetRoot<Wire.Reply.Reader>();
        (Reply, Status, Clock) = (reply, (QueueStatus)wire.Status, wire.Clock);
        Messages = wire.Which == Wire.Reply.Which.Messages ? wire.Messages.Count : 0;
        Outcomes.Clear();
        if (Status != QueueStatus.Ok || Operations.Count == 0)
        {
            return Status;
        }

        if (wire.Which != Wire.Reply.Which.Outcomes || wire.Outcomes.Count != Operations.Count)
        {
            throw new DecodeException("the reply does not have one outcome for each operation");
        }

        foreach (var outcome in wire.Outcomes)
        {
            Outcomes.Add(new OperationResult((OperationOutcome)outcome.Kind, outcome.Offset));
        }

        return Status;
    }

    /// <summary>Takes its part of the reply to a batch that has succeeded.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="first">The position of this command's first operation there.</param>
    public void ReadReply(PooledCommand batch, int first)
    {
        Invariant.Check(batch.Status == QueueStatus.Ok);
        (Reply, Status, Clock) = (default, batch.Status, batch.Clock);
        Outcomes.Clear();
        Outcomes.AddRange(CollectionsMarshal.AsSpan(batch.Outcomes).Slice(first, Operations.Count));
    }

    /// <summary>The reply as an object that outlives the command.</summary>
    public QueueReply CopyReply() =>
        Reply.IsEmpty
            ? new QueueReply
            {
                Status = Status,
                Clock = Clock,
                Outcomes = [.. Outcomes],
            }
            : QueueCodec.DecodeReply(Reply.ToArray());

    public void Return()
    {
        Operations.Clear();
        Outcomes.Clear();
        _copies?.Return();
        _encoded?.Return();
        _trace?.Return();
        _trace = null;
        _batch?.Return();
        (_batch, _given, _copies, _encoded, _place) = (null, null, null, null, null);
        (Reply, Messages) = (default, 0);
        Reset();
        Pool<PooledCommand>.Return(this);
    }

    /// <summary>The room for many operations. It has a pool of its own, so that single commands do not all grow to its size.</summary>
    private sealed class Batch
    {
        /// <summary>Each can take a megabyte, so threads keep none of their own.</summary>
        private const int KeptMax = 16;

        private static readonly ConcurrentQueue<Batch> s_idle = new();

        private Batch() => Transaction = QueueCommand.Transact(Operations);

        public List<QueueOperation> Operations { get; } = [];

        public List<OperationResult> Outcomes { get; } = [];

        public QueueCommand Transaction { get; }

        public static Batch Rent() => s_idle.TryDequeue(out var idle) ? idle : new();

        public void Return()
        {
            if (s_idle.Count < KeptMax)
            {
                s_idle.Enqueue(this);
            }
        }
    }
}
