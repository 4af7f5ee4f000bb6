namespace Wetware.Client;

/// <summary>The result of a transaction.</summary>
/// <param name="Revision">The revision that all its changes of keys have, in their placement group; 0 if it has changed none.</param>
/// <param name="Published">The result of each published message, in order.</param>
public sealed record CommitResult(ulong Revision, IReadOnlyList<PublishResult> Published)
{
    /// <summary>Whether it is the result of an earlier transaction with the same idempotency key.</summary>
    public bool IsReplayed { get; init; }
}
