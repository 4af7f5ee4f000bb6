using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Transport;

/// <summary>Sends the messages of groups. Called on the Raft loop. Returns at once, and may lose messages.</summary>
internal interface IPeerLinks
{
    /// <summary>Sends one message.</summary>
    /// <param name="group">The group.</param>
    /// <param name="message">The message. Its entries are valid during the call.</param>
    /// <param name="memory">
    /// The group's pooled memory, so that payloads in it can be shared instead of copied; null to copy them all.
    /// </param>
    void Send(GroupId group, in Message message, EntryMemory? memory = null);
}
