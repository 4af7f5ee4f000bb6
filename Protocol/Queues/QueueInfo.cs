using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using Wetware.Core;

namespace Wetware.Protocol.Queues;

/// <summary>A queue in the answer to a query.</summary>
/// <param name="Id">The number.</param>
/// <param name="Name">The name.</param>
/// <param name="Options">The options.</param>
/// <param name="Stats">The counts.</param>
public sealed record QueueInfo(QueueId Id, string Name, QueueOptions Options, QueueStats Stats)
{
    private readonly Uncompared _level;
    private readonly Sequence<Subscriber> _subscribers;
    private readonly Sequence<string> _consumers;

    /// <summary>
    /// False in a listing if the queue's placement group (shard) has not answered. Then only the queue's id and name are known.
    /// </summary>
    public bool IsAvailable { get; internal init; } = true;

    /// <summary>The options.</summary>
    /// <exception cref="WetwareException">It is not <see cref="IsAvailable"/>.</exception>
    public QueueOptions Options
    {
        get => Known(field);
        init;
    } = Options;

    /// <summary>The counts.</summary>
    /// <exception cref="WetwareException">It is not <see cref="IsAvailable"/>. Zeros would look like an empty queue.</exception>
    public QueueStats Stats
    {
        get => Known(field);
        init;
    } = Stats;

    /// <summary>Whether it is paused: it accepts messages, and delivers none.</summary>
    public bool IsPaused { get; internal init; }

    /// <summary>
    /// The number of its dead letters, whether they have stayed or moved to a dead-letter queue. Those of a deleted queue count for the
    /// queue that holds them. <see cref="QueueStats.Dead"/> counts only those that have stayed.
    /// </summary>
    /// <exception cref="WetwareException">It is not <see cref="IsAvailable"/>.</exception>
    public ulong DeadLetterCount => Stats.Dead + MovedDead;

    /// <summary>The number of its messages with a <see cref="PendingRetry"/>.</summary>
    public ulong RetryCount { get; internal init; }

    internal ulong MovedDead { get; init; }

    /// <summary>The number of dead letters that it holds for other queues.</summary>
    internal ulong Received { get; init; }

    /// <summary>The cluster level of its group; 0 if a release up to 0.7.0 has answered.</summary>
    internal int Level
    {
        get => _level.Value;
        init => _level = new(value);
    }

    /// <summary>The queues that get its new messages, in the order in which they have subscribed.</summary>
    internal Subscriber[] Subscribers
    {
        get => _subscribers.Items ?? [];
        init => _subscribers = new(value);
    }

    /// <summary>The names of the applications that have consumed it. A name is empty if its consumer has declared no handler.</summary>
    internal string[] Consumers
    {
        get => _consumers.Items ?? [];
        init => _consumers = new(value);
    }

    internal QueueTraits Traits { get; init; }

    /// <summary>The number of dedupe keys that it remembers.</summary>
    internal uint DedupeKeys { get; init; }

    /// <summary>
    /// Whether a transaction has used the queue together with clients' keys of the key-value store. That matters for a split of its group,
    /// because keys do not move with queues.
    /// </summary>
    internal bool IsUsedWithKeys { get; init; }

    private T Known<T>(T value) =>
        IsAvailable
            ? value
            : throw new WetwareException(
                FailureReason.Unavailable,
                $"no answer from group {Id.Group}, which has queue '{Name}'; see 'ww group ls'"
            );

    [SuppressMessage("CodeQuality", "IDE0051", Justification = "The generated ToString calls it.")]
    private bool PrintMembers(StringBuilder builder)
    {
        var details = IsAvailable ? $"Options = {Options}, Stats = {Stats}" : "IsAvailable = False";
        builder.Append(CultureInfo.InvariantCulture, $"Id = {Id}, Name = {Name}, {details}");
        return true;
    }

    /// <summary>Makes the equality of the record compare the items, and not the identity of their array.</summary>
    private readonly record struct Sequence<T>(T[]? Items)
    {
        public bool Equals(Sequence<T> other) => Items.AsSpan().SequenceEqual(other.Items);

        public override int GetHashCode() => Items?.Length ?? 0;
    }

    /// <summary>A number that describes the cluster and not the queue, and so takes no part in the equality of the record.</summary>
    private readonly record struct Uncompared(int Value)
    {
        public bool Equals(Uncompared other) => true;

        public override int GetHashCode() => 0;
    }
}
