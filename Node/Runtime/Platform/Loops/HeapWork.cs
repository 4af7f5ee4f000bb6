namespace Wetware.Host.Platform.Loops;

/// <summary>What a heap needs.</summary>
internal enum HeapWork
{
    None,

    /// <summary>Collect everything while all threads continue.</summary>
    Collect,

    /// <summary>Collect everything and return free memory to the system. All threads wait.</summary>
    Compact,
}
