namespace Wetware.Host.Platform.Loops;

/// <summary>The kind of garbage collection that the heap needs.</summary>
internal enum HeapWork
{
    None,

    /// <summary>Run a full collection in the background.</summary>
    Collect,

    /// <summary>Run a blocking full collection, and return free memory to the system.</summary>
    Compact,
}
