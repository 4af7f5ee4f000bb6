namespace Wetware.Client.Scheduling;

/// <summary>The limits of a consumer. Those of its window are in <see cref="PrefetchWindow"/>.</summary>
internal static class ConsumerLimits
{
    /// <summary>
    /// The number of handlers that can run on past their timeout and its grace period without counting against the concurrency. Further
    /// ones do count, so the consumer eventually gets stuck.
    /// </summary>
    public const int HungMax = 64;

    /// <summary>
    /// The most lease commands in flight for one queue. A consumer with a single handler has only one, because a retry can swap two
    /// commands, and its messages must stay in order. So has each of several partitions.
    /// </summary>
    public const int LeasesInFlightMax = 2;

    /// <summary>
    /// The most messages in the first lease after a quiet time. It is also the number of running handlers from which a consumer is busy,
    /// and leaves the messages that its own process publishes to all consumers alike.
    /// </summary>
    public const int FirstLeaseMax = 32;

    /// <summary>With this many deferred acks, they go without waiting for company.</summary>
    public const int DeferredAcksMax = 128;

    /// <summary>How long an ack waits for another command. With the lateness of a timer, it leaves within 50 ms.</summary>
    public static readonly TimeSpan AckDelayMax = TimeSpan.FromMilliseconds(45);

    /// <summary>After this time without a reply, the next lease is a first one again.</summary>
    public static readonly TimeSpan Quiet = TimeSpan.FromMilliseconds(100);

    /// <summary>How long other partitions wait for the room that one partition's lease has reserved.</summary>
    public static readonly TimeSpan PartitionPatience = TimeSpan.FromSeconds(2);

    /// <summary>How often a consumer checks whether another one has taken the suspects that it is too busy for.</summary>
    public static readonly TimeSpan BlockedPause = TimeSpan.FromSeconds(1);

    /// <summary>How long a cancelled handler has to return. After that, the consumer goes on, or ends, without it.</summary>
    public static readonly TimeSpan GraceMax = TimeSpan.FromSeconds(5);

    /// <summary>How long a lease command can continue after a stop. A cancelled command would leave its messages leased.</summary>
    public static readonly TimeSpan LastLeaseMax = TimeSpan.FromSeconds(2);
}
