using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Transport;

/// <summary>
/// Reduces the packets that a busy leader sends. A commit notice (a message that only carries a new commit index) is held back, unless
/// client requests at the follower are waiting for new commits. The next append to that follower makes the held message unnecessary. If no
/// append comes, the held message is sent before any other message to that follower, or at the next tick. Owned by the Raft loop.
/// </summary>
internal sealed class CommitNotices(GroupId group, IPeerLinks links, EntryMemory memory)
{
    /// <summary>
    /// With more than this many commit notices in two ticks, the leader counts as busy: another append will soon carry the commit index.
    /// </summary>
    private const int BusyNotices = 32;

    private readonly HashSet<NodeId> _patient = [];
    private readonly Dictionary<NodeId, Message> _held = [];
    private int _inThisTick;
    private int _inLastTick;

    /// <summary>
    /// Whether commits follow each other so closely that waiting for the next costs little. False again two ticks after the last one.
    /// </summary>
    public bool IsBusy => _inThisTick + _inLastTick > BusyNotices;

    /// <summary>Records whether a follower allows its commit notices to be delayed.</summary>
    public void Hear(NodeId member, MemberHints hints) =>
        _ = (hints & MemberHints.CommitCanWait) != 0 ? _patient.Add(member) : _patient.Remove(member);

    /// <summary>Sends a message of the Raft core, or holds it back.</summary>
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
            links.Send(group, message, memory);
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
            // The set is cleared when the group is idle, so that it does not keep members that have left the group. Current members are
            // added again by their next response.
            _patient.Clear();
        }
    }
}
