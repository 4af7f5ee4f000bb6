using Wetware.Core;
using Wetware.Raft.Tracking;

namespace Wetware.Raft.Consensus;

/// <summary>
/// The state of one member of one Raft group, and the methods that change its role, term and vote. The message handlers in the other
/// classes of this folder share this state. Only the Become methods change the role.
/// </summary>
internal sealed class RaftCore
{
    private Prng _random;
    private int _stalledTicks;
    private LogIndex _durableAtLastTick;

    public RaftCore(RaftConfig config, bool hasLostPromises = false)
    {
        config.Validate();
        Config = config;
        HasLostPromises = hasLostPromises;
        RollCall = new(config.Id, config.ElectionTicks);
        _random = new(config.Seed);
        Log = new(config.Storage);
        var applyingBytesMax = config.ApplyingBytesMax == 0 ? Math.Max(1, config.MessageBytesMax) : config.ApplyingBytesMax;
        var state = config.Storage.HardState;
        if (Configuration.Restore(this, config.Storage.ConfState) is { } error)
        {
            throw new InconsistentStorageException("the stored configuration is invalid: " + error);
        }

        if (!state.IsEmpty)
        {
            Debt.Claim(state.LostUpTo, state.LostIn);
            // If this node has lost entries and the stored commit index is beyond the end of its log, the index is lowered to that end. A
            // leader will raise it again.
            Log.StartAt(IsRepairing && state.Commit > Log.LastIndex ? Log.LastIndex : state.Commit);
            (Term, Vote) = (state.Term, state.Vote);
        }

        var applied = Log.FirstIndex.Previous < config.Applied ? config.Applied : Log.FirstIndex.Previous;
        if (applied > Log.Committed)
        {
            throw new InconsistentStorageException($"applied index {applied} is beyond the stored commit index {Log.Committed}");
        }

        Apply = new(applied, applyingBytesMax);
        Forwarded = new(Term);
        BecomeFollower(Term, NodeId.None);
        MayLeadAlone = !config.WaitsAlone;
        if (config.AsksAfterRestart && !state.IsEmpty)
        {
            RollCall.Open();
        }

        if (config.Marks is { } marks)
        {
            Marks = new(this, marks);
            if (marks.Current.IsSuspect)
            {
                RollCall.Suspect();
            }
        }
    }

    public RaftConfig Config { get; }

    public NodeId Id => Config.Id;

    public RaftLog Log { get; }

    public ApplyQueue Apply { get; }

    public ForwardedProposals Forwarded { get; }

    public ProgressTracker Tracker { get; } = new();

    public ReadIndexes Reads { get; } = new();

    public List<ReadState> ReadStates { get; private set; } = [];

    public OutgoingMessages OutgoingMessages { get; private set; } = new();

    public Term Term { get; private set; }

    public NodeId Vote { get; private set; }

    public NodeId Leader { get; private set; }

    public Role Role { get; private set; }

    /// <summary>The member that leadership is being transferred to.</summary>
    public NodeId Transferee { get; set; }

    /// <summary>No other configuration change is proposed until this index has been applied.</summary>
    public LogIndex PendingConfIndex { get; set; }

    /// <summary>
    /// Payload bytes of this leader's uncommitted entries. Bytes are subtracted when entries are applied. After an election, the value may
    /// be too low, because entries of earlier terms are never added.
    /// </summary>
    public ulong UncommittedBytes { get; set; }

    /// <summary>Ticks since the last message from a leader, or since the last quorum check of this leader.</summary>
    public int ElectionElapsed { get; set; }

    /// <summary>Ticks since the last heartbeat of this leader.</summary>
    public int HeartbeatElapsed { get; set; }

    /// <summary>The random number of ticks that this node waits for a leader. It changes with each change of role or term.</summary>
    public int RandomizedElectionTicks { get; set; }

    /// <summary>Ticks since this node was started.</summary>
    public ulong Ticks { get; private set; }

    /// <summary>On a leader: whether a follower needs a snapshot, but is missing from the configuration of the stored one.</summary>
    public bool NeedsNewerSnapshot { get; set; }

    /// <summary>
    /// Whether this leader asked another member to campaign. Then the leader may not answer reads from its lease for the rest of the term.
    /// </summary>
    public bool IsLeaseVoid { get; set; }

    /// <summary>Whether the group sleeps: nothing is in progress, and ticks have no effect until a message or request arrives.</summary>
    public bool IsQuiescent { get; set; }

    /// <summary>
    /// The index up to which this follower's log is known to agree with the leader's in this term. Acknowledgements from before a restart
    /// do not count, because the disk may have been replaced by an older copy.
    /// </summary>
    public LogIndex Agreed { get; private set; }

    /// <summary>The highest heartbeat sequence number (round) that this follower has seen from this term's leader.</summary>
    public ulong HeardRound { get; set; }

    /// <summary>
    /// Whether this node's storage has had entries to write for at least an election timeout, without making any of them durable.
    /// </summary>
    public bool IsStorageStalled => Config.StepDownOnStalledStorage && _stalledTicks >= Config.ElectionTicks;

    /// <summary>The entries that this node once acknowledged and has lost, as a leader reported.</summary>
    public Debt Debt { get; } = new();

    /// <summary>
    /// The roll call: the check with which a restarted node finds out whether other voters have a longer log than its disk.
    /// </summary>
    public RollCall RollCall { get; }

    /// <summary>Null if the host stores no marks.</summary>
    public MarkExchange? Marks { get; }

    /// <summary>
    /// Whether this node may have forgotten a vote in a restart, because its disk may be an older copy. An election that counts its vote
    /// must then jump ahead by a random number of terms.
    /// </summary>
    public bool MayLackVotes => Config.SkipsTerms && RollCall.MayLackVotes(Tracker);

    /// <summary>Whether a member that may have forgotten votes has granted this node a pre-vote.</summary>
    public bool HasUnsureVoter { get; set; }

    /// <summary>Whether this node can elect itself if it is the only voter.</summary>
    public bool MayLeadAlone { get; set; }

    /// <summary>Whether the storage has lost the record of this node's last vote, or of where its log ended. It then votes for nobody.</summary>
    public bool HasLostPromises { get; set; }

    /// <summary>Whether entries that this node may have acknowledged are missing.</summary>
    public bool IsRepairing => Config.LostUpTo > Log.LastIndex || Debt.IsOwed || HasLostPromises;

    /// <summary>
    /// Whether a candidate with the given last entry may lack entries that this node has acknowledged and lost. Such a candidate gets no
    /// vote. There are three sources of doubt: damage that the storage found when this node started, a loss reported by a leader, and the
    /// roll call after a restart.
    /// </summary>
    public bool WouldForget(LogIndex last, Term lastTerm) =>
        HasLostPromises
        || (Config.LostUpTo > Log.LastIndex && !CoversDamage(last, lastTerm))
        || !Debt.IsHeldBy(last, lastTerm)
        || !RollCall.Allows(last, lastTerm, Tracker);

    /// <summary>
    /// Whether a log with the given last entry is at least as up to date as this log can have been before it was damaged.
    /// </summary>
    private bool CoversDamage(LogIndex last, Term lastTerm) =>
        Config.LostTermMax != Term.Zero && (lastTerm > Config.LostTermMax || (lastTerm == Config.LostTermMax && last >= Config.LostUpTo));

    /// <summary>The last index of the missing entries that this node may have acknowledged; zero if there are none.</summary>
    public LogIndex RepairsUpTo =>
        !IsRepairing ? default
        : Config.LostUpTo > Debt.UpTo ? Config.LostUpTo
        : Debt.UpTo;

    /// <summary>
    /// The answer to a restarted member that asks where this log ends: the last entry, or the last one that this node may have had before
    /// it lost entries.
    /// </summary>
    /// <remarks>
    /// Nodes 1 and 2 have committed index 10. Node 2 restarts from a copy that ends at 7, and node 1 finds its entry 8 damaged. If node 1
    /// answered "7", node 2 would elect node 3, whose log ends at 7, although node 1 knows that entries up to 10 existed.
    /// </remarks>
    public (Term Term, LogIndex Last) AcknowledgedEnd
    {
        get
        {
            var end = Later((Log.LastTerm, Log.LastIndex), (Debt.ClaimedIn, Debt.UpTo));
            var damagedTerm = Config.LostTermMax == Term.Zero ? Term : Config.LostTermMax;
            return Config.LostUpTo > Log.LastIndex ? Later(end, (damagedTerm, Config.LostUpTo)) : end;

            static (Term, LogIndex) Later((Term Term, LogIndex Last) one, (Term Term, LogIndex Last) other) =>
                other.Term > one.Term || (other.Term == one.Term && other.Last > one.Last) ? other : one;
        }
    }

    public HardState HardState => new(Term, Vote, Log.Committed) { LostUpTo = Debt.UpTo, LostIn = Debt.ClaimedIn };

    public SoftState SoftState => new(Leader, Role);

    /// <summary>
    /// Whether this node can lead: it is a voter but no witness, it has no missing entries or pending snapshot, its storage works, and
    /// neither the roll call nor <c>MayLeadAlone</c> forbids it.
    /// </summary>
    public bool IsPromotable =>
        Tracker.Find(Id) is { IsLearner: false, IsWitness: false }
        && Log.Unstable.Snapshot is null
        && !IsRepairing
        && !IsStorageStalled
        && (MayLeadAlone || !Tracker.IsSingleton)
        && RollCall.Allows(Log.LastIndex, Log.LastTerm, Tracker);

    /// <summary>
    /// Whether this node has heard from its leader so recently that it does not vote for another member (Ongaro 2014, section 4.2.3).
    /// </summary>
    public bool IsInLease => Config.CheckQuorum && Leader != NodeId.None && ElectionElapsed < Config.ElectionTicks;

    /// <summary>
    /// Whether a leader may still hold a read lease that this node confirmed before its restart. Leases are only safe if a restarted voter
    /// waits one election timeout before it votes.
    /// </summary>
    public bool MayHaveForgottenLease => Config.ReadMode == ReadMode.LeaseBased && Ticks < (ulong)Config.ElectionTicks && Term > Term.Zero;

    private int TicksIntoHeartbeat => Config.AlignHeartbeats ? (int)(Ticks % (ulong)Config.HeartbeatTicks) : 0;

    /// <summary>
    /// Counts a tick. If the storage has entries to write and has made none durable since the last tick, the tick also counts towards
    /// <c>IsStorageStalled</c>.
    /// </summary>
    public void CountTick()
    {
        Ticks++;
        var unstable = Log.Unstable;
        var isWaiting = unstable.InProgress > unstable.Offset && unstable.Offset == _durableAtLastTick;
        _stalledTicks = isWaiting ? _stalledTicks + 1 : 0;
        _durableAtLastTick = unstable.Offset;
    }

    /// <summary>From any role: follow <paramref name="leader"/>, or no leader yet, in <paramref name="term"/>.</summary>
    public void BecomeFollower(Term term, NodeId leader)
    {
        Invariant.Check(term >= Term);
        Reset(term);
        (Leader, Role) = (leader, Role.Follower);
    }

    /// <summary>From any role except leader: start an election in a new term, and vote for itself.</summary>
    /// <remarks>
    /// The election skips a random number of terms if a voter may have forgotten a vote. Example with voters 1, 2 and 3:
    /// 1. Node 3 is cut off in term 4. Node 1 wins term 5 with node 2, appends entry 11, and crashes.
    /// 2. Node 2 restarts from a copy of its disk from term 4, and elects node 3.
    /// If node 3 took term 5, it would append another entry 11 of term 5. Raft compares only index and term, so node 1 would keep its own
    /// entry 11 and nobody would notice the difference.
    /// </remarks>
    public void BecomeCandidate()
    {
        Invariant.Check(Role != Role.Leader);
        Reset(HasUnsureVoter || MayLackVotes ? new(Term.Next.Value + _random.Below(Limits.TermsSkippedMax)) : Term.Next);
        Invariant.Check(Vote == NodeId.None);
        (Vote, Role) = (Id, Role.Candidate);
    }

    /// <summary>From any role except leader: start a pre-vote. The term and the vote do not change.</summary>
    public void BecomePreCandidate()
    {
        Invariant.Check(Role != Role.Leader);
        Tracker.ResetVotes();
        (Leader, Role) = (NodeId.None, Role.PreCandidate);
    }

    /// <summary>
    /// From candidate: lead the term. The leader appends an empty entry, whose commit also commits the entries of earlier terms.
    /// </summary>
    public void BecomeLeader()
    {
        Invariant.Check(Role == Role.Candidate && Vote == Id && !IsRepairing);
        Reset(Term);
        (Leader, Role) = (Id, Role.Leader);
        var self = Tracker.Find(Id);
        Invariant.Check(self is { IsLearner: false, IsWitness: false });
        RollCall.Close();
        self.BecomeReplicate();
        self.RecentActive = true;
        // An unapplied entry may be a configuration change. Instead of searching for one, the leader accepts no new change until all its
        // present entries are applied.
        PendingConfIndex = Log.LastIndex;
        Invariant.Check(Proposals.Append(this, Proposals.Nothing));
    }

    /// <summary>On a follower: sets the leader of the current term.</summary>
    public void Follow(NodeId leader)
    {
        Invariant.Check(Role == Role.Follower);
        ElectionElapsed = 0;
        Leader = leader;
    }

    /// <summary>On a follower: records that the log agrees with the leader's up to an index, and the term of the entry there.</summary>
    /// <remarks>
    /// Only an entry of the leader's own term ends the roll call, because every committed entry of an earlier term precedes it. Nodes 1 and
    /// 2 have committed index 10 in term 2, and node 2 restarts from a copy that ends at 7. Node 1 leads term 3, and its first append to
    /// node 2 stops at 8. If that ended the roll call, node 2 could now elect node 3, whose log also ends at 8.
    /// </remarks>
    public void Agree(LogIndex index, Term made)
    {
        Agreed = index > Agreed ? index : Agreed;
        Debt.Pay(index, made);
        MayLeadAlone = true;
        if (made == Term)
        {
            RollCall.Close();
        }
    }

    /// <summary>On a leader: restarts the timers for quorum checks and heartbeats.</summary>
    public void RestartChecks()
    {
        (ElectionElapsed, HeartbeatElapsed) = (0, TicksIntoHeartbeat);
        foreach (var member in Tracker.Members)
        {
            member.RecentActive = true;
        }
    }

    /// <summary>On a follower: forgets the leader, so that this node can campaign or vote for another member at once.</summary>
    public void ForgetLeader()
    {
        Invariant.Check(Role == Role.Follower);
        Leader = NodeId.None;
    }

    /// <summary>Votes for a candidate of this term.</summary>
    public void CastVote(NodeId candidate)
    {
        Invariant.Check(Vote == NodeId.None || Vote == candidate);
        ElectionElapsed = 0;
        Vote = candidate;
    }

    /// <summary>
    /// Queues an outgoing message, which the caller must fill in at once. Votes and acknowledgements are held back until the state so far
    /// is durable. Only votes and acknowledgements can be addressed to this node itself.
    /// </summary>
    public ref Message Send(MessageType type, NodeId to)
    {
        var promises = type is MessageType.MsgAppResp or MessageType.MsgVoteResp or MessageType.MsgPreVoteResp;
        Invariant.Check(promises || to != Id);
        ref var message = ref promises ? ref OutgoingMessages.AddAfterAppend() : ref OutgoingMessages.AddNow();
        message.Type = type;
        message.To = to;
        message.From = Id;
        // Proposals and read requests carry no term, so that the current leader accepts them whatever its term.
        message.Term = type is MessageType.MsgProp or MessageType.MsgReadIndex ? Term.Zero : Term;
        return ref message;
    }

    /// <summary>Returns the waiting messages and read states, and continues with empty containers.</summary>
    public (OutgoingMessages OutgoingMessages, List<ReadState> ReadStates) Swap(OutgoingMessages outgoing, List<ReadState> readStates)
    {
        var full = (OutgoingMessages, ReadStates);
        (OutgoingMessages, ReadStates) = (outgoing, readStates);
        Reads.Sent();
        return full;
    }

    private void Reset(Term term)
    {
        if (Term != term)
        {
            (Term, Vote, Agreed) = (term, NodeId.None, default);
        }

        Leader = NodeId.None;
        (ElectionElapsed, HeartbeatElapsed) = (0, TicksIntoHeartbeat);
        RandomizedElectionTicks = Config.ElectionTicks + (int)_random.Below((ulong)Config.ElectionTicks);
        Transferee = NodeId.None;
        foreach (var member in Tracker.Members)
        {
            member.Reset(member.Id == Id ? Log.LastIndex : LogIndex.Zero, Log.LastIndex.Next);
        }

        PendingConfIndex = LogIndex.Zero;
        UncommittedBytes = 0;
        (IsQuiescent, NeedsNewerSnapshot, HeardRound) = (false, false, 0);
        (IsLeaseVoid, HasUnsureVoter) = (false, false);
        Reads.Reset();
    }
}
