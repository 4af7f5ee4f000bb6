namespace Wetware.Client;

/// <summary>How a key is written.</summary>
public readonly record struct PutOptions
{
    /// <summary>
    /// Write only if this is the revision of the key's last change; 0 if the key must not exist. Null for no condition.
    /// </summary>
    public ulong? ExpectedRevision { get; init; }

    /// <summary>The time after which the key is deleted; zero for never. Another write starts it again.</summary>
    public TimeSpan TimeToLive { get; init; }
}
