using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>
/// Decides which commands are still accepted when disks are full. The log has a reserve for commands
/// that remove data. Without such commands, the disks would stay full. Owned by the Raft loop.
/// </summary>
internal sealed class DiskReserve(NodeId self, IReplicatedState state, IDiskState log, Members members)
{
    /// <summary>The bytes of the reserve that no command may use, so that Raft can still store its votes and terms.</summary>
    private const long VoteBytes = 256 << 10;

    /// <summary>
    /// The last bytes of the reserve, which acknowledgements of queue messages may not use, so that a queue can still be purged.
    /// </summary>
    private const long ClearBytes = 2 << 20;

    /// <summary>
    /// On a follower: whether the leader's last heartbeat said that it refuses commands that add data. Only then may a follower with a full
    /// disk write new data to its reserve.
    /// </summary>
    public bool IsNeeded { get; set; }

    /// <summary>Whether another member has no memory for more data.</summary>
    public bool IsFollowerFull { get; set; }

    /// <inheritdoc cref="Transport.MemberHints.ReserveSpent"/>
    public bool IsSpent => log.Trouble == DiskFault.Full && log.ReserveBytes <= ClearBytes;

    /// <summary>Whether some commands must be refused, because a disk is full or hangs, or memory is short.</summary>
    public bool IsInUse => log.Trouble != DiskFault.None || members.Hindrance is not null || MemoryRefusal is not null;

    private string? MemoryRefusal => state.MemoryRefusal ?? (IsFollowerFull ? StateMemory.OtherRefusal : null);

    /// <summary>While commands are refused: whether the cause is a lack of room, and not a disk that hangs.</summary>
    public bool IsFull => log.Trouble == DiskFault.None ? members.Hindrance is null || members.CanDrain : log.Trouble == DiskFault.Full;

    /// <summary>Why a command is refused while the reserve is in use; null if it is not.</summary>
    /// <param name="command">The command.</param>
    /// <param name="bytes">The size of the command plus that of the accepted commands before it in its batch.</param>
    public string? WhyNot(ReadOnlyMemory<byte> command, long bytes)
    {
        Invariant.Check(bytes >= command.Length);
        var effect = state.EffectOf(command);
        var isAllowed =
            effect != SpaceEffect.Fills && (effect is not (SpaceEffect.Consumes or SpaceEffect.Moves) || log.Space != LogSpace.Full);
        var fits = isAllowed && log.ReserveBytes - bytes > (effect == SpaceEffect.Clears ? VoteBytes : ClearBytes);
        if (log.Trouble != DiskFault.None && !(log.Trouble == DiskFault.Full && fits))
        {
            return $"member {self} refuses commands: {DiskMonitor.Describe(log.Trouble)}";
        }

        if (
            members.Hindrance is { } hindrance
            && (effect == SpaceEffect.Fills || !members.CanDrain || (effect != SpaceEffect.Clears && members.Quorum.IsSpent))
        )
        {
            return $"no majority can store commands: {hindrance.Message}";
        }

        return effect is SpaceEffect.Fills or SpaceEffect.Consumes ? MemoryRefusal : null;
    }

    /// <summary>
    /// The most bytes of commands to append at once, so that a burst cannot use up the reserve before the alarm begins. Each byte is written
    /// to the log and to a part, and half of the room must stay.
    /// </summary>
    public long BurstBytesMax => log.IsTight ? log.ReserveBytes / 4 : long.MaxValue;

    /// <summary>Whether a refused command is likely to be accepted in a moment, so that its client should retry.</summary>
    public bool WillHaveRoom(ReadOnlyMemory<byte> command) =>
        log.Trouble == DiskFault.Full && log.IsMakingRoom && state.EffectOf(command) != SpaceEffect.Fills;

    /// <summary>Whether a follower has room for the entries of a message.</summary>
    /// <remarks>
    /// Node 3 has the smallest disk, and lacks 500 MiB of committed messages. If it stored them in its reserve, it could never compact
    /// again. But it stores messages that are not committed yet once the leader refuses further ones, because a purge waits behind them.
    /// </remarks>
    public bool HasRoomFor(in Message message)
    {
        if ((log.Space == LogSpace.Enough && !log.IsTight) || message is not { Type: MessageType.MsgApp, Entries.IsEmpty: false })
        {
            return true;
        }

        var left = log.ReserveBytes;
        var isAllowed = true;
        foreach (ref readonly var entry in message.Entries.Span)
        {
            left -= entry.Data.Length;
            isAllowed = isAllowed && (log.Space != LogSpace.Full || !Fills(entry));
        }

        return left > VoteBytes && (isAllowed || (IsNeeded && message.Entries.Span[^1].Index > message.Commit));
    }

    private bool Fills(in Entry entry) =>
        entry is { Type: EntryType.Normal, Data.Length: > EntryHeader.Bytes }
        && state.EffectOf(entry.Data[EntryHeader.Bytes..]) == SpaceEffect.Fills;
}
