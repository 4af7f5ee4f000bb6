using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>
/// Paces the commands that store more than they carry: publishes to a queue with subscribers, and moves of messages. All other limits on
/// commands in flight count only the commands' own bytes. Owned by the Raft loop.
/// </summary>
/// <remarks>
/// A queue has 16 subscribers, and a disk has room for 200 MiB. Ten publishes of 8 MiB fit into the log, and raise no alarm before they are
/// applied. But they store 1,280 MiB. So the second waits until the first is applied and the disk is measured again, and is then refused.
/// </remarks>
internal sealed class CopyLimiter(RawNode node, IReplicatedState state, IDiskState disk)
{
    /// <summary>Further copies wait while this many bytes of copies are not applied. So the memory alarm comes in time.</summary>
    private const long WindowBytes = 4 << 20;

    /// <summary>A full disk still takes a command that moves up to this many bytes. Only many failures in one command move more.</summary>
    private const long MovedBytesMax = 2L * Protocol.Queues.QueueLimits.CommandBytesMax;

    /// <summary>This many ticks after a command is applied, the disk's figures include its copies.</summary>
    private const int MeasuredTicks = 4;

    private LogIndex _lastCopy;
    private long _unappliedBytes;
    private int _ticks;

    // The copies that the disk's figures may not include yet: those of this period of MeasuredTicks, and those of the one before.
    private long _recentBytes;
    private long _earlierBytes;

    /// <summary>What the disk takes between two measurements. Its reserve pays for one window, so that messages can always move.</summary>
    private long RoomBytes => Math.Max(WindowBytes, disk.SurplusBytes);

    public void Tick()
    {
        // The log ends before the last copy if Raft has not taken that entry, or has replaced it.
        if (_lastCopy > node.LastIndex)
        {
            _lastCopy = node.LastIndex;
        }

        if (node.Applied >= _lastCopy && ++_ticks >= MeasuredTicks)
        {
            _ticks = 0;
            _earlierBytes = _recentBytes;
            _recentBytes = 0;
        }
    }

    /// <summary>Decides on the command that would get an index. Returns false if it must wait.</summary>
    /// <param name="command">The command.</param>
    /// <param name="index">Its place in the log.</param>
    /// <param name="refusal">Set if the command adds more than the disk has room for.</param>
    public bool TryAdmit(ReadOnlyMemory<byte> command, LogIndex index, out Outcome? refusal)
    {
        refusal = null;
        var bytes = state.CopiedBytesOf(command);
        if (bytes == 0)
        {
            return true;
        }

        if (node.Applied >= _lastCopy)
        {
            _unappliedBytes = 0;
        }

        var unmeasured = _recentBytes + _earlierBytes;
        if (_unappliedBytes >= WindowBytes || (unmeasured > 0 && unmeasured + bytes > RoomBytes))
        {
            return false;
        }

        if (bytes > RoomBytes && (bytes > MovedBytesMax || state.EffectOf(command) is SpaceEffect.Fills or SpaceEffect.Consumes))
        {
            var why =
                $"member {node.Id} refuses the command: its copies of messages need {(bytes >> 20) + 1} MiB, "
                + $"and the disk has room for {Math.Max(0, disk.SurplusBytes) >> 20} MiB";
            refusal = Outcome.Refused(why) with { IsFull = true };
            return true;
        }

        _lastCopy = index;
        _unappliedBytes += bytes;
        _recentBytes += bytes;
        return true;
    }
}
