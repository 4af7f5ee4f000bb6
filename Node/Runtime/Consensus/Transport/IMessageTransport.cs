using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Transport;

/// <summary>
/// Sends messages to other members: over connections, through memory, or in virtual time. Called on the Raft loop. Returns at once.
/// </summary>
internal interface IMessageTransport
{
    /// <summary>Sends a batch as one request.</summary>
    /// <param name="batch">
    /// The batch. It does not change until the end of the transmission. The transport owns its envelopes, and passes them on or returns
    /// them.
    /// </param>
    /// <returns>The result. After <see cref="SendOutcome.UnderWay"/>, a <see cref="RaftEventKind.Carried"/> must follow.</returns>
    SendOutcome Carry(MessageBatch batch);

    /// <summary>Transfers a stored snapshot, and posts <see cref="RaftEventKind.SnapshotSent"/> at the end.</summary>
    void CarrySnapshot(GroupId group, in Message message);
}
