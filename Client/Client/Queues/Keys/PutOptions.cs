namespace Wetware.Client;

/// <summary>How a key is written.</summary>
public readonly record struct PutOptions
{
    /// <summary>
    /// Write only if this is the revision of the key's last change; 0 if the key must not exist. Null for no condition.
    /// </summary>
    public ulong? ExpectedRevision { get; init; }

    /// <summary>
    /// The time after which the key is deleted; zero for never. Each write replaces the key's expiry, so zero also removes an earlier one.
    /// </summary>
    public TimeSpan TimeToLive { get; init; }

    /// <summary>
    /// An idempotency key: a unique text of 1 to 255 characters; null for none. For an hour, a repeat of the request with this key, from
    /// any process, has no effect and gets the first result. A different request with the same key fails as a conflict.
    /// </summary>
    public string? IdempotencyKey { get; init; }
}
