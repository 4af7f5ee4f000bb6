using System.Globalization;
using System.Text;
using Wetware.Core;

namespace Wetware.Raft.Tracking;

/// <summary>What a leader knows about one member, and its flow control for that member.</summary>
internal sealed class Progress(NodeId id, int inflightMessagesMax, ulong inflightBytesMax)
{
    /// <summary>The member.</summary>
    public NodeId Id { get; } = id;

    /// <summary>The highest index up to which its log is known to agree with the leader's. Invariant: below <see cref="Next"/>.</summary>
    public LogIndex Match { get; private set; }

    /// <summary>The next index to send. The entries between <see cref="Match"/> and it are in flight.</summary>
    public LogIndex Next { get; private set; } = new(1);

    /// <summary>The highest commit index sent to the member, which it may not have received yet.</summary>
    public LogIndex SentCommit { get; private set; }

    /// <summary>The last index of the acknowledged entries that the member has lost and not restored; zero if there are none.</summary>
    public LogIndex RepairsUpTo { get; private set; }

    /// <summary>How the leader sends entries to the member.</summary>
    public ProgressState State { get; private set; }

    /// <summary>The index of the snapshot that the member is receiving; zero if there is none.</summary>
    public LogIndex PendingSnapshot { get; private set; }

    /// <summary>Whether the member has been active since the last quorum check.</summary>
    public bool RecentActive { get; set; }

    /// <summary>Whether appends wait for the next heartbeat answer.</summary>
    public bool FlowPaused { get; set; }

    /// <summary>Whether the member receives entries without voting.</summary>
    public bool IsLearner { get; set; }

    /// <summary>
    /// Whether the member is a witness: it votes and stores the terms of entries, but receives no commands and never leads.
    /// </summary>
    public bool IsWitness { get; set; }

    /// <summary>Whether the member votes in the current configuration, or among the new voters of a joint configuration.</summary>
    public bool IsIncoming { get; set; }

    /// <summary>Whether the member is among the old voters of a joint configuration.</summary>
    public bool IsOutgoing { get; set; }

    /// <summary>Whether the member votes in either half of the configuration.</summary>
    public bool IsVoter => IsIncoming || IsOutgoing;

    /// <summary>The member's vote in this node's candidacy; null if it has not answered. Only the first answer counts.</summary>
    public bool? Vote { get; set; }

    /// <summary>The highest heartbeat sequence number (round) that the member has answered in this term.</summary>
    public ulong AckedRound { get; private set; }

    /// <summary>The appends in flight to the member.</summary>
    public Inflights Inflights { get; } = new(inflightMessagesMax, inflightBytesMax);

    /// <summary>Whether sending to the member is paused.</summary>
    public bool IsPaused => State == ProgressState.Snapshot || FlowPaused;

    /// <summary>
    /// Creates the progress of a new member. It counts as active, so that the leader does not step down before the member can answer.
    /// </summary>
    public static Progress ForNewMember(NodeId id, LogIndex lastIndex, int inflightMessagesMax, ulong inflightBytesMax) =>
        new(id, inflightMessagesMax, inflightBytesMax) { Next = lastIndex < new LogIndex(1) ? new(1) : lastIndex, RecentActive = true };

    /// <summary>Forgets what is known about the member, after a change of this node's term or role.</summary>
    public void Reset(LogIndex match, LogIndex next)
    {
        Invariant.Check(match < next);
        ResetState(ProgressState.Probe);
        (Match, Next, SentCommit) = (match, next, default);
        (RecentActive, AckedRound, Vote, RepairsUpTo) = (false, 0, null, default);
    }

    /// <summary>
    /// Switches to sending one append at a time, until it is known where the logs agree. Starts after the snapshot if one was sent.
    /// </summary>
    public void BecomeProbe()
    {
        var pending = State == ProgressState.Snapshot ? PendingSnapshot : LogIndex.Zero;
        ResetState(ProgressState.Probe);
        Next = Max(Match, pending).Next;
        SentCommit = Min(SentCommit, Next.Previous);
    }

    /// <summary>
    /// Switches to sending appends without waiting for their answers, starting after the last entry that is known to agree.
    /// </summary>
    public void BecomeReplicate()
    {
        ResetState(ProgressState.Replicate);
        Next = Match.Next;
    }

    /// <summary>Pauses appends until the snapshot at <paramref name="index"/> is installed.</summary>
    public void BecomeSnapshot(LogIndex index)
    {
        ResetState(ProgressState.Snapshot);
        PendingSnapshot = index;
        Next = index.Next;
        SentCommit = index;
    }

    /// <summary>
    /// Called when sending the snapshot has failed. The next append then starts after the match index, not after the snapshot.
    /// </summary>
    public void ForgetSnapshot() => PendingSnapshot = default;

    /// <summary>Records that an append with this many entries and payload bytes was sent from <see cref="Next"/> on.</summary>
    public void SentEntries(int count, ulong bytes)
    {
        Invariant.Check(State != ProgressState.Snapshot);
        if (State == ProgressState.Replicate)
        {
            if (count > 0)
            {
                Next += (ulong)count;
                Inflights.Add(Next.Previous, bytes);
            }

            FlowPaused = Inflights.IsFull;
        }
        else if (count > 0)
        {
            FlowPaused = true;
        }
    }

    /// <summary>Records that a commit index was sent.</summary>
    public void SentCommitIndex(LogIndex commit) => SentCommit = commit;

    /// <summary>Whether sending this commit index could make the follower commit more than the earlier messages.</summary>
    public bool CanBumpCommit(LogIndex commit) => commit > SentCommit && SentCommit < Next.Previous;

    /// <summary>Records that the follower has all entries up to <paramref name="index"/>. Returns false if that was known.</summary>
    public bool MaybeUpdate(LogIndex index)
    {
        if (index <= Match)
        {
            return false;
        }

        Match = index;
        Next = Max(Next, index.Next);
        FlowPaused = false;
        RepairsUpTo = index >= RepairsUpTo ? default : RepairsUpTo;
        return true;
    }

    /// <summary>
    /// Handles a follower's rejection of an append after <paramref name="rejected"/>, with <paramref name="hint"/> as the suggested place
    /// to continue. Returns false if the rejection is outdated.
    /// </summary>
    public bool MaybeDecreaseTo(LogIndex rejected, LogIndex hint)
    {
        if (State == ProgressState.Replicate)
        {
            if (rejected <= Match)
            {
                return false;
            }

            Next = Match.Next;
            SentCommit = Min(SentCommit, Match);
            return true;
        }

        if (Next.Previous != rejected)
        {
            return false;
        }

        Next = Max(Min(rejected, hint.Next), Match.Next);
        SentCommit = Min(SentCommit, Next.Previous);
        FlowPaused = false;
        return true;
    }

    /// <summary>
    /// Records that the follower has lost acknowledged entries. Its log is known to agree up to <paramref name="index"/>, and may agree up
    /// to <paramref name="next"/>, exclusive.
    /// </summary>
    public void Regress(LogIndex index, LogIndex next)
    {
        RepairsUpTo = Match > index ? Max(RepairsUpTo, Match) : RepairsUpTo;
        ResetState(ProgressState.Probe);
        Match = Min(Match, index);
        Next = Max(Min(Next, next), Match.Next);
        SentCommit = Min(SentCommit, Next.Previous);
    }

    /// <summary>Records that the follower has answered a heartbeat round. Late answers to older rounds have no effect.</summary>
    public void AckRound(ulong round) => AckedRound = Math.Max(AckedRound, round);

    /// <summary>Formats the progress as etcd/raft does, so that its test scenarios can be compared.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"State{State} match={Match} next={Next}");
        text.Append(IsLearner ? " learner" : "").Append(IsPaused ? " paused" : "");
        if (PendingSnapshot > LogIndex.Zero)
        {
            text.Append(CultureInfo.InvariantCulture, $" pendingSnap={PendingSnapshot}");
        }

        text.Append(RecentActive ? "" : " inactive");
        if (Inflights.Count > 0)
        {
            text.Append(CultureInfo.InvariantCulture, $" inflight={Inflights.Count}").Append(Inflights.IsFull ? "[full]" : "");
        }

        return text.ToString();
    }

    private void ResetState(ProgressState state)
    {
        FlowPaused = false;
        PendingSnapshot = default;
        State = state;
        Inflights.Reset();
    }

    private static LogIndex Max(LogIndex left, LogIndex right) => left > right ? left : right;

    private static LogIndex Min(LogIndex left, LogIndex right) => left < right ? left : right;
}
