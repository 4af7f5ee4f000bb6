namespace Wetware.Raft;

/// <summary>The result of a message or request. Errors that other nodes can cause are results, never exceptions.</summary>
public enum StepResult : byte
{
    /// <summary>The message or request was accepted. Its effects, if any, are in the next <see cref="Ready"/>.</summary>
    Ok = 0,

    /// <summary>The proposal was dropped. It will never be in the log.</summary>
    ProposalDropped = 1,

    /// <summary>
    /// The message was ignored, because it came from another member, but its type or sender is reserved for messages within one node.
    /// </summary>
    LocalMessage = 2,

    /// <summary>The message was ignored, because it is a response from a node that is not a member of the group.</summary>
    PeerNotFound = 3,

    /// <summary>
    /// The message was ignored, because it is invalid in itself, or contradicts this node's log in a way that no correct peer can cause.
    /// </summary>
    Malformed = 4,

    /// <summary>
    /// The leader's log contradicts entries that this node committed, because a member voted after its disk was replaced by an older copy.
    /// The node must not follow this leader: the leader would assume entries that the node does not have, or overwrite the node's committed
    /// ones.
    /// </summary>
    Forked = 5,
}
