namespace Wetware.Client;

/// <summary>The result of a retry of dead letters.</summary>
/// <param name="Retried">Messages that are in their source queue again.</param>
/// <param name="Leased">Messages that stay in the dead-letter queue, because a consumer holds them.</param>
/// <param name="WithoutSource">
/// Messages that stay in the dead-letter queue, because their source queue was deleted.
/// </param>
public readonly record struct RetryResult(long Retried, long Leased, long WithoutSource);
