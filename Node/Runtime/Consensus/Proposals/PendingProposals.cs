using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>
/// The proposals of this node that are in its log but have not been applied, by index. Owned by the Raft loop. The entry that is committed
/// at a proposal's index decides its outcome: either that entry is the proposal, or the proposal is lost. Invariant: indexes ascend.
/// </summary>
internal sealed class PendingProposals
{
    private readonly Queue<Proposal> _waiting = new();
    private LogIndex _last;
    private long _nextDeadline = long.MaxValue;

    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>Adds a proposal that was just appended. A new leader may start at a lower index than an old one reached.</summary>
    public void Add(Proposal proposal)
    {
        if (proposal.Index <= _last)
        {
            // The log was truncated below earlier proposals, so they have been overwritten.
            AbandonFrom(proposal.Index);
        }

        Invariant.Check(proposal.Index > LogIndex.Zero);
        _waiting.Enqueue(proposal);
        _last = proposal.Index;
        _nextDeadline = Math.Min(_nextDeadline, proposal.Deadline);
    }

    /// <summary>
    /// Called for each applied entry. Returns its proposal if this node made it. The caller must complete and release the proposal.
    /// </summary>
    /// <remarks>
    /// The index alone does not identify a proposal. Leader 1 appends command A at index 20 in term 3, and is cut off. Leader 2 commits
    /// command B at index 20 in term 4. When node 1 applies entry 20, the header shows that it is not A. Otherwise, the caller of A would
    /// get the reply to B.
    /// </remarks>
    public Proposal? Applied(LogIndex index, EntryHeader header)
    {
        while (_waiting.TryPeek(out var first) && first.Index <= index)
        {
            _waiting.Dequeue();
            if (first.Index == index && first.Header == header)
            {
                return first;
            }

            End(first, Outcome.Dropped("another leader's entry took its place in the log"));
        }

        return null;
    }

    /// <summary>
    /// Called when a snapshot has replaced the log up to an index. The proposals up to that index end with an unknown outcome, because the
    /// snapshot may or may not include them.
    /// </summary>
    public void Skipped(LogIndex index)
    {
        while (_waiting.TryPeek(out var first) && first.Index <= index)
        {
            _waiting.Dequeue();
            End(first, Outcome.Unknown("a snapshot took the place of its part of the log"));
        }
    }

    /// <summary>
    /// Completes the proposals whose deadline has passed with an unknown outcome. They leave the queue when their index is applied.
    /// </summary>
    /// <remarks>
    /// They must not be reported as dropped. Entry 20 may be on a majority already, with only the acknowledgements delayed, and then it is
    /// committed after its deadline.
    /// </remarks>
    public void Expire(long now)
    {
        if (now < _nextDeadline)
        {
            return;
        }

        // The queue is ordered by index and not by deadline, so all proposals are checked.
        _nextDeadline = long.MaxValue;
        foreach (var proposal in _waiting)
        {
            if (proposal.Deadline > now)
            {
                _nextDeadline = Math.Min(_nextDeadline, proposal.Deadline);
                continue;
            }

            proposal.Complete(Outcome.Unknown("it was not committed in time"));
        }
    }

    /// <summary>Completes all proposals as unknown, but for those of one term. They leave the queue when their index is applied.</summary>
    public void Abandon(string reason, Term? spared = null)
    {
        foreach (var proposal in _waiting)
        {
            if (proposal.Term == spared)
            {
                continue;
            }

            proposal.Complete(Outcome.Unknown(reason));
        }
    }

    public void FailAll(string reason)
    {
        while (_waiting.TryDequeue(out var proposal))
        {
            End(proposal, Outcome.Unknown(reason));
        }
    }

    /// <summary>Ends the proposals that this log has lost before their index was committed. Their outcome is unknown.</summary>
    /// <remarks>
    /// Of five voters, leader 1 sends command A at index 20 only to node 2. Leader 5 then cuts the log of node 1 back to 19, and node 1
    /// leads again, and appends B at 20. If it fails before B has a majority, node 2 can be elected and commit A (Ongaro 2014, figure 3.7).
    /// A caller who was told that A was dropped would send it again.
    /// </remarks>
    private void AbandonFrom(LogIndex index)
    {
        for (var count = _waiting.Count; count > 0; count--)
        {
            var proposal = _waiting.Dequeue();
            if (proposal.Index < index)
            {
                _waiting.Enqueue(proposal);
            }
            else
            {
                End(proposal, Outcome.Unknown("another leader's entry took its place in this node's log"));
            }
        }
    }

    private static void End(Proposal proposal, in Outcome outcome)
    {
        proposal.Complete(outcome);
        proposal.Release();
    }
}
