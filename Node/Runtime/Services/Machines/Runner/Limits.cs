namespace Wetware.Host.Services.Machines.Runner;

/// <summary>The limits of a node for the state machines of applications.</summary>
internal static class Limits
{
    /// <summary>
    /// The maximum bytes of entries and queries that wait for a machine's thread. Further entries wait in the log, and calls are retried.
    /// </summary>
    public const long BacklogBytesMax = 8 << 20;

    /// <summary>The overhead in bytes that is charged for each waiting entry or query.</summary>
    public const int JobBytes = 256;

    /// <summary>
    /// The maximum bytes of entries that a node keeps in memory for a machine that it has not registered. Beyond that, they are read from
    /// the log.
    /// </summary>
    public const long UnappliedBytesMax = 64 << 20;

    /// <summary>Bytes of a chunk of a machine's snapshot.</summary>
    public const int ChunkBytes = 256 << 10;

    /// <summary>
    /// An early snapshot, such as a backup, carries the entries since the last saved state, so that a new build can replay them. Once it
    /// carries more bytes than this, the next one saves the state instead.
    /// </summary>
    public const long CarriedBytesMax = 4 << 20;

    /// <summary>
    /// The maximum bytes by which the verification of a snapshot can lag behind its writer. At this limit, the writer waits.
    /// </summary>
    public const int VerifierBufferBytes = 16 << 20;

    /// <summary>
    /// The assumed bytes of memory of a loaded state, for each byte of its snapshot. With less free memory, a snapshot is not verified.
    /// </summary>
    public const int LoadedBytesPerByte = 4;

    /// <summary>How long a Load that verifies a snapshot can go without reading or returning. Then it counts as failed.</summary>
    public static readonly TimeSpan VerifierTimeout = TimeSpan.FromMinutes(2);

    /// <summary>
    /// How long a stopping node waits until a machine is disposed of. Then the node stops without waiting for the machine's thread.
    /// </summary>
    public static readonly TimeSpan DisposalTimeout = TimeSpan.FromSeconds(2);
}
