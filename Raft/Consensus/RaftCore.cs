using Wetware.Core;
using Wetware.Raft.Tracking;

namespace Wetware.Raft.Consensus;

/// <summary>
/// The state of one member of one group, and its named transitions. The message handlers in the other classes of this folder share this
/// state. Only the Become methods change the role.
/// </summary>
internal sealed class RaftCore
{
    private Prng _random;
    private int _stalledTicks;
    private LogIndex _durableAtLastTick;

    public RaftCore(RaftConfig config)
    {
        config.Validate();
        Config = config;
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
            // The lost entries may have been committed. They will be committed again.
            Log.StartAt(IsRepairing && state.Commit > Log.LastIndex ? Log.LastIndex : state.Commit);
            (Term, Vote) = (state.Term, state.Vote);
        }

        var applied = Log.FirstIndex.Previous < config.Applied ? config.Applied : Log.FirstIndex.Previous;
        if (applied > Log.Committed)
        {
            throw new InconsistentStorageException($"applied index {applied} is beyond the stored commit index {Log.Committed}");
        }

        Apply = new(applied, applyingBytesMax);
        BecomeFollower(Term, NodeId.None);
        MayLeadAlone = !config.WaitsAlone;
        if (config.AsksAfterRestart && !state.IsEmpty)
        {
            RollCall.Open();
        }
    }

    public RaftConfig Config { get; }

    public NodeId Id => Config.Id;

    public RaftLog Log { get; }

    public ApplyQueue Apply { get; }

    public ProgressTracker Tracker { get; } = new();

    public ReadIndexes Reads { get; } = new();

    public List<ReadState> ReadStates { get; private set; } = [];

    public Outbox Outbox { get; private set; } = new();

    public Term Term { get; private set; }

    public NodeId Vote { get; private set; }

    public NodeId Leader { get; private set; }

    public Role Role { get; private set; }

    /// <summary>The member that leadership is being transferred to.</summary>
    public NodeId Transferee { get; set; }

    /// <summary>No other configuration change is proposed until this index has been applied.</summary>
    public LogIndex PendingConfIndex { get; set; }

    /// <summary>
    /// Payload bytes of this leader's uncommitted entries. After an election, the value may be too low, but never too high.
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

    /// <summary>Whether a member needs a newer snapshot than the storage has.</summary>
    public bool NeedsNewerSnapshot { get; set; }

    /// <summary>Whether this leader asked another member to campaign. Then no lease is valid for the rest of the term.</summary>
    public bool IsLeaseVoid { get; set; }

    /// <summary>Whether the group sleeps: nothing is in progress, and ticks have no effect until a message or request arrives.</summary>
    public bool IsQuiescent { get; set; }

    /// <summary>
    /// The index up to which this follower's log is known to agree with the leader's in this term. Acknowledgements from before a restart
    /// do not count, because the disk may have been replaced by an older copy.
    /// </summary>
    public LogIndex Agreed { get; private set; }

    /// <summary>The latest heartbeat round of this term's leader that this follower has seen.</summary>
    public ulong HeardRound { get; set; }

    /// <summary>
    /// Whether this node's storage has had entries to write for at least an election timeout, without making any of them durable.
    /// </summary>
    public bool IsStorageStalled => Config.StepDownOnStalledStorage && _stalledTicks >= Config.ElectionTicks;

    /// <summary>The entries that this node has lost, according to the leader.</summary>
    public Debt Debt { get; } = new();

    /// <summary>What this node does not know about its own disk after a restart.</summary>
    public RollCall RollCall { get; }

    /// <summary>Whether an election with the vote of this node must skip terms (see <see cref="RaftConfig.SkipsTerms"/>).</summary>
    public bool MayLackVotes => Config.SkipsTerms && RollCall.MayLackVotes(Tracker);

    /// <summary>Whether a member that may have forgotten votes has granted this node a pre-vote.</summary>
    public bool HasUnsureVoter { get; set; }

    /// <summary>Whether this node can elect itself if it is the only voter.</summary>
    public bool MayLeadAlone { get; set; }

    /// <summary>Whether entries that this node may have acknowledged are missing.</summary>
    public bool IsRepairing => Config.LostUpTo > Log.LastIndex || Debt.IsOwed;

    /// <summary>Whether a vote for a log that ends so could cost others what this node has acknowledged and lost.</summary>
    public bool WouldForget(LogIndex last, Term lastTerm) =>
        (Config.LostUpTo > Log.LastIndex && !CoversDamage(last, lastTerm))
        || !Debt.IsHeldBy(last, lastTerm)
        || !RollCall.Allows(last, lastTerm, Tracker);

    private bool CoversDamage(LogIndex last, Term lastTerm) =>
        Config.LostTermMax != Term.Zero && (lastTerm > Config.LostTermMax || (lastTerm == Config.LostTermMax && last >= Config.LostUpTo));

    /// <summary>The last index of the missing entries that this node may have acknowledged; zero if there are none.</summary>
    public LogIndex RepairsUpTo =>
        !IsRepairing ? default
        : Config.LostUpTo > Debt.UpTo ? Config.LostUpTo
        : Debt.UpTo;

    public HardState HardState => new(Term, Vote, Log.Committed) { LostUpTo = Debt.UpTo, LostIn = Debt.ClaimedIn };

    public SoftState SoftState => new(Leader, Role);

    /// <summary>Whether this node can lead: it is a full voter with complete state.</summary>
    public bool IsPromotable =>
        Tracker.Find(Id) is { IsLearner: false, IsWitness: false }
        && Log.Unstable.Snapshot is null
        && !IsRepairing
        && !IsStorageStalled
        && (MayLeadAlone || !Tracker.IsSingleton)
        && RollCall.Allows(Log.LastIndex, Log.LastTerm, Tracker);

    /// <summary>Whether this node has heard from its leader so recently that it does not vote for another member (section 4.2.3).</summary>
    public bool IsInLease => Config.CheckQuorum && Leader != NodeId.None && ElectionElapsed < Config.ElectionTicks;

    /// <summary>
    /// Whether this node may still be bound by a lease from before its restart. Leases are only safe if a restarted voter does not vote for
    /// one election timeout.
    /// </summary>
    public bool MayHaveForgottenLease => Config.ReadMode == ReadMode.LeaseBased && Ticks < (ulong)Config.ElectionTicks && Term > Term.Zero;

    private int TicksIntoHeartbeat => Config.AlignHeartbeats ? (int)(Ticks % (ulong)Config.HeartbeatTicks) : 0;

    /// <summary>Counts a tick. If the storage is busy, the tick also counts towards its timeout.</summary>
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

    /// <summary>From candidate: lead the term. The first entry is empty and commits those of earlier terms.</summary>
    public void BecomeLeader()
    {
        Invariant.Check(Role == Role.Candidate);
        Reset(Term);
        (Leader, Role) = (Id, Role.Leader);
        var self = Tracker.Find(Id);
        Invariant.Check(self is { IsLearner: false, IsWitness: false });
        RollCall.Close();
        self.BecomeReplicate();
        self.RecentActive = true;
        // The entries that are not applied may contain a configuration change. Searching them would cost more than waiting.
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
    public void Agree(LogIndex index, Term made)
    {
        Agreed = index > Agreed ? index : Agreed;
        Debt.Pay(index, made);
        RollCall.Close();
        MayLeadAlone = true;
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
    /// Adds a message to another node, or to this one once everything so far is durable. The caller must fill it in at once.
    /// </summary>
    public ref Message Send(MessageType type, NodeId to)
    {
        // Votes and acknowledgements must survive a crash, so they wait until the state is durable.
        var promises = type is MessageType.MsgAppResp or MessageType.MsgVoteResp or MessageType.MsgPreVoteResp;
        Invariant.Check(promises || to != Id);
        ref var message = ref promises ? ref Outbox.AddAfterAppend() : ref Outbox.AddNow();
        message.Type = type;
        message.To = to;
        message.From = Id;
        // A forwarded message counts as the leader's own, whatever its term.
        message.Term = type is MessageType.MsgProp or MessageType.MsgReadIndex ? Term.Zero : Term;
        return ref message;
    }

    /// <summary>Returns the waiting messages and read states, and continues with empty containers.</summary>
    public (Outbox Outbox, List<ReadState> ReadStates) Swap(Outbox outbox, List<ReadState> readStates)
    {
        var full = (Outbox, ReadStates);
        (Outbox, ReadStates) = (outbox, readStates);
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
