namespace Wetware.Client.Scheduling;

/// <summary>The options of a consumer that its <see cref="ConsumerCore"/> decides by.</summary>
/// <param name="Concurrency">The number of handlers that can run at a time; 1 for a loop.</param>
/// <param name="FixedPrefetch">The prefetch that the user has set; null for a <see cref="PrefetchWindow"/>.</param>
/// <param name="Visibility">The duration of a lease.</param>
/// <param name="DrainTimeout">How long handlers can go on after a stop.</param>
internal sealed record ConsumerSettings(int Concurrency, int? FixedPrefetch, TimeSpan Visibility, TimeSpan DrainTimeout)
{
    /// <summary>
    /// Whether the consumer is an application's loop. The body of the loop counts as its only handler, and ends each lease itself. A loop
    /// leases only while it waits for a message, and its prefetch includes that message.
    /// </summary>
    public bool IsLoop { get; init; }

    /// <summary>The number of partitions. With one, the consumer always reads it. With more, it reads those that it is assigned.</summary>
    public int Partitions { get; init; } = 1;

    /// <summary>Whether the queue had a limit on its concurrency or its rate when it was opened. Replies tell if that changes.</summary>
    public bool IsLimited { get; init; }

    /// <summary>Whether the driver gathers the started messages into batches, which have at most one message of each group.</summary>
    public bool HasBatches { get; init; }

    /// <summary>How long a handler can take; null for no limit.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Whether the consumer's handler and acks never hold two messages between them.</summary>
    public bool IsSerial => this is { IsLoop: false, Concurrency: 1, FixedPrefetch: 0 };
}
