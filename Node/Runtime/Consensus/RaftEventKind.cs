using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Reads;

namespace Wetware.Host.Consensus;

/// <summary>The kinds of <see cref="RaftEvent"/>.</summary>
internal enum RaftEventKind
{
    /// <summary>An <see cref="Envelope"/> with a message from another member.</summary>
    Message,

    /// <summary>A <see cref="Consensus.Proposals.Proposal"/> from this node.</summary>
    Proposal,

    /// <summary>A <c>PendingRead</c> from this node, such as a <see cref="LinearizableRead"/>.</summary>
    Read,

    /// <summary>The <see cref="MemberInfo"/> of a node that asks to become a member.</summary>
    Join,

    /// <summary>The log's flush has ended. The event has no group.</summary>
    Flushed,

    /// <summary>A batch of messages to a member has arrived or was lost. The event has no group.</summary>
    Carried,

    /// <summary>Messages to a member were lost.</summary>
    Unreachable,

    /// <summary>Sending a snapshot to a member has ended.</summary>
    SnapshotSent,

    /// <summary>The last iteration of the Raft loop ended before all work was done. The event has no group.</summary>
    Continue,

    /// <summary>An <see cref="Action"/> to run on the Raft loop.</summary>
    Call,

    /// <summary>The connection to a member has closed, and its host refuses a new one, so its process has probably ended.</summary>
    Down,
}
