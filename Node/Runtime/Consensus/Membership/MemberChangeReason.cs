namespace Wetware.Host.Consensus.Membership;

/// <summary>Why a leader changes the members automatically.</summary>
internal enum MemberChangeReason
{
    /// <summary>Enough learners have caught up to raise the number of voters.</summary>
    Growth,

    /// <summary>A member has been silent for too long.</summary>
    Dead,

    /// <summary>A host returned with another data folder.</summary>
    NewDisk,

    /// <summary>A learner is promoted because its zone has too few voters.</summary>
    Zones,

    /// <summary>A member is stopping gracefully, so its vote moves to another member.</summary>
    Handover,

    /// <summary>A member has left for good.</summary>
    Left,

    /// <summary>The disk of a voter is full.</summary>
    DiskFull,
}
