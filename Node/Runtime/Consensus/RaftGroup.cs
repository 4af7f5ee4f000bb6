using System.Buffers;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.Reads;
using Wetware.Host.Consensus.Snapshots;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus;

/// <summary>
/// A Raft group on this node: the Raft core, the replicated state, and the callers that wait for either. Owned by the Raft loop. Other
/// threads may use only the properties and methods whose comments allow it.
/// </summary>
/// <remarks>
/// Each turn (iteration) of the Raft loop passes events to <see cref="Handle"/>, and then calls <see cref="Pump"/>, which takes the output
/// of the core. Most messages leave at once, and committed entries are applied. New entries and votes go to the log as an
/// <see cref="AppendJob"/>. The messages that acknowledge those entries or grant those votes are sent only in <see cref="Appended"/>, when
/// the job is durable.
/// </remarks>
internal sealed class RaftGroup : IAppendOwner
{
    /// <summary>The value of <c>_pausedUntil</c> when the group is not paused: a time that is always in the past.</summary>
    private const long NotPaused = 0;

    private readonly RawNode _node;
    private readonly IReplicatedState _state;
    private readonly IPeerLinks _links;
    private readonly ILogWriter _log;
    private readonly GroupSettings _settings;
    private readonly ILogger _logger;
    private readonly PendingProposals _pending = new();
    private readonly ProposalBatch _arrived;
    private readonly PendingReads _reads;
    private readonly Stack<AppendJob> _idleJobs = new();
    private readonly Queue<AppendJob> _durable = new();
    private readonly ArrayBufferWriter<byte> _reply = new();
    private readonly Members _members;
    private readonly LeadershipTransfer _transfer;
    private readonly EarlyElection _election;
    private readonly GroupSnapshots _snapshots;
    private readonly StatusBoard _board;
    private readonly Heartbeats _heartbeats;
    private readonly DiskReserve _reserve;
    private readonly CopyLimiter _copies;
    private readonly DateKeeper? _dates;
    private readonly EntryMemory _memory;
    private readonly CommitNotices _notices;
    private readonly ApplyPrefetch _prefetch;
    private volatile HealthCondition? _superseded;
    private volatile DigestMismatch _mismatch = DigestMismatch.None;
    private volatile NodeId[] _awaited = [];
    private LogIndex _applied;
    private Term _appliedTerm;

    // The number of append jobs that were given to the log, and of those that have returned. Invariant: the jobs in flight are numbered
    // from _appendsReturned + 1 to _appendsGiven, and there are at most Limits.AppendsInFlightMax.
    private long _appendsGiven;
    private long _appendsReturned;

    // The core hands out all its output together. So each tick allows one more job, or a slow disk would hold up heartbeats and reads.
    private long _appendsAllowed = Limits.AppendsInFlightUsual;
    private int _idleTicks;

    // New commands are held back for a backup until this time on the Raft loop's clock.
    private long _pausedUntil = NotPaused;
    private Phase _phase;

    public RaftGroup(
        GroupId id,
        RawNode node,
        IReplicatedState state,
        MemberDirectory directory,
        IPeerLinks links,
        ILogWriter log,
        GroupSettings settings,
        ILogger logger
    )
    {
        Id = id;
        Directory = directory;
        _node = node;
        _state = state;
        _links = links;
        _memory = new EntryMemory(settings.PoisonsBuffers);
        _log = log;
        _settings = settings;
        _logger = logger;
        _reads = new PendingReads(node, settings.ReadRetryMilliseconds, settings.ReadsFrom);
        _members = new Members(id, node, directory, settings.Members, logger) { IsPlaced = settings.IsPlaced };
        _reserve = new DiskReserve(node.Id, state, log, _members);
        _copies = new CopyLimiter(node, state, log);
        _arrived = new ProposalBatch(node, _pending, _reserve, _copies, _memory);
        _notices = new CommitNotices(id, links, _memory);
        _prefetch = new ApplyPrefetch(id, state, log);
        _transfer = new LeadershipTransfer(node, log, _members);
        _election = new EarlyElection(id, node);
        _snapshots = new GroupSnapshots(id, node, state, directory, _members.Quorum, log, settings, logger);
        _board = new StatusBoard(id, node, state, logger);
        var clock = new CommandClock(settings.TimeAtZero);
        _dates = settings.Dates is { } policy ? new(node, state, clock, policy) : null;
        _heartbeats = new Heartbeats(node, state, log, _members, _reserve, _board, clock, _dates, Alert);
        Fork = new ForkedHistory(id, node, links, () => _appliedTerm == node.HardState.Term, logger);
    }

    /// <summary>
    /// Whether the state advances by applying entries, or is being replaced by a snapshot. Only <see cref="BeginInstall"/> and
    /// <see cref="EndInstall"/> change it.
    /// </summary>
    private enum Phase
    {
        /// <summary>Committed entries are applied one by one, and durable jobs are delivered at once.</summary>
        Applying,

        /// <summary>Another thread loads a leader's snapshot. Durable jobs wait, and no snapshot of the old state becomes due.</summary>
        Installing,
    }

    public GroupId Id { get; }

    public MemberDirectory Directory { get; }

    /// <summary>The size of the replicated state in bytes at the last tick. Safe for concurrent use.</summary>
    public long Bytes { get; private set; }

    public ForkedHistory Fork { get; }

    public ClusterAlert Alert { get; } = new();

    /// <inheritdoc cref="DateKeeper.Reading"/>
    public ClockReading? Clocks => _dates?.Reading;

    /// <summary>Why this member refuses commands and reads; null if it does not. Safe for concurrent use.</summary>
    public HealthCondition? Refusal =>
        _superseded ?? (_mismatch is { State: DigestState.Diverged or DigestState.Disputed } diverged ? diverged.Condition : Fork.Refusal);

    /// <summary>The voters without which this member does not vote, because its data folder is a copy. Safe for concurrent use.</summary>
    public IReadOnlyList<NodeId> Awaited => _awaited;

    /// <summary>The hashes of the state after each of the latest entries, for comparing replicas. Must be used on the Raft loop.</summary>
    public DigestHistory Digests { get; } = new();

    /// <summary>
    /// Whether the state of this replica differs from that of the others. <see cref="Status"/> reflects a change only after the Raft loop's
    /// next turn for this group. Safe for concurrent use.
    /// </summary>
    public DigestMismatch Mismatch
    {
        get => _mismatch;
        set => _mismatch = value;
    }

    /// <summary>The status after the last step of the Raft loop. Safe for concurrent use.</summary>
    public GroupStatus Status => _board.Status;

    /// <inheritdoc cref="StatusBoard.Topology"/>
    public GroupStatus Topology => _board.Topology;

    /// <summary>The requests that wait for this replica's state. Safe for concurrent use.</summary>
    public StateWaiters Waiters { get; } = new();

    /// <summary>
    /// For how long the thread pool has run no work; zero while that is too short to matter. Must be used on the Raft loop.
    /// </summary>
    public TimeSpan Starvation { get; set; }

    /// <summary>Completes when <see cref="Status"/> changes. Safe for concurrent use.</summary>
    public Task Changed => _board.Changed;

    /// <inheritdoc cref="StatusBoard.MembersChanged"/>
    public Task MembersChanged => _board.MembersChanged;

    /// <inheritdoc cref="StatusBoard.Leadership"/>
    public CancellationToken Leadership => _board.Leadership;

    /// <inheritdoc cref="QuorumMonitor.Hindrance"/>
    public HealthCondition? Hindrance => _members.Hindrance;

    /// <inheritdoc cref="Members.Departure"/>
    public Departure Departure
    {
        get => _members.Departure;
        set => _members.Departure = value;
    }

    /// <inheritdoc cref="Heartbeats.Alarms"/>
    public MemoryAlarms Alarms => _heartbeats.Alarms;

    /// <inheritdoc cref="Heartbeats.HasAlarm"/>
    public bool HasAlarm => _heartbeats.HasAlarm;

    /// <inheritdoc cref="Heartbeats.LacksRoom"/>
    public bool LacksRoom => _heartbeats.LacksRoom;

    /// <inheritdoc cref="Heartbeats.TimeAtZero"/>
    public ulong? TimeAtZero => _heartbeats.TimeAtZero;

    /// <summary>Whether the Raft core has output that <c>Pump</c> can take now, without a new event.</summary>
    public bool HasWork => AppendsInFlight < _appendsAllowed && _node.HasReady;

    /// <summary>Whether there is work of both kinds: committed entries to apply, and newer entries or proposals to replicate.</summary>
    public bool HasAppendAndApply =>
        _node.HardState.Commit is var commit && commit > _applied && (!_arrived.IsEmpty || _node.LastIndex > commit);

    /// <summary>Whether nothing of the group is being written, read or compacted.</summary>
    public bool IsAtRest =>
        AppendsInFlight == 0 && _phase == Phase.Applying && !_snapshots.IsBusy && !_node.HasReady && !_prefetch.IsHolding;

    /// <inheritdoc cref="GroupSettings.IdleTickSpan"/>
    public int IdleTickSpan => _settings.IdleTickSpan;

    /// <summary>Whether the group is idle and has stopped its heartbeats (quiescence). Other threads may read an old value.</summary>
    public bool IsAsleep => _node.IsQuiescent;

    private long AppendsInFlight => _appendsGiven - _appendsReturned;

    /// <summary>Starts from a stored snapshot. Must be called before the Raft loop starts.</summary>
    public void Start(Snapshot snapshot, IStoredBytes content)
    {
        _snapshots.Load(snapshot, content);
        _applied = snapshot.Metadata.Index;
        _appliedTerm = snapshot.Metadata.Term;
        Invariant.Check(_node.Applied == _applied);
        RecordDigest();
        Publish();
    }

    public void Handle(in RaftEvent happened, long now)
    {
        switch (happened.Kind)
        {
            case RaftEventKind.Message:
                Take((Envelope)happened.Subject!, now);
                break;
            case RaftEventKind.Proposal:
                _idleTicks = 0;
                _arrived.Add((Proposal)happened.Subject!);
                break;
            case RaftEventKind.Read when Refusal is { } refusal:
                ((PendingRead)happened.Subject!).Fail(Refuse(refusal.Message));
                break;
            case RaftEventKind.Read:
                _idleTicks = 0;
                _reads.Ask((PendingRead)happened.Subject!, now);
                break;
            case RaftEventKind.Join:
                _members.HearJoinRequest((MemberInfo)happened.Subject!);
                break;
            case RaftEventKind.Unreachable:
                // This also wakes a quiescent follower, which does not count ticks.
                _node.ReportUnreachable(happened.Node);
                break;
            case RaftEventKind.Down:
                _election.ReportDown(happened.Node);
                break;
            case RaftEventKind.SnapshotSent:
                _node.ReportSnapshot(happened.Node, happened.HasFailed);
                break;
            case RaftEventKind.Call:
                ((Action)happened.Subject!)();
                break;
            default:
                Invariant.Fail("unknown event");
                break;
        }
    }

    public void Tick(long now)
    {
        Bytes = _state.Bytes;
        _node.Tick();
        _node.ForgetSilentLeader();
        _awaited = _node.Awaited is [_, ..] awaited ? [.. awaited] : [];
        _election.Tick();
        _pending.Expire(now);
        _copies.Tick();
        _appendsAllowed = Math.Clamp(AppendsInFlight + 1, Limits.AppendsInFlightUsual, Limits.AppendsInFlightMax);
        if (_log.Trouble == DiskFault.Stalled && _node.SoftState.Role == Role.Leader)
        {
            // The only voter stays the leader, so no change of leadership ends its proposals.
            _pending.Abandon("the leader's disk does not finish a write");
        }

        _reads.Tick(now);
        _members.Tick();
        _heartbeats.Tick(now);
        _snapshots.Tick(_applied);
        _transfer.Tick();
        _notices.Tick();
        _prefetch.Tick();
        Waiters.Tick();
        if (Starvation > TimeSpan.Zero)
        {
            HandOverIfStarved();
        }

        Fork.Tick();
        Alert.Tick(
            _node.SoftState.Role == Role.Leader,
            Fork.Others.Count > 0 || _mismatch.Condition is not null || Alarms != MemoryAlarms.None || _members.Quorum.KnowsDiskFault
        );
        _dates?.Tick();
        KeepDate(now);
        if (Hindrance is not null)
        {
            // A late answer can report a full disk after the group has gone to sleep. Only heartbeats show when that disk has room again.
            _node.Wake();
        }
        else if (_settings.QuiesceTicks > 0 && ++_idleTicks >= _settings.QuiesceTicks)
        {
            _ = _node.TryQuiesce();
        }
    }

    /// <summary>Proposes the arrived commands, and does the work that the core asks for.</summary>
    /// <param name="effort">
    /// The remaining work budget of this turn, in bytes. This method subtracts what it uses. If the budget runs out, further entries wait
    /// for the next turn, so that ticks and messages are handled while a long log is replayed.
    /// </param>
    /// <param name="now">The time on the Raft loop's clock.</param>
    /// <param name="holdsApply">Whether committed entries wait for the next call.</param>
    /// <exception cref="LogDamagedException">The log cannot read a stored entry.</exception>
    public void Pump(ref long effort, long now, bool holdsApply)
    {
        _node.HoldsApply = holdsApply || _state.IsBacklogged || _prefetch.IsHolding;
        ProposeArrived(now);
        for (var isFirst = true; HasWork && (isFirst || effort > 0); isFirst = false)
        {
            var job = _idleJobs.TryPop(out var idle) ? idle : new AppendJob { Group = this };
            var ready = job.Ready;
            _node.Ready(ready);
            _log.RequireReadable();
            foreach (ref readonly var message in ready.Messages)
            {
                _notices.Send(WithHints(_heartbeats.Fill(message, _applied, _appliedTerm, now)));
            }

            _reads.Confirm(ready.ReadStates);
            effort -= Apply(ready, effort);
            if (ready.NeedsAppend)
            {
                Invariant.Check(AppendsInFlight < Limits.AppendsInFlightMax);
                job.Number = ++_appendsGiven;
                _log.Append(job);
            }
            else
            {
                Recycle(job);
            }
        }

        if (_arrived.IsHeld)
        {
            ProposeArrived(now);
        }

        _reads.Applied(_applied);
        if (_memory.HasFullChunks && !_node.HasReady)
        {
            // The core has handed out all its messages, and keeps no applied entry. So the memory of an applied entry is free once
            // the log has dropped it from its cache.
            var cached = _log.FirstCached(Id);
            _memory.FreeBelow(cached < _applied ? cached : _applied);
        }

        // Take no snapshot if the turn's work budget is used up, as it is while a long log is replayed. Such a snapshot would be outdated
        // before it is stored.
        if (_phase == Phase.Applying && !holdsApply && effort > 0)
        {
            _snapshots.MaybeStore(_applied, _appliedTerm);
        }

        Publish();
    }

    /// <summary>The snapshots of the group. Must be used on the Raft loop.</summary>
    public GroupSnapshots Snapshots => _snapshots;

    /// <summary>The last applied entry. Must be used on the Raft loop.</summary>
    public (LogIndex Index, Term Term) Applied => (_applied, _appliedTerm);

    /// <summary>Holds new commands back for a backup, until a time on the Raft loop's clock. Must be called on the Raft loop.</summary>
    /// <returns>The end of the log and the current term; null if this member does not lead.</returns>
    public (LogIndex Index, Term Term)? Pause(long until)
    {
        if (_node.SoftState.Role != Role.Leader)
        {
            return null;
        }

        _idleTicks = 0;
        _pausedUntil = until;
        return (_node.LastIndex, _node.HardState.Term);
    }

    /// <summary>Ends a <see cref="Pause"/> early. Must be called on the Raft loop.</summary>
    public void Resume() => _pausedUntil = NotPaused;

    /// <summary>Carries out the next step of an operator's request to change the members. Must be called on the Raft loop.</summary>
    public Verdict Order(MemberOrder order) => _members.Order(order);

    /// <inheritdoc cref="VoterReconciler.Step"/>
    public (LogIndex Index, string Note) Steer(IReadOnlyList<MemberInfo> wanted, params IReadOnlyList<MemberInfo> spares) =>
        _members.Steering.Step(wanted, spares);

    /// <summary>Subscribes to <see cref="Members.Unsettled"/>. Must be called on the Raft loop.</summary>
    public void WatchMembers(Action unsettled) => _members.Unsettled += unsettled;

    /// <summary>Returns the status of the members, as this node sees it. Must be called on the Raft loop.</summary>
    /// <param name="tick">How long a tick is.</param>
    public IReadOnlyList<MemberStatus> DescribeMembers(TimeSpan tick) => _members.Describe(tick);

    /// <summary>
    /// Returns the time with which this member would stamp a command, in Unix milliseconds. A test cluster moves it forward with
    /// <paramref name="floor"/>.
    /// </summary>
    public ulong ReadClock(long now, ulong floor = 0) => _heartbeats.Time(now, floor);

    /// <inheritdoc cref="LeadershipTransfer.Transfer"/>
    public void TransferLeadership() => _transfer.Transfer();

    /// <summary>Ends the proposals of each leadership that is over as unknown. Must be called on the Raft loop.</summary>
    /// <remarks>
    /// The news of a change passes through the thread pool. Node 2 wins term 4, and takes command A before the news of that election has
    /// come back. Nothing has changed for A, so it goes on.
    /// </remarks>
    public void AbandonProposals() =>
        _pending.Abandon(
            "the leadership changed while the command was in progress",
            spared: _node.SoftState.Role == Role.Leader ? _node.HardState.Term : null
        );

    /// <inheritdoc cref="RawNode.LearnCommitted"/>
    public bool LearnCommitted(LogIndex index, Term term) => _node.LearnCommitted(index, term);

    public void LeadAlone() => _node.LeadAlone();

    /// <summary>
    /// Refuses all further commands and reads, because a recovered cluster has replaced this one, or the replica was removed. Safe for
    /// concurrent use.
    /// </summary>
    public void Supersede(string reason) => _superseded = new(ConditionKind.Superseded, new(Id), reason) { Replica = _node.Id };

    /// <summary>
    /// Returns the exception for a read that this replica refuses. The exception has <c>NeedsOperator</c> set after <c>Supersede</c>, or if
    /// this replica has committed entries that its leader lacks (a fork). A wrong digest (state hash) needs no operator, because the node
    /// repairs that itself.
    /// </summary>
    public WetwareException Refuse(string reason) =>
        new(FailureReason.Unavailable, reason) { NeedsOperator = _superseded is not null || Fork.Refusal is not null };

    /// <summary>
    /// Whether installing a leader's snapshot would replace entries that this replica has applied by different ones. Must be called on the
    /// Raft loop.
    /// </summary>
    /// <remarks>
    /// Nodes 1 and 2 commit entry 20 in term 3. Node 2 is then started from an older copy of its data folder, and elects node 3, which
    /// writes its own entries 18 to 30 in term 4. The snapshot of node 3 at 30 says that entry 20 has term 4. Node 1 has the only copy of
    /// the acknowledged entry 20, and must not overwrite it.
    /// </remarks>
    public bool WouldLose(LogIndex snapshot, TermHistory terms) =>
        _applied <= snapshot && GroupEpoch.Of(_applied) == GroupEpoch.Of(snapshot) && terms.Contradicts(_applied, _appliedTerm);

    public void Stop(string reason)
    {
        _arrived.End(Outcome.Dropped(reason));
        _pending.FailAll(reason);
        _reads.FailAll(reason);
        _board.End();
    }

    private bool IsPaused(long now) => now < _pausedUntil;

    private void ProposeArrived(long now)
    {
        if (!_arrived.IsEmpty && !IsPaused(now) && !(_notices.IsBusy && _arrived.CanWaitForCommit))
        {
            KeepDate(now);
            _arrived.Propose(_heartbeats.Time(now), Refusal);
        }
    }

    /// <summary>On the leader: proposes a command that records the calendar date, if one is needed before the waiting commands.</summary>
    private void KeepDate(long now)
    {
        if (
            !IsPaused(now)
            && _node.SoftState.Role == Role.Leader
            && _dates?.Next(_heartbeats.Time(now), now, isUrgent: !_arrived.IsEmpty) is { } command
        )
        {
            // The command contains the current date, and the entry gets the current time. It is proposed at once, so that both are from the
            // same moment.
            _arrived.Prepend(command);
            _arrived.Propose(_heartbeats.Time(now), Refusal);
        }
    }

    private void Publish() => _board.Publish(_applied, _appliedTerm, serves: Refusal is null, _mismatch.State);

    private void Take(Envelope envelope, long now)
    {
        if (
            !_reserve.HasRoomFor(envelope.Message)
            || MustSpareDisk(envelope.Message)
            || _settings.MustIgnore(envelope.Message, _node.LastIndex)
            || IsOfOtherEpoch(envelope.Message.Term)
        )
        {
            // The message is dropped: the disk hangs or has no room for its entries, an empty replica must ignore it, or it is from another
            // epoch (from before or after a recovery). If the disk is the cause, the leader sends it again later, and continues with the
            // other members.
            envelope.Return();
            return;
        }

        envelope.MovePayloadsTo(_memory);

        // A snapshot message without data is ignored. The message comes again with its data when the transfer is complete.
        if (envelope.Message is not { Type: MessageType.MsgSnap, Snapshot.Data.IsEmpty: true } && Fork.Step(envelope.Message))
        {
            _heartbeats.Hear(envelope.Message, now);
            if (envelope.Message.Type == MessageType.MsgPreVote)
            {
                _election.Hear(envelope.Message);
            }
            else if (IsAnswer(envelope.Message))
            {
                _notices.Hear(envelope.Message.From, (MemberHints)envelope.Message.Hints);
                _members.HearStarved(envelope.Message.From, ((MemberHints)envelope.Message.Hints & MemberHints.Starved) != 0);
                _members.Hear(envelope.Message.From, ((MemberHints)envelope.Message.Hints).ToDeparture());
            }
        }

        envelope.Return();
    }

    /// <summary>Whether a follower whose disk hangs drops an append, so that it can go on answering heartbeats.</summary>
    /// <remarks>
    /// The disks of followers 2 and 3 hang. Leader 1 repeats its append after each heartbeat, and each answer is a job that waits for the
    /// disk. At the limit of jobs, both would fall silent, node 1 would step down, and reads would end. If only node 2 hangs, the leader
    /// does not need it. Then it does fall silent, so that a spare replaces it.
    /// </remarks>
    private bool MustSpareDisk(in Message message) =>
        AppendsInFlight >= Limits.AppendsInFlightUsual
        && message.Type == MessageType.MsgApp
        && _log.Trouble == DiskFault.Stalled
        && _reserve.IsNeeded;

    private bool IsOfOtherEpoch(Term term) => _settings.IsPlaced && GroupEpoch.Separates(term, _node.HardState.Term, _node.LastIndex);

    private static bool IsAnswer(in Message message) => message.Type is MessageType.MsgAppResp or MessageType.MsgHeartbeatResp;

    private Message WithHints(in Message message)
    {
        // A member whose replicated state has a backlog of unprocessed entries should not lead either: it could not answer proposals.
        var isStarved = Starvation > TimeSpan.Zero || _state.IsBacklogged;
        var hints = (Waiters.IsEmpty ? MemberHints.CommitCanWait : 0) | (isStarved ? MemberHints.Starved : 0);
        return IsAnswer(message) ? message with { Hints = (byte)((MemberHints)message.Hints | hints | Departure.ToHints()) } : message;
    }

    /// <summary>
    /// Transfers the leadership if the thread pool has run no work for a long time. A starved leader still sends heartbeats, so no election
    /// would replace it. But new connections, timers and snapshots need the pool.
    /// </summary>
    private void HandOverIfStarved()
    {
        if (_node.SoftState.Role != Role.Leader)
        {
            return;
        }

        // The group must stay awake, because only the answers to heartbeats show which follower has a working thread pool.
        _idleTicks = 0;
        _node.Wake();
        if (
            Starvation >= Limits.StarvationMin
            && Starvation.TotalMilliseconds >= _settings.ElectionMilliseconds
            && _transfer.TryLeave(VoterHealth.Healthy)
        )
        {
            Log.Starved(_logger, Id.Value, Starvation.TotalSeconds);
        }
    }

    private long Apply(Ready ready, long effortMax)
    {
        if (!ready.NeedsApply)
        {
            return 0;
        }

        var effort = 0L;
        var count = 0;
        var commit = _node.HardState.Commit;
        foreach (ref readonly var entry in ready.CommittedEntries.Span)
        {
            Invariant.Check(entry.Index == _applied.Next);
            var before = _state.Work;
            if (entry.Type != EntryType.Normal)
            {
                _members.Apply(entry);
            }
            else if (!TryApplyCommand(entry, commit))
            {
                _node.HoldsApply = true;
                break;
            }

            if (entry.Term != _appliedTerm)
            {
                Directory.Terms = Directory.Terms.With(entry.Index, entry.Term);
            }

            _applied = entry.Index;
            _appliedTerm = entry.Term;
            RecordDigest();
            count++;

            // Stop early only after a command that did more work than its size suggests, such as a purge. For ordinary commands, the
            // batch's size limit already bounds the work.
            var items = _state.Work - before;
            effort += Limits.EntryEffortBytes + entry.Data.Length + (items * Limits.ItemEffortBytes);
            if (items > 0 && effort >= effortMax)
            {
                break;
            }
        }

        _node.ReportApplied(ready, count);
        return effort;
    }

    private void RecordDigest()
    {
        if (_state.IsDigestComparable)
        {
            Digests.Add(_applied, _appliedTerm, _state.Digest);
        }
    }

    /// <summary>Applies an entry and answers its proposal. Returns false if it must wait until its data is read from the disk.</summary>
    private bool TryApplyCommand(in Entry entry, LogIndex commit)
    {
        if (!EntryHeader.TryRead(entry.Data.Span, out var header))
        {
            // A new leader's first entry has no payload.
            _ = _pending.Applied(entry.Index, default);
            return true;
        }

        var command = EntryHeader.CommandOf(entry) with
        {
            IsAwaited = !_pending.IsEmpty,
            Position = _log.PositionOf(Id, entry.Index).Plus(EntryHeader.Bytes),
        };
        if (_prefetch.TryHold(command, commit))
        {
            return false;
        }

        _reply.ResetWrittenCount();
        _state.Apply(command, _reply);
        if (_pending.Applied(entry.Index, header) is { } proposal)
        {
            proposal.Commit(entry.Index, _reply.WrittenSpan);
            proposal.Release();
        }

        return true;
    }

    /// <summary>Called when the log has made a job durable. Sends the messages that waited for it, in the order of the jobs.</summary>
    /// <remarks>
    /// If node 2 acknowledged entry 20 before its sync, leader 1 would commit the entry with only its own durable copy. After a crash of
    /// both, nodes 2 and 3 could elect a leader that lacks it.
    /// <para>
    /// The order matters for the same reason. Say job 7 has entry 20, and job 8 has only the answer to a repeated append of that entry. Job
    /// 8 needs no sync of its own, but if it returned first, it would acknowledge entry 20 before that is durable.
    /// </para>
    /// </remarks>
    public void Appended(AppendJob job)
    {
        Invariant.Check(job.Group == this);
        Invariant.Check(AppendsInFlight > 0 && job.Number == _appendsReturned + 1);
        _appendsReturned++;
        _durable.Enqueue(job);
        Deliver();
    }

    private void Recycle(AppendJob job) => _idleJobs.Push(job.Cleared());

    private void Deliver()
    {
        while (_phase == Phase.Applying && _durable.TryDequeue(out var job))
        {
            if (job.Ready.Snapshot is { } snapshot)
            {
                BeginInstall(job, snapshot);
            }
            else
            {
                Deliver(job);
            }
        }
    }

    /// <summary>
    /// Starts to load a leader's snapshot that is durable. Its job, and all later ones, are delivered only when the state is loaded.
    /// </summary>
    /// <remarks>
    /// Node 2 has applied entry 10, and receives a snapshot at 100, followed by entry 101. Delivering the job tells the core that the
    /// snapshot is in place. If that happened during the load, the core would hand out entry 101, to be applied to the state of entry 10.
    /// </remarks>
    private void BeginInstall(AppendJob job, Snapshot snapshot)
    {
        Invariant.Check(_phase == Phase.Applying);
        _phase = Phase.Installing;
        _state.MakeRoom();
        _snapshots.Install(snapshot, () => EndInstall(job, snapshot));
    }

    private void EndInstall(AppendJob job, Snapshot snapshot)
    {
        Invariant.Check(_phase == Phase.Installing);
        _phase = Phase.Applying;
        _applied = snapshot.Metadata.Index;
        _appliedTerm = snapshot.Metadata.Term;
        RecordDigest();
        _pending.Skipped(_applied);
        Deliver(job);
        Deliver();
    }

    private void Deliver(AppendJob job)
    {
        foreach (ref readonly var message in job.Ready.AfterAppend)
        {
            if (message.To == _node.Id)
            {
                _ = _node.StepLocal(message);
            }
            else
            {
                _links.Send(Id, WithHints(_heartbeats.FillVote(message)));
            }
        }

        Recycle(job);
    }
}
