namespace Wetware.Raft.Driver.Replicas;

/// <summary>How far a member is with its next snapshot. The numbers are part of the protocol.</summary>
internal enum SaveStage : byte
{
    None = 0,

    /// <summary>A snapshot is due, and the member waits for its turn.</summary>
    Waiting = 1,

    /// <summary>The machine is in <c>Save</c>, so the member answers no call.</summary>
    Running = 2,
}
