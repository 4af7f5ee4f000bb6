namespace Wetware.Client;

/// <summary>What has happened to a key.</summary>
public enum KeyChangeKind
{
    /// <summary>The key has a new value.</summary>
    Put,

    /// <summary>The key was deleted, or its time to live has expired.</summary>
    Deleted,

    /// <summary>
    /// Changes may be missing before this one, because the watch has fallen too far behind or the cluster was restored. A watch without a
    /// start revision also begins with a reset. Discard all keys that you know; a listing of the existing keys follows.
    /// </summary>
    Reset,

    /// <summary>
    /// All keys after a reset have been listed, and changes follow. This marker has no key; its revision is that of the listing. Only
    /// <see cref="KeyClient.ListAndWatchAsync"/> yields it.
    /// </summary>
    Listed,
}
