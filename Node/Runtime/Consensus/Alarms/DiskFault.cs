namespace Wetware.Host.Consensus.Alarms;

/// <summary>
/// Why a node cannot write commands to its disk. Members send these values to their leader, so the numbers must not change.
/// </summary>
internal enum DiskFault : byte
{
    None = 0,

    /// <summary>The disk has no more space, except for a reserve for commands that remove data.</summary>
    Full = 1,

    /// <summary>A write takes too long.</summary>
    Stalled = 2,

    /// <summary>The disk works, but the member's log has committed entries that are not in the leader's log.</summary>
    Forked = 3,
}
