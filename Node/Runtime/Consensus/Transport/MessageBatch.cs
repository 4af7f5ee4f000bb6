using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Transport;

/// <summary>Messages of any groups that are sent to one member in one request, in order.</summary>
internal sealed class MessageBatch(NodeId to)
{
    private readonly List<RaftEvent> _messages = [];
    private readonly List<GroupId> _bare = [];

    public NodeId To { get; } = to;

    public int Count => _messages.Count;

    /// <summary>The messages as events for the receiving loop.</summary>
    public ReadOnlySpan<RaftEvent> Messages => CollectionsMarshal.AsSpan(_messages);

    /// <summary>The groups whose snapshot is in the batch as a plain message, because the member is a witness.</summary>
    public ReadOnlySpan<GroupId> BareSnapshots => CollectionsMarshal.AsSpan(_bare);

    public void Add(in RaftEvent message)
    {
        _messages.Add(message);
        if (((Envelope)message.Subject!).Message.Type == MessageType.MsgSnap)
        {
            _bare.Add(message.Group);
        }
    }

    /// <summary>Returns the envelopes after their content was sent.</summary>
    public void ReturnEnvelopes()
    {
        foreach (ref readonly var message in Messages)
        {
            ((Envelope)message.Subject!).Return();
        }
    }

    public void Clear()
    {
        _messages.Clear();
        _bare.Clear();
    }
}
