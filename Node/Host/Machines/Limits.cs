namespace Wetware.Host.Machines;

/// <summary>The limits of a node for the state machines of applications.</summary>
internal static class Limits
{
    /// <summary>Bytes of entries and queries that wait for a machine's thread. Further entries wait in the log, and calls are retried.</summary>
    public const long BacklogBytesMax = 8 << 20;

    /// <summary>Bytes that a waiting entry or query costs besides its own.</summary>
    public const int JobBytes = 256;

    /// <summary>Bytes of entries that a node keeps for a machine that it has not registered. Beyond it, it writes no more snapshots.</summary>
    public const long UnappliedBytesMax = 64 << 20;

    /// <summary>Bytes of a chunk of a machine's snapshot.</summary>
    public const int ChunkBytes = 256 << 10;
}
