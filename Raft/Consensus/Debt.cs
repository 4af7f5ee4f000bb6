using Wetware.Core;

namespace Wetware.Raft.Consensus;

/// <summary>
/// A debt: the entries that this node has acknowledged and then lost, as its leader reported. That happens if its disk was replaced by an
/// older copy, or dropped confirmed writes. Until the node has the entries again, the node does not campaign, and votes only for logs that
/// contain them. The debt is stored in the hard state, because a restart does not bring the entries back.
/// </summary>
/// <remarks>
/// Example with voters 1, 2 and 3:
/// 1. Node 1 leads term 2, and commits index 10 with node 2. The log of node 3 ends at index 7.
/// 2. Node 2 restarts from a copy of its disk that ends at 7. A heartbeat of node 1 asks it to commit 10, so it owes index 10 of term 2.
/// 3. Node 1 crashes before it has sent 8 to 10 again, and node 3 campaigns.
/// The logs of nodes 2 and 3 are equal, so plain Raft would elect node 3, which would overwrite the committed entries 8 to 10. With the
/// debt, node 2 refuses, and the group waits for node 1.
/// </remarks>
internal sealed class Debt
{
    /// <summary>The index of the last lost entry; zero if none is lost.</summary>
    public LogIndex UpTo { get; private set; }

    /// <summary>The term of the leader that reported the loss.</summary>
    public Term ClaimedIn { get; private set; }

    /// <summary>Whether acknowledged entries are still missing.</summary>
    public bool IsOwed => UpTo > LogIndex.Zero;

    /// <summary>
    /// Whether a candidate's log, given by its last entry, contains all lost entries that may have been committed. It does if that entry is
    /// from the term in which the loss was reported and at or after <see cref="UpTo"/>, or from a later term.
    /// </summary>
    /// <remarks>
    /// Refusing every candidate would be safe too, but could block the group for ever. With only voters 1 and 2, node 2 owes index 10 and
    /// node 1 restarts. Node 1 needs the vote of node 2 to lead, and node 2 needs a leader to get its entries back.
    /// </remarks>
    public bool IsHeldBy(LogIndex last, Term lastTerm) => !IsOwed || lastTerm > ClaimedIn || (lastTerm == ClaimedIn && last >= UpTo);

    /// <summary>
    /// Records the report of a term's leader that this node once acknowledged the entries up to an index. The report of a later leader
    /// replaces an earlier one, even if its index is lower, because a log that satisfies it has all committed entries of earlier terms.
    /// </summary>
    public void Claim(LogIndex index, Term term)
    {
        if (index > UpTo || term > ClaimedIn)
        {
            (UpTo, ClaimedIn) = (index, term);
        }
    }

    /// <summary>Clears the debt if the part of this log that agrees with the leader's satisfies <see cref="IsHeldBy"/>.</summary>
    /// <remarks>
    /// An entry of a later term is enough, because lost entries may never have been committed. Node 2 owes index 10 of term 2, but only 8
    /// was committed. The leader of term 3 has replaced 9 and 10 by its own entry 9, and the group is idle. Node 2 would wait for an index
    /// 10 in vain. Every committed entry of term 2 precedes the first entry of term 3, so node 2 has them all once it has entry 9.
    /// Reaching the index with an entry of an earlier term is not enough:
    /// 1. Node 2 owes index 10 of term 2, which is committed. The leader of term 3 resends entry 8, and node 2 acknowledges it.
    /// 2. Node 2 loses entry 8 again. That leader knows only of 8, so the debt becomes index 8 of term 3.
    /// 3. If entry 8 cleared this debt, node 2 could elect a node that lacks 9 and 10. So it waits for the leader's own entry 11.
    /// </remarks>
    /// <param name="index">The last index at which the logs are known to agree.</param>
    /// <param name="made">The term of the entry there.</param>
    public void Pay(LogIndex index, Term made)
    {
        if (IsHeldBy(index, made))
        {
            (UpTo, ClaimedIn) = (default, default);
        }
    }
}
