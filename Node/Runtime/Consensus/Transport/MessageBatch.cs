using System.Runtime.InteropServices;
using Wetware.Core;

namespace Wetware.Host.Consensus.Transport;

/// <summary>Messages of any groups that are sent to one member in one request, in order.</summary>
internal sealed class MessageBatch(NodeId to)
{
    private readonly List<RaftEvent> _messages = [];

    public NodeId To { get; } = to;

    public int Count => _messages.Count;

    /// <summary>The messages as events for the receiving Raft loop.</summary>
    public ReadOnlySpan<RaftEvent> Messages => CollectionsMarshal.AsSpan(_messages);

    public void Add(in RaftEvent message) => _messages.Add(message);

    /// <summary>Returns the envelopes after their content was sent.</summary>
    public void ReturnEnvelopes()
    {
        foreach (ref readonly var message in Messages)
        {
            ((Envelope)message.Subject!).Return();
        }
    }

    public void Clear() => _messages.Clear();
}
