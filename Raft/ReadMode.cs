namespace Wetware.Raft;

/// <summary>How a leader ensures that it still leads before it answers a request for a read index.</summary>
public enum ReadMode : byte
{
    /// <summary>
    /// The leader sends a heartbeat round after the request, and waits for a quorum (Ongaro 2014, section 6.4). Needs no clock.
    /// </summary>
    Safe = 0,

    /// <summary>
    /// The leader answers at once if a quorum answered a heartbeat so recently that no other leader can have been elected (section 6.4.1).
    /// Outside this lease, it asks a quorum. Reads can be stale if members' clocks drift apart by more than
    /// <see cref="RaftConfig.LeaseDriftTicks"/> in an election timeout. After a pause of the process, the code that drives the node must
    /// deliver the missed ticks before anything else, or an expired lease would look valid.
    /// </summary>
    LeaseBased = 1,
}
