namespace Wetware.Client;

/// <summary>The result of a transaction.</summary>
/// <param name="Revision">
/// The revision of all its changes to keys, counted within their placement group (shard); 0 if it has changed no key.
/// </param>
/// <param name="Published">The result of each published message, in order.</param>
public sealed record CommitResult(ulong Revision, IReadOnlyList<PublishResult> Published)
{
    /// <summary>Whether it is the result of an earlier transaction with the same idempotency key.</summary>
    public bool IsReplayed { get; init; }
}
