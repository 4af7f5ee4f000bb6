using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Transport;

/// <summary>
/// Collects the messages that all groups of this node send in one iteration of the Raft loop, and sends them in one request per member. So
/// the heartbeats of all groups in one tick are one request, and so are the answers. Owned by the Raft loop. It has no clock and never
/// waits.
/// </summary>
/// <param name="carrier">Sends the batches.</param>
internal sealed class PeerQueues(IMessageTransport carrier) : IPeerLinks
{
    private readonly Dictionary<NodeId, PeerQueue> _queues = [];
    private readonly List<PeerQueue> _filled = [];
    private List<RaftEvent> _notices = [];
    private List<RaftEvent> _noticed = [];

    public void Send(GroupId group, in Message message, EntryMemory? memory = null)
    {
        if (message.Type == MessageType.MsgSnap)
        {
            carrier.CarrySnapshot(group, message);
            return;
        }

        ref var queue = ref CollectionsMarshal.GetValueRefOrAddDefault(_queues, message.To, out _);
        queue ??= new PeerQueue(message.To);
        if (!queue.TryAdd(group, message, memory))
        {
            NoteUnreachable(group, message.To);
        }
        else if (!queue.IsListed)
        {
            queue.IsListed = true;
            _filled.Add(queue);
        }
    }

    /// <summary>Sends the waiting messages to all members without a batch in flight.</summary>
    public void Flush()
    {
        foreach (var queue in _filled)
        {
            queue.IsListed = false;
            Flush(queue);
        }

        _filled.Clear();
    }

    /// <summary>Called when a batch has arrived or was lost.</summary>
    public void Carried(NodeId node, bool hasFailed)
    {
        if (_queues.TryGetValue(node, out var queue) && queue.IsUnderWay)
        {
            queue.IsUnderWay = false;
            End(queue.Batch, hasFailed);
            Flush(queue);
        }
    }

    /// <summary>Takes the pending events that tell groups about messages that could not be delivered.</summary>
    /// <returns>Valid until the next call.</returns>
    public ReadOnlySpan<RaftEvent> TakeNotices()
    {
        (_notices, _noticed) = (_noticed, _notices);
        _notices.Clear();
        return CollectionsMarshal.AsSpan(_noticed);
    }

    private void Flush(PeerQueue queue)
    {
        while (!queue.IsUnderWay && queue.TryFill())
        {
            switch (carrier.Carry(queue.Batch))
            {
                case SendOutcome.UnderWay:
                    queue.IsUnderWay = true;
                    break;
                case SendOutcome.Gone:
                    End(queue.Batch, hasFailed: false);
                    break;
                default:
                    queue.Batch.ReturnEnvelopes();
                    End(queue.Batch, hasFailed: true);
                    break;
            }
        }
    }

    private void End(MessageBatch batch, bool hasFailed)
    {
        if (hasFailed)
        {
            foreach (ref readonly var message in batch.Messages)
            {
                NoteUnreachable(message.Group, batch.To);
            }
        }

        batch.Clear();
    }

    private void NoteUnreachable(GroupId group, NodeId node)
    {
        var notice = new RaftEvent(RaftEventKind.Unreachable, group) { Node = node, HasFailed = true };
        if (_notices.Count == 0 || _notices[^1] != notice)
        {
            _notices.Add(notice);
        }
    }
}
