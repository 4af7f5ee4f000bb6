using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Transport;

/// <summary>Sends the messages of groups. Called on the loop. Returns at once, and may lose messages.</summary>
internal interface IPeerLinks
{
    /// <summary>Sends one message.</summary>
    /// <param name="group">The group.</param>
    /// <param name="message">The message. Its entries are valid during the call.</param>
    void Send(GroupId group, in Message message);
}
