namespace Wetware.Client;

/// <summary>The result of a retry of dead letters.</summary>
/// <param name="Retried">Messages that are in their source queue again.</param>
/// <param name="Leased">Messages that stay in the dead-letter queue, because a consumer holds them.</param>
/// <param name="WithoutSource">
/// Messages that stay in the dead-letter queue, because they have no source queue. They were published to it directly, or their source was
/// deleted, or they were moved before cluster level 2 (the data format that records the source).
/// </param>
public readonly record struct RetryResult(long Retried, long Leased, long WithoutSource);
