namespace Wetware.Host.Services.Machines.Runner;

/// <summary>The limits of a node for the state machines of applications.</summary>
internal static class Limits
{
    /// <summary>
    /// The maximum bytes of entries and queries that wait for a machine's thread. Further entries wait in the log, and further calls are
    /// refused, so that their senders retry.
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
    /// A snapshot that is taken on demand, as for a backup, holds the last saved state and the entries since, so that a new build can
    /// replay them. Once those entries exceed this many bytes, the next snapshot saves the current state instead.
    /// </summary>
    public const long CarriedBytesMax = 4 << 20;

    /// <summary>A snapshot of up to this many bytes is verified, however little memory is free.</summary>
    public const int VerifiedBytesMin = 16 << 20;

    /// <summary>
    /// The assumed bytes of memory of a loaded state, for each byte of its snapshot. A snapshot is verified by loading it into a second
    /// instance, which is skipped if less memory than that is free.
    /// </summary>
    public const int LoadedBytesPerByte = 4;

    /// <summary>How long a Load that verifies a snapshot can go without reading or returning. Then it counts as failed.</summary>
    public static readonly TimeSpan VerifierTimeout = TimeSpan.FromMinutes(2);

    /// <summary>
    /// How long a stopping node waits until a machine is disposed of. Then the node stops without waiting for the machine's thread.
    /// </summary>
    public static readonly TimeSpan DisposalTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The state of a JSON machine is checked after each of this many first commands: about as many as a test sends.</summary>
    public const ulong ReviewedCommands = 64;

    /// <summary>A state with more bytes is checked only at its snapshots, because commands wait for the check.</summary>
    public const int ReviewedBytesMax = 1 << 20;

    /// <summary>A snapshot with more bytes is verified only by its digest, because a comparison can look like a hung machine.</summary>
    public const int ComparedBytesMax = 32 << 20;

    /// <summary>
    /// The digests at checkpoints get one part in this many of a machine's time. That is well below a hundredth, so that they stay out of
    /// the 99th percentile of its latency.
    /// </summary>
    public const int DigestShare = 500;

    /// <summary>The time that digests may take beyond their share, so that one slow digest of a small state delays no other.</summary>
    public static readonly TimeSpan DigestCredit = TimeSpan.FromMilliseconds(100);

    /// <summary>The states of a changing machine are compared at least this often, whatever that costs.</summary>
    public static readonly TimeSpan DigestIntervalMax = TimeSpan.FromMinutes(10);

    /// <summary>A snapshot or a digest that stops commands for this long causes a warning.</summary>
    public static readonly TimeSpan ReportedStallMin = TimeSpan.FromMilliseconds(200);

    /// <summary>The time between two such warnings for one cause.</summary>
    public static readonly TimeSpan StallWarningInterval = TimeSpan.FromHours(1);
}
