using Wetware.Core;

namespace Wetware.Protocol.Queues;

/// <summary>
/// A command for the queues, without the time and the command session (by which the cluster recognizes retries) that the sender adds.
/// Immutable. It can be encoded several times.
/// </summary>
internal sealed record QueueCommand
{
    /// <summary>Boxed, because options are large, and few commands have them.</summary>
    private readonly BoxedOptions? _options;
    private readonly BoxedOptions? _expected;

    private QueueCommand(CommandKind kind) => Kind = kind;

    /// <summary>The kind of the command.</summary>
    public CommandKind Kind { get; }

    /// <summary>The name for CreateQueue.</summary>
    public string Name { get; private init; } = "";

    /// <summary>The options for CreateQueue and UpdateQueue.</summary>
    public QueueOptions Options
    {
        get => _options?.Value ?? default;
        private init => _options = new(value);
    }

    /// <summary>The operations of Transact.</summary>
    public IReadOnlyList<QueueOperation> Operations { get; private init; } = [];

    /// <summary>The queue for Lease, Purge, Discard, UpdateQueue, Redrive and DeleteQueue.</summary>
    public QueueId Queue { get; private init; }

    /// <summary>The largest number of messages for Lease.</summary>
    public int Count { get; private init; }

    /// <summary>The duration of the lease for Lease.</summary>
    public uint VisibilityMilliseconds { get; private init; }

    /// <summary>The largest number of payload bytes for Lease; 0 for <c>QueueLimits.LeaseBytesMax</c>.</summary>
    public int BytesMax { get; private init; }

    /// <summary>Whether a lease takes messages only from lanes (a crawl's per-host parts of the queue) that have no lease yet.</summary>
    internal bool IsIdleOnly { get; init; }

    /// <summary>Which other leases the consumer holds, for Lease.</summary>
    internal LeaseSharing Sharing { get; init; }

    /// <summary>Whether the reply to a Lease has a <see cref="LeaseHint"/>.</summary>
    internal bool ReportsBacklog { get; init; }

    /// <summary>Whether the consumer prefetches, so that the messages of a Lease may not start at once.</summary>
    internal bool MayWait { get; init; }

    /// <summary>For a Lease that <see cref="MayWait"/>: the most messages of its group that can follow each ready message.</summary>
    internal ushort RunLength { get; init; }

    /// <summary>Whether a Lease is that of a consumer, and so may wait to share a batch with acks or a publish. This flag is not sent.</summary>
    internal bool IsOfConsumer { get; init; }

    /// <summary>The idempotency key of a transaction, a lease, or a command that manages a queue; null for none.</summary>
    internal Idempotency? Idempotency { get; init; }

    /// <summary>For UpdateQueue, the options that the queue must currently have.</summary>
    internal QueueOptions Expected
    {
        get => _expected?.Value ?? default;
        private init => _expected = new(value);
    }

    /// <summary>The queue to which Redrive moves messages.</summary>
    internal QueueId Source { get; private init; }

    /// <summary>The offsets of the messages that Redrive moves, or that Discard removes besides <see cref="Offset"/>.</summary>
    internal IReadOnlyList<ulong> Offsets { get; private init; } = [];

    /// <summary>Whether Pause pauses the queue, or else resumes it.</summary>
    internal bool IsPaused { get; private init; }

    /// <summary>The subscribers that Subscribe adds, or the one that it removes.</summary>
    internal Subscriber[] Subscribers { get; private init; } = [];

    /// <summary>The application on whose behalf Lease, Subscribe or Declare acts; empty for none.</summary>
    internal string Application
    {
        get;
        init
        {
            field = value;
            Tag = ApplicationTag.Of(System.Text.Encoding.UTF8.GetBytes(value));
        }
    } = "";

    /// <summary>The <see cref="ApplicationTag"/> of <see cref="Application"/>.</summary>
    internal uint Tag { get; private init; }

    /// <summary>Whether Subscribe only reports if it would succeed.</summary>
    internal bool IsTrial { get; init; }

    /// <summary>Whether CreateQueue creates a queue that is <see cref="QueueTraits.Provisional"/>.</summary>
    internal bool IsProvisional { get; init; }

    /// <summary>What Declare records.</summary>
    internal DeclaredUse Use { get; private init; }

    /// <summary>Whether Subscribe removes its subscriber.</summary>
    internal bool Ends { get; private init; }

    /// <summary>The first offset that Purge keeps.</summary>
    public ulong Below { get; private init; }

    /// <summary>The offset of the message that Discard removes.</summary>
    public ulong Offset { get; private init; }

    /// <summary>The cluster level for RaiseLevel.</summary>
    internal int Level { get; private init; }

    /// <summary>Advances the clock, which ends expired leases and delays.</summary>
    public static QueueCommand Tick { get; } = new(CommandKind.Tick);

    /// <summary>Opens a command session. The reply contains its number.</summary>
    public static QueueCommand OpenSession { get; } = new(CommandKind.OpenSession);

    /// <summary>Closes the command session that the command belongs to.</summary>
    public static QueueCommand CloseSession { get; } = new(CommandKind.CloseSession);

    /// <summary>Whether the operations are for several placement groups (shards).</summary>
    internal bool IsAcross
    {
        get
        {
            for (var i = 1; i < Operations.Count; i++)
            {
                if (Operations[i].Queue.Group != Operations[0].Queue.Group)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>
    /// The placement group (shard) that executes the command. In a transaction across groups, only enqueues can be forwarded, so the first
    /// operation of another kind decides.
    /// </summary>
    internal GroupId Group =>
        Operations.Count == 0 ? Queue.Group
        : IsAcross ? Operations.FirstOrDefault(static one => one.Kind != OperationKind.Enqueue, Operations[0]).Queue.Group
        : Operations[0].Queue.Group;

    /// <summary>
    /// Returns the command addressed to a placement group. For a transaction, the group follows from its operations instead.
    /// </summary>
    public QueueCommand In(GroupId group) => this with { Queue = Queue with { Group = group } };

    /// <summary>Creates a queue, or finds an existing one with the same options. The reply contains its number.</summary>
    public static QueueCommand CreateQueue(string name, in QueueOptions options) =>
        new(CommandKind.CreateQueue) { Name = name, Options = options };

    /// <summary>Executes operations on any queues atomically. If one of them fails, none has an effect, and the reply names it.</summary>
    public static QueueCommand Transact(IReadOnlyList<QueueOperation> operations) => new(CommandKind.Transact) { Operations = operations };

    /// <summary>Executes operations on any queues atomically. If one of them fails, none has an effect, and the reply names it.</summary>
    public static QueueCommand Transact(params QueueOperation[] operations) => Transact((IReadOnlyList<QueueOperation>)operations);

    internal static QueueCommand Transact(IReadOnlyList<QueueOperation> operations, Idempotency? key) =>
        new(CommandKind.Transact) { Operations = operations, Idempotency = key };

    /// <summary>Leases the first ready messages of a queue.</summary>
    /// <param name="queue">The queue.</param>
    /// <param name="count">The largest number of messages, up to <see cref="QueueLimits.LeaseCountMax"/>.</param>
    /// <param name="visibilityMilliseconds">The duration of the lease, at least 1. It can be extended.</param>
    /// <param name="bytesMax">The largest number of payload bytes; 0 for <see cref="QueueLimits.LeaseBytesMax"/>. The first message is
    /// leased whatever its size.</param>
    public static QueueCommand Lease(QueueId queue, int count, uint visibilityMilliseconds, int bytesMax = 0) =>
        new(CommandKind.Lease)
        {
            Queue = queue,
            Count = count,
            VisibilityMilliseconds = visibilityMilliseconds,
            BytesMax = bytesMax,
        };

    /// <summary>
    /// Removes the oldest messages of a queue, at most <see cref="QueueLimits.PurgeCountMax"/>. Their leases are lost, and their
    /// deduplication keys stay known. The reply contains the number of removed messages.
    /// </summary>
    /// <param name="queue">The queue.</param>
    /// <param name="below">
    /// The first offset that is kept. To remove all current messages, pass the queue's count of accepted messages, which is the offset
    /// after the newest one.
    /// </param>
    public static QueueCommand Purge(QueueId queue, ulong below) => new(CommandKind.Purge) { Queue = queue, Below = below };

    /// <summary>
    /// Removes a queue with its dedupe keys and at most <see cref="QueueLimits.PurgeCountMax"/> messages. If it has more messages, nothing
    /// happens and the status is <see cref="QueueStatus.QueueNotEmpty"/>.
    /// </summary>
    public static QueueCommand DeleteQueue(QueueId queue) => new(CommandKind.DeleteQueue) { Queue = queue };

    /// <summary>
    /// Removes one message in any state, without reading it. The reply counts it as purged, if it exists. Below cluster level 2, the status
    /// is <see cref="QueueStatus.Malformed"/>.
    /// </summary>
    public static QueueCommand Discard(QueueId queue, ulong offset) => new(CommandKind.Discard) { Queue = queue, Offset = offset };

    /// <summary>
    /// Changes the options of a queue, except <see cref="QueueOptions.Dedupe"/>. If it has other options than expected, the status is <see
    /// cref="QueueStatus.QueueDiffers"/>. Below cluster level 2, it is <see cref="QueueStatus.Malformed"/>.
    /// </summary>
    public static QueueCommand UpdateQueue(QueueId queue, in QueueOptions expected, in QueueOptions options) =>
        new(CommandKind.UpdateQueue)
        {
            Queue = queue,
            Expected = expected,
            Options = options,
        };

    /// <summary>
    /// Moves dead letters back to their source queue. Each message gets an outcome. Done comes with its new offset. LimitReached means that
    /// there is no room. Absent means that the message is gone, is leased or has another source. Below cluster level 2, the status is
    /// <see cref="QueueStatus.Malformed"/>.
    /// </summary>
    /// <param name="queue">The dead-letter queue.</param>
    /// <param name="source">The source queue, in the same placement group.</param>
    /// <param name="offsets">
    /// At most <see cref="QueueLimits.RedriveCountMax"/> messages of the dead-letter queue, which together are not larger than <see
    /// cref="QueueLimits.CommandBytesMax"/>.
    /// </param>
    public static QueueCommand Redrive(QueueId queue, QueueId source, IReadOnlyList<ulong> offsets) =>
        new(CommandKind.Redrive)
        {
            Queue = queue,
            Source = source,
            Offsets = offsets,
        };

    /// <summary>
    /// Raises a group to a <see cref="ClusterLevel"/>, unless it has already reached that level. Clients cannot send this command.
    /// </summary>
    public static QueueCommand RaiseLevel(int level)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(level, ClusterLevel.First);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(level, ushort.MaxValue);
        return new(CommandKind.RaiseLevel) { Level = level };
    }

    /// <summary>Pauses or resumes a queue. Below cluster level 9, the status is <see cref="QueueStatus.Malformed"/>.</summary>
    internal static QueueCommand Pause(QueueId queue, bool isPaused) => new(CommandKind.Pause) { Queue = queue, IsPaused = isPaused };

    /// <summary>
    /// Adds subscribers, or replaces those with their names. At the limit on subscribers, the status is <see cref="QueueStatus.Full"/>.
    /// </summary>
    internal static QueueCommand Subscribe(QueueId queue, params Subscriber[] subscribers) =>
        new(CommandKind.Subscribe) { Queue = queue, Subscribers = subscribers };

    internal static QueueCommand Unsubscribe(QueueId queue, string subscriber) =>
        Subscribe(queue, new Subscriber(subscriber, default)) with
        {
            Ends = true,
        };

    /// <summary>Records a use of a queue. Below cluster level 11, the status is <see cref="QueueStatus.Malformed"/>.</summary>
    internal static QueueCommand Declare(QueueId queue, DeclaredUse use) => new(CommandKind.Declare) { Queue = queue, Use = use };

    /// <summary>Moves some of the messages that a queue has stored to its subscribers. The reply counts them as purged.</summary>
    internal static QueueCommand PassOn(QueueId queue) => new(CommandKind.PassOn) { Queue = queue };

    /// <summary>Removes 1 to <see cref="QueueLimits.RedriveCountMax"/> messages. Below cluster level 9, it removes only the first.</summary>
    internal static QueueCommand DiscardAll(QueueId queue, ulong[] offsets) => Discard(queue, offsets[0]) with { Offsets = offsets[1..] };

    private sealed record BoxedOptions(QueueOptions Value);
}
