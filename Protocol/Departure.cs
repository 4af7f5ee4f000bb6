namespace Wetware.Protocol;

/// <summary>The phase of a node's graceful stop. The numbers are sent between members, so they must not change.</summary>
internal enum Departure : byte
{
    None = 0,

    /// <summary>The node is stopping, and may return with its disk. Spares (learners that stand by) take over its votes.</summary>
    Stopping = 1,

    /// <summary>The node will not return. A Raft group that has no substitute for it shrinks.</summary>
    Leaving = 2,

    /// <summary>No Raft group needs the node any more, and it waits for its removal.</summary>
    Released = 3,
}
