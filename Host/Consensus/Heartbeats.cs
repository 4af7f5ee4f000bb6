using Wetware.Core;
using Wetware.Raft;

namespace Wetware.Host.Consensus;

/// <summary>What the hosts of a group tell each other with heartbeats and their answers. Owned by the loop.</summary>
internal sealed class Heartbeats(
    RawNode node,
    IStateMachine machine,
    IDiskState log,
    Members members,
    DiskReserve reserve,
    StatusBoard board,
    CommandClock clock
)
{
    /// <summary>The time for commands.</summary>
    public ulong Time(long now, ulong floor = 0) => clock.Read(now, Math.Max(floor, machine.Clock));

    /// <summary>Adds the time and the last applied entry to a heartbeat, or the state of the disk to an answer.</summary>
    public Message Fill(in Message message, LogIndex applied, Term term, long now)
    {
        Invariant.Check(message.Type is MessageType.MsgHeartbeat or MessageType.MsgHeartbeatResp);
        return message.Type == MessageType.MsgHeartbeat
            ? message with
            {
                Time = Time(now),
                Index = applied,
                LogTerm = term,
                Trouble = (byte)(reserve.IsInUse ? DiskTrouble.Full : DiskTrouble.None),
            }
            : message with
            {
                Trouble = (byte)log.Trouble,
            };
    }

    /// <summary>Handles a message that the core has used.</summary>
    public void Hear(in Message message, long now)
    {
        if (message.Type == MessageType.MsgHeartbeat && message.From == node.SoftState.Leader)
        {
            clock.Hear(message.Time, now);
            board.Hear(message.Index);
            reserve.IsNeeded = message.Trouble != 0;
        }
        else if (message.Type == MessageType.MsgHeartbeatResp)
        {
            members.Hear(message.From, (DiskTrouble)message.Trouble);
        }
    }
}
