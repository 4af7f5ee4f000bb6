using System.Collections.Immutable;
using Wetware.Core;

namespace Wetware.Raft.Consensus;

/// <summary>
/// Finds evidence that this member's disk is an old copy. Each voter reports to the others how far it has got. They return that mark with
/// each answer to a roll call, each request for a vote and each vote. A member whose log ends before its own mark is suspect.
/// </summary>
/// <remarks>
/// Example with voters 1, 2 and 3:
/// 1. The volume of node 2 is snapshotted at index 7. Node 2 later reports index 8 to node 3.
/// 2. Node 3 stops. Nodes 1 and 2 commit index 10, and stop.
/// 3. Node 2 starts from the snapshot, and node 3 starts. Node 3 knows nothing of index 10, but returns the mark 8.
/// So node 2 knows that it has forgotten something, though not how much. Its <see cref="RollCall"/> then waits for node 1.
/// </remarks>
internal sealed class MarkExchange(RaftCore core, Marks marks)
{
    /// <summary>The election timeouts after which a group that is awake repeats a report, which may have been lost.</summary>
    private const int RepeatTimeouts = 10;

    // Until a leader has confirmed the log, marks are compared with its end at the start. An interrupted catch-up could pass the mark,
    // and still lack acknowledged entries.
    private readonly (Term Term, LogIndex Last) _endAtStart = core.AcknowledgedEnd;
    private int _ticksSinceReport = core.Config.ElectionTicks;
    private bool _isReportMissed = true;

    /// <summary>Reports this member's progress, at most once per election timeout.</summary>
    public void Tick()
    {
        var timeout = core.Config.ElectionTicks;
        _ticksSinceReport = Math.Min(_ticksSinceReport + 1, RepeatTimeouts * timeout);
        if (_ticksSinceReport < timeout || !TryFindOwn(out var own))
        {
            return;
        }

        var current = marks.Current;
        if (current.IsSuspect && own.Term != core.Term)
        {
            // The entries with which the leader has healed this member are not on its disk yet.
            return;
        }

        if (current.IsSuspect || own != current.Of(core.Id))
        {
            marks.Current = new(IsSuspect: false, With(own));
        }
        else if (core.IsQuiescent || !(_isReportMissed || _ticksSinceReport == RepeatTimeouts * timeout))
        {
            return;
        }

        _ticksSinceReport = 0;
        _isReportMissed = false;
        Report(own);
    }

    /// <summary>Adds the recipient's mark to an answer to a roll call, a request for a vote, or a vote.</summary>
    public void Attach(ref Message message)
    {
        var mark = marks.Current.Of(message.To);
        message.Mark = (mark.Term, mark.Index);
    }

    /// <summary>Takes the mark from a message of an election or a roll call, before the message has any other effect.</summary>
    public void Hear(in Message message)
    {
        var (term, index) = message.Mark;
        if (message.IsReport)
        {
            if (index > marks.Current.Of(message.From).Index)
            {
                marks.Current = marks.Current with { Seen = With(new(message.From, term, index)) };
            }
        }
        else if (message is { Type: MessageType.MsgPreVote, Context: Message.RollCall })
        {
            // The sender has been down.
            _isReportMissed = true;
        }
        else if (!message.Reject && core.Role != Role.Leader && !core.RollCall.IsSuspect && EndsBefore(term, index))
        {
            marks.Current = marks.Current with { IsSuspect = true };
            core.RollCall.Suspect();
            if (core.Role != Role.Follower)
            {
                core.BecomeFollower(core.Term, NodeId.None);
            }
        }
    }

    private bool EndsBefore(Term term, LogIndex index)
    {
        var end = core.RollCall.IsConfirmed ? core.AcknowledgedEnd : _endAtStart;
        return index > LogIndex.Zero && (end.Term < term || (end.Term == term && end.Last < index));
    }

    /// <summary>Finds the last committed entry on this member's disk, if a leader has confirmed the log and is still active.</summary>
    private bool TryFindOwn(out Marks.Mark own)
    {
        own = default;
        var log = core.Log;
        var isLed = core.Leader != NodeId.None && core.ElectionElapsed < core.Config.ElectionTicks;
        if (!isLed || !core.RollCall.IsConfirmed || log.Unstable.Snapshot is not null)
        {
            return false;
        }

        var index = log.Committed < log.DurableIndex ? log.Committed : log.DurableIndex;
        if (index == LogIndex.Zero || !log.TryTerm(index, out var term))
        {
            return false;
        }

        own = new(core.Id, term, index);
        return true;
    }

    private void Report(in Marks.Mark own)
    {
        if (core.Tracker.Find(core.Id) is not { IsVoter: true })
        {
            return;
        }

        foreach (var member in core.Tracker.Members)
        {
            if (member.Id != core.Id && member.IsVoter)
            {
                // The entry is durable, so the report need not wait for the disk.
                core.OutgoingMessages.AddNow() = Message.Report(core.Id, member.Id, core.Term, (own.Term, own.Index));
            }
        }
    }

    /// <summary>The marks of the present members, with one replaced.</summary>
    private ImmutableArray<Marks.Mark> With(Marks.Mark latest) =>
        marks.Current.Seen.RemoveAll(mark => mark.Member == latest.Member || core.Tracker.Find(mark.Member) is null).Add(latest);
}
