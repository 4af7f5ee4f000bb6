namespace Wetware.Linearizability.Races;

/// <summary>Whether threads may share the objects of a type that is not rewritten.</summary>
internal enum Safety
{
    /// <summary>A conflict fails the test.</summary>
    Unsafe,

    /// <summary>Some concurrent uses are allowed, or nothing says whether they are. A conflict is listed, and fails only a strict test.</summary>
    Unverified,

    /// <summary>Thread-safe, with state that a later run could see.</summary>
    Synchronized,

    /// <summary>Thread-safe, and no call changes what later calls may return. It can have a cache or a pool.</summary>
    Immutable,
}
