using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Transport;

/// <summary>
/// Saves a busy leader a packet for each follower and commit. A message that only tells a new commit index is held back, unless requests
/// wait at the follower. The next append replaces it, and any other message or the next tick sends it. Owned by the loop.
/// </summary>
internal sealed class CommitNotices(GroupId group, IPeerLinks links)
{
    /// <summary>Notices in two ticks from which on the leader is busy, so that another append will follow soon.</summary>
    private const int BusyNotices = 32;

    private readonly HashSet<NodeId> _patient = [];
    private readonly Dictionary<NodeId, Message> _held = [];
    private int _inThisTick;
    private int _inLastTick;

    /// <summary>Whether commits follow each other so closely that waiting for the next costs little. Ends two ticks after the last.</summary>
    public bool IsBusy => _inThisTick + _inLastTick > BusyNotices;

    /// <summary>Handles the hints of a follower's answer.</summary>
    public void Hear(NodeId member, MemberHints hints) =>
        _ = (hints & MemberHints.CommitCanWait) != 0 ? _patient.Add(member) : _patient.Remove(member);

    /// <summary>Sends a message of the core, or holds it back.</summary>
    public void Send(in Message message)
    {
        if (_held.Count > 0 && _held.Remove(message.To, out var held) && message.Type != MessageType.MsgApp)
        {
            links.Send(group, held);
        }

        var isNotice = message is { Type: MessageType.MsgApp, Context: Message.NoAnswer };
        _inThisTick += isNotice ? 1 : 0;
        if (isNotice && IsBusy && _patient.Contains(message.To))
        {
            _held[message.To] = message;
        }
        else
        {
            links.Send(group, message);
        }
    }

    /// <summary>Sends what is held back.</summary>
    public void Tick()
    {
        _inLastTick = _inThisTick;
        _inThisTick = 0;
        foreach (var held in _held.Values)
        {
            links.Send(group, held);
        }

        _held.Clear();
        if (_inLastTick == 0)
        {
            // Members that have left must not stay here. The others repeat their hints.
            _patient.Clear();
        }
    }
}
