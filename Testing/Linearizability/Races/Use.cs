namespace Wetware.Linearizability.Races;

/// <summary>What a call of code that is not rewritten does with an object.</summary>
internal enum Use
{
    /// <summary>Nothing that could race.</summary>
    None,

    Read,

    Write,

    /// <summary>The object is thread-safe, and earlier calls on it happen before this one.</summary>
    Synchronize,

    /// <summary>
    /// As <see cref="Synchronize"/>, but later calls are not ordered after this one. It is used for read locks, which several threads can
    /// hold at once.
    /// </summary>
    Acquire,

    /// <summary>The effect of the call on the object cannot be determined.</summary>
    Unwatched,

    /// <summary>The call uses further objects through this one, which are not checked.</summary>
    Unfollowed,
}
