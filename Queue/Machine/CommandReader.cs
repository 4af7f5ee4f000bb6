using System.Runtime.CompilerServices;
using Wetware.Capnp;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>Reads a command. <see cref="Read(MessageReader, int)"/> checks everything except the operations, which are checked when they are read.</summary>
internal readonly ref struct CommandReader
{
    private readonly Wire.Command.Reader _raw;

    /// <summary>Boxed, because this struct is cleared and copied for every command, and only a queue's creation has options.</summary>
    private readonly StrongBox<QueueOptions>? _options;

    private CommandReader(
        Wire.Command.Reader raw,
        ReadOnlySpan<byte> name,
        StructListReader<Wire.Operation.Reader> operations,
        StrongBox<QueueOptions>? options = null
    )
    {
        _raw = raw;
        (Session, Sequence, Account) = (raw.Session, raw.Sequence, raw.Account);
        Name = name;
        Operations = operations;
        _options = options;
    }

    /// <summary>
    /// The idempotency key; null for none. A command with such a key wraps another command, and the kind and its fields are then those of
    /// the wrapped one.
    /// </summary>
    public Idempotency? Idempotency { get; private init; }

    public ulong Session { get; private init; }

    public ulong Sequence { get; private init; }

    /// <summary>The account that gave the command; 0 for the cluster itself.</summary>
    public uint Account { get; private init; }

    /// <summary>The kind, which may be unknown to this version.</summary>
    public CommandKind Kind => (CommandKind)_raw.Which;

    /// <summary>Whether it is a batch, at a level that has batches. <see cref="Operations"/> are then those of all its commands.</summary>
    public bool IsBatch { get; private init; }

    public ReadOnlySpan<byte> Name { get; }

    public QueueOptions Options => _options?.Value ?? default;

    public StructListReader<Wire.Operation.Reader> Operations { get; }

    public QueueId LeaseQueue => new(_raw.Lease.Queue);

    public uint LeaseCount => _raw.Lease.Count;

    public uint LeaseVisibility => _raw.Lease.Visibility;

    public int LeaseBytesMax => _raw.Lease.Bytes is 0 or > QueueLimits.LeaseBytesMax ? QueueLimits.LeaseBytesMax : (int)_raw.Lease.Bytes;

    public bool LeaseIdleOnly => _raw.Lease.IdleOnly;

    public LeaseSharing LeaseSharing => (LeaseSharing)_raw.Lease.Sharing;

    public bool LeaseReportsBacklog => _raw.Lease.ReportsBacklog;

    public bool LeaseMayWait => _raw.Lease.MayWait;

    public int LeaseRunLength => LeaseMayWait ? _raw.Lease.RunLength : 0;

    public QueueId PurgeQueue => new(_raw.Purge.Queue);

    public ulong PurgeBelow => _raw.Purge.Below;

    public QueueId DiscardQueue => new(_raw.Discard.Queue);

    public QueueId DeletedQueue => new(_raw.DeleteQueue);

    public int Level => _raw.RaiseLevel;

    /// <summary>The undecoded command, for the kinds whose handlers decode it and catch malformed fields themselves.</summary>
    public Wire.Command.Reader Raw => _raw;

    /// <summary>
    /// The number of operations in a transaction, up to their limit, where a batched operation counts once for each of its messages; 0 for
    /// other commands.
    /// </summary>
    public int CountOperations(bool hasRuns)
    {
        var count = Math.Min(Operations.Count, QueueLimits.OperationsMax);
        var joined = 0;
        for (var i = 0; hasRuns && i < count; i++)
        {
            joined += Math.Max(0, new OperationReader(Operations[i]).Count - 1);
        }

        return Math.Min(count + joined, QueueLimits.OperationsMax);
    }

    /// <summary>The offsets of a discard; null if they are malformed or too many.</summary>
    public ulong[]? ReadDiscarded(int level)
    {
        try
        {
            var more = level >= Protocol.FeatureLevel.FailureRecords ? _raw.Discard.More : default;
            if (more.Count > QueueLimits.RedriveCountMax)
            {
                return null;
            }

            var offsets = new ulong[1 + more.Count];
            offsets[0] = _raw.Discard.Offset;
            for (var i = 0; i < more.Count; i++)
            {
                offsets[i + 1] = more[i];
            }

            return offsets;
        }
        catch (DecodeException)
        {
            return null;
        }
    }

    /// <summary>A command of this batch, with the batch's session and account.</summary>
    public CommandReader Part(Wire.Command.Reader part) => new(part, default, default) { Session = Session, Account = Account };

    /// <exception cref="DecodeException">The message is malformed.</exception>
    public static CommandReader Read(MessageReader message, int level)
    {
        var raw = message.GetRoot<Wire.Command.Reader>();
        var which = raw.Which;
        if (which is Wire.Command.Which.Idempotent or Wire.Command.Which.CreateQueue)
        {
            return ReadRare(raw, level);
        }

        var isBatch = which == Wire.Command.Which.Batch && level >= Protocol.FeatureLevel.CommandBatches;
        var operations = isBatch || which == Wire.Command.Which.Transact ? BatchCodec.OperationsOf(raw) : default;
        return new CommandReader(raw, default, operations) { IsBatch = isBatch };
    }

    // This type is large. Each temporary copy of it in the caller would be zeroed for every command.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static CommandReader ReadRare(Wire.Command.Reader raw, int level) =>
        raw.Which == Wire.Command.Which.Idempotent && level >= Protocol.FeatureLevel.IdempotencyKeys
            ? Read(raw.Idempotent.Command) with
            {
                Session = raw.Session,
                Sequence = raw.Sequence,
                Account = raw.Account,
                Idempotency = IdempotencyCodec.Read(raw.Idempotent, level),
            }
            : Read(raw);

    private static CommandReader Read(Wire.Command.Reader raw) =>
        raw.Which switch
        {
            Wire.Command.Which.CreateQueue => new CommandReader(raw, raw.CreateQueue.Name.Utf8, default, new(ReadOptions(raw.CreateQueue))),
            Wire.Command.Which.Transact => new CommandReader(raw, default, raw.Transact),
            _ => new CommandReader(raw, default, default),
        };

    private static QueueOptions ReadOptions(Wire.Command.CreateQueue.Reader wire) =>
        RetentionCodec.Read(wire.Retention, new QueueOptions(wire.Dedupe, wire.AcceptedMax, wire.AttemptsMax, wire.MessagesMax));
}
