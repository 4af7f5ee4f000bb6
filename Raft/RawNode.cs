using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Raft.Consensus;
using Wetware.Raft.Log;

namespace Wetware.Raft;

/// <summary>
/// One member of one Raft group as a state machine. It takes ticks, messages and requests, and returns a <see cref="Raft.Ready"/> with the
/// data to persist, send and apply. It never waits, reads a clock or does I/O. Not safe for concurrent use. Names and behaviour are those
/// of etcd/raft's RawNode, unless a member's documentation says otherwise. Once its buffers have grown to the size of the load, it does not
/// allocate. The host is the code that drives this node and does the I/O.
/// </summary>
public sealed class RawNode
{
    private readonly Entry[] _proposal = new Entry[1];
    private readonly List<Message> _toAdvance = [];
    private readonly GroupLog? _log;
    private HardState _shownHardState;
    private SoftState _shownSoftState;
    private bool _isAdvanceDue;

    /// <summary>
    /// Creates a node from the stored state. If the storage is a <see cref="GroupLog"/>, the node also resolves what a crash or damage has
    /// left there, and does not vote against entries that it has lost.
    /// </summary>
    /// <exception cref="RaftConfigException">The configuration contradicts itself.</exception>
    /// <exception cref="InconsistentStorageException">The stored state contradicts itself, or has lost data that no member has.</exception>
    public RawNode(RaftConfig config)
    {
        ArgumentNullException.ThrowIfNull(config);
        config.Validate();
        if (config.Storage is GroupLog log)
        {
            config = GroupStart.Resume(log, config);
            log.Owner.StartUpkeep();
            _log = log;
        }
        else if (config is { Applied.Value: 0, Storage: MemoryStorage memory } && memory.Snapshot(out var snapshot) == LogRead.Ok)
        {
            config = config with { Applied = new(Math.Min(snapshot!.Metadata.Index.Value, memory.HardState.Commit.Value)) };
        }

        Core = new(config, hasLostPromises: _log is { Owner.AcceptsLoss: false } && GroupStart.LostPromise(_log) is not null);
        (_shownHardState, _shownSoftState) = (Core.HardState, Core.SoftState);
    }

    /// <summary>This member.</summary>
    public NodeId Id => Core.Id;

    /// <summary>The current term, vote and commit index, which must survive a restart. The persisted copy may be older.</summary>
    public HardState HardState => Core.HardState;

    /// <summary>Leader and role.</summary>
    public SoftState SoftState => Core.SoftState;

    /// <summary>
    /// The members and roles that are in force on this node: the result of the configuration changes that it has applied.
    /// </summary>
    public ConfState ConfState => Core.Tracker.Config;

    /// <summary>The highest index that the host has reported as applied.</summary>
    public LogIndex Applied => Core.Apply.Applied;

    /// <summary>While true, no Ready contains committed entries to apply. A host sets it when its state machine cannot keep up.</summary>
    public bool HoldsApply
    {
        get => Core.Apply.IsHeld;
        set => Core.Apply.IsHeld = value;
    }

    /// <summary>The last index of this member's log, durable or not.</summary>
    public LogIndex LastIndex => Core.Log.LastIndex;

    /// <summary>The member that this leader is transferring leadership to; <see cref="NodeId.None"/> if there is no transfer.</summary>
    public NodeId Transferee => Core.Transferee;

    /// <summary>
    /// Whether a configuration change is or may be in progress. Meanwhile, a leader replaces any further proposed change by an entry
    /// without effect, except the change that leaves a joint configuration.
    /// </summary>
    public bool IsChangingMembers => Core.Tracker.Config.IsJoint || Core.PendingConfIndex > Core.Apply.Applied;

    /// <summary>Whether this member sleeps, so that ticks have no effect (see <see cref="TryQuiesce"/>).</summary>
    public bool IsQuiescent => Core.IsQuiescent;

    /// <summary>Whether entries that this member may have acknowledged are missing (see <see cref="RaftConfig.LostUpTo"/>).</summary>
    public bool IsRepairing => Core.IsRepairing;

    /// <summary>The last index of the entries that this member may have acknowledged and has lost; zero if there are none.</summary>
    public LogIndex RepairsUpTo => Core.RepairsUpTo;

    /// <summary>
    /// Whether a member needs a newer snapshot than the storage has, because the member was added after that snapshot. The host must then
    /// create a snapshot of the current state. The leader tries to send it when that member next answers a heartbeat.
    /// </summary>
    public bool NeedsNewerSnapshot => Core.NeedsNewerSnapshot;

    /// <summary>Whether the next <see cref="Ready"/> has any content.</summary>
    public bool HasReady =>
        Core.SoftState != _shownSoftState
        || Core.HardState != _shownHardState
        || Core.Log.Unstable is { Snapshot: not null, IsSnapshotInProgress: false }
        || Core.OutgoingMessages.Messages.Length > 0
        || Core.OutgoingMessages.AfterAppend.Length > 0
        || Core.Log.Unstable.InProgress < Core.Log.Unstable.End
        || Core.Apply.HasNext(Core.Log, MayApplyUnstable)
        || Core.ReadStates.Count > 0;

    internal RaftCore Core { get; }

    /// <summary>The voters without which this member does not vote, because its disk is probably an old copy; empty if it has a leader.</summary>
    internal ImmutableArray<NodeId> Awaited =>
        Core.RollCall.IsSuspect && Core.Leader == NodeId.None
            ? Core.RollCall.Awaited(Core.Log.LastIndex, Core.Log.LastTerm, Core.Tracker)
            : [];

    private bool MayApplyUnstable => !Core.Config.AsyncStorageWrites;

    /// <summary>Advances the time by one tick.</summary>
    public void Tick() => Ticking.Tick(Core);

    /// <summary>Starts an election at once, unless this node leads already or cannot campaign.</summary>
    public void Campaign()
    {
        Wake();
        Elections.Hup(Core, isTransfer: false);
    }

    /// <summary>
    /// Bootstraps the group: a node with an empty log continues from a snapshot of its own, as if a leader had sent it.
    /// </summary>
    /// <returns>False if the node has a log or a leader, or if the snapshot's configuration does not contain the node.</returns>
    public bool TryFound(Snapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        if (Core.Log.LastIndex != LogIndex.Zero || Core.Role != Role.Follower || Core.Leader != NodeId.None)
        {
            return false;
        }

        var term = snapshot.Metadata.Term;
        Core.BecomeFollower(Core.Term < term ? term : Core.Term, NodeId.None);
        return Configuration.MaybeRestore(Core, snapshot);
    }

    /// <summary>
    /// Allows this node to elect itself if it is the only voter (see <see cref="RaftConfig.WaitsAlone"/>). The node jumps ahead by a random
    /// number of terms. So even if its disk is an older copy, its new entries are unlikely to have the same term as different entries on
    /// other nodes.
    /// </summary>
    public void LeadAlone()
    {
        var isNew = !Core.MayLeadAlone;
        Core.MayLeadAlone = true;
        if (isNew && Core.Tracker.IsSingleton && Core.Role == Role.Follower && Core.Leader == NodeId.None)
        {
            Core.BecomeFollower(new Term(Core.Term.Value + (Core.Config.Seed % Limits.TermsSkippedMax)), NodeId.None);
        }
    }

    /// <summary>
    /// On a leader: puts the group to sleep if nothing is in progress and all members are up to date. Then ticks have no effect on this
    /// node and on the notified followers, until there is a proposal, a request or a message. A sleeping follower does not notice that its
    /// leader is gone, so the host must call <see cref="ReportUnreachable"/> when the connection to the leader's process ends.
    /// </summary>
    /// <returns>Whether the group sleeps.</returns>
    public bool TryQuiesce() => Quiescence.TryEnter(Core);

    /// <summary>Ends the sleep of this member. A leader also wakes the others.</summary>
    public void Wake() => Quiescence.Wake(Core);

    /// <summary>
    /// Tells this member, while it has no leader, that another member has committed an entry. If this member's log has that entry, it has
    /// all earlier ones too (the Log Matching Property), and commits them.
    /// </summary>
    /// <returns>Whether the commit index has advanced.</returns>
    public bool LearnCommitted(LogIndex index, Term term)
    {
        if (Core.Leader != NodeId.None || term == Term.Zero || !Core.Log.MaybeCommit(index, term))
        {
            return false;
        }

        // End any campaign: the newly committed entries may change the set of voters.
        Core.BecomeFollower(Core.Term, NodeId.None);
        return true;
    }

    /// <summary>Proposes one command.</summary>
    public StepResult Propose(ReadOnlyMemory<byte> data)
    {
        _proposal[0] = new(data);
        return Propose(_proposal);
    }

    /// <summary>
    /// Proposes a batch. Either all entries are accepted or none. The array is read only during the call; the payloads are kept.
    /// </summary>
    public StepResult Propose(ReadOnlyMemory<Entry> entries) =>
        Steps.Step(
            Core,
            new()
            {
                Type = MessageType.MsgProp,
                From = Id,
                Entries = entries,
            }
        );

    /// <summary>Proposes a change of one member, without a joint configuration.</summary>
    public StepResult ProposeConfChange(in ConfChange change)
    {
        _proposal[0] = new(default, default, EntryType.ConfChange, change.Encode());
        return Propose(_proposal);
    }

    /// <summary>Proposes any configuration change.</summary>
    public StepResult ProposeConfChange(ConfChangeV2 change)
    {
        ArgumentNullException.ThrowIfNull(change);
        _proposal[0] = new(default, default, EntryType.ConfChangeV2, change.Encode());
        return Propose(_proposal);
    }

    /// <summary>
    /// Applies a committed configuration change. The host calls it when it applies the entry. A host can skip a change instead, but only by
    /// a deterministic rule, so that all members skip it.
    /// </summary>
    /// <returns>Null, or why the change was rejected. Every member rejects it for the same reason and continues.</returns>
    public string? ApplyConfChange(ConfChangeV2 change)
    {
        ArgumentNullException.ThrowIfNull(change);
        return Configuration.Apply(Core, change);
    }

    /// <summary>Applies the configuration change of a committed entry, or rejects an invalid one.</summary>
    /// <returns>Null, or why every member rejects it.</returns>
    public string? ApplyConfChange(in Entry entry) =>
        ConfChangeV2.TryDecode(entry, out var change) ? ApplyConfChange(change) : "not a configuration change";

    /// <summary>
    /// Handles a message from another member. A repeated message is harmless. An invalid one gives an error result, never an
    /// exception.
    /// </summary>
    public StepResult Step(in Message message)
    {
        var verdict = MessageCheck.OfRemote(message, Core);
        if (verdict != StepResult.Ok)
        {
            return verdict;
        }

        // A repeated proposal is not reported as dropped, because its original may be in the log.
        var isRepeated = message.Type == MessageType.MsgProp && !Core.Forwarded.TryAccept(message);
        return isRepeated ? StepResult.Ok : Steps.Step(Core, message);
    }

    /// <summary>
    /// Handles a message that this node sent to itself with <see cref="Ready.AfterAppend"/> or <see cref="Ready.AfterApply"/>.
    /// </summary>
    public StepResult StepLocal(in Message message)
    {
        Invariant.Check(message.To == Id);
        return !LocalNodes.Contains(message.From) && Core.Tracker.Find(message.From) is null
            ? StepResult.PeerNotFound
            : Steps.Step(Core, message);
    }

    /// <summary>
    /// Reports that only the first committed entries of the last Ready were applied. Call it instead of passing <c>StepLocal</c> the
    /// message <see cref="Ready.AfterApply"/>. Later Readys hand out the other entries again. So a host with slow entries can handle ticks
    /// and messages in between.
    /// </summary>
    /// <param name="ready">The last Ready.</param>
    /// <param name="count">
    /// The number of applied entries. If it is 0, set <see cref="HoldsApply"/> until the first entry can be applied.
    /// </param>
    public void ReportApplied(Ready ready, int count)
    {
        ArgumentNullException.ThrowIfNull(ready);
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        var applied = ready.CommittedEntries[..count];
        if (count < ready.CommittedEntries.Length)
        {
            Core.Apply.Return(ready.CommittedEntries.Span, count);
        }

        if (count > 0)
        {
            _ = StepLocal(ready.AfterApply with { Entries = applied });
        }
    }

    /// <summary>
    /// Reports that a message to a member could not be delivered, or that its process has ended. Ends the sleep of this member.
    /// </summary>
    public void ReportUnreachable(NodeId node) => Steps.Step(Core, new() { Type = MessageType.MsgUnreachable, From = node });

    /// <summary>Reports that sending a snapshot to a member has ended.</summary>
    public void ReportSnapshot(NodeId node, bool hasFailed) =>
        Steps.Step(
            Core,
            new()
            {
                Type = MessageType.MsgSnapStatus,
                From = node,
                Reject = hasFailed,
            }
        );

    /// <summary>Requests a transfer of leadership to a member.</summary>
    public void TransferLeader(NodeId transferee) => Steps.Step(Core, new() { Type = MessageType.MsgTransferLeader, From = transferee });

    /// <summary>
    /// Stops following the current leader, so that this node can vote for another member at once. Ignored if leases are used.
    /// </summary>
    public void ForgetLeader() => Steps.Step(Core, new() { Type = MessageType.MsgForgetLeader });

    /// <summary>
    /// Forgets a leader that has been silent for an election timeout, if this node cannot campaign, for example because it is a learner or
    /// was removed. Without this call, such a node would forward proposals to a dead leader forever. Call it after <see cref="Tick"/>.
    /// </summary>
    public void ForgetSilentLeader()
    {
        var isSilent = !Core.IsQuiescent && Core.ElectionElapsed >= Core.RandomizedElectionTicks;
        if (isSilent && Core.Role == Role.Follower && !Core.IsPromotable)
        {
            Core.ForgetLeader();
        }
    }

    /// <summary>
    /// Requests the index up to which the state machine must have applied entries for a read to be linearizable. The answer is a
    /// <see cref="ReadState"/> with the same <c>context</c>, a number that the caller chooses. A request gets no answer if there is no
    /// leader or the leader changes. Then ask again with another number.
    /// </summary>
    public void ReadIndex(ulong context) => Steps.Step(Core, new() { Type = MessageType.MsgReadIndex, ReadId = context });

    /// <summary>
    /// Fills the given object with the work to do now. The object's previous content is overwritten, so the host must have finished with
    /// that content.
    /// </summary>
    /// <exception cref="LogDamagedException">A <see cref="GroupLog"/> cannot read the next committed entry.</exception>
    public void Ready(Ready ready)
    {
        ArgumentNullException.ThrowIfNull(ready);
        Invariant.Check(!_isAdvanceDue);
        ready.Fill(Core, ref _shownHardState, ref _shownSoftState, MayApplyUnstable);
        if (_log is not null)
        {
            CheckLog(_log, ready);
        }

        if (!Core.Config.AsyncStorageWrites)
        {
            ready.MakeSynchronous(_toAdvance, Id);
            _isAdvanceDue = true;
        }
    }

    /// <summary>In synchronous use: reports that everything in the last <see cref="Raft.Ready"/> is done.</summary>
    public void Advance()
    {
        Invariant.Check(_isAdvanceDue);
        _isAdvanceDue = false;
        foreach (ref readonly var message in System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_toAdvance))
        {
            _ = Steps.Step(Core, message);
        }

        _toAdvance.Clear();
    }

    /// <summary>
    /// Returns the progress of a member, as this leader sees it; false if it is not a member, or if this node does not lead.
    /// </summary>
    public bool TryProgress(NodeId node, out MemberProgress progress)
    {
        var member = Core.Role == Role.Leader ? Core.Tracker.Find(node) : null;
        progress = member is null ? default : MemberProgress.Of(member);
        return member is not null;
    }

    private void CheckLog(GroupLog log, Ready ready)
    {
        if (Core.HasLostPromises && GroupStart.LostPromise(log) is null)
        {
            Core.HasLostPromises = false;
        }

        // A core that has work but returns none cannot read its committed entries. Its host would ask again for ever.
        var isEmpty =
            ready is { NeedsAppend: false, NeedsApply: false, SoftState: null } && ready.Messages.IsEmpty && ready.ReadStates.IsEmpty;
        if (isEmpty && HasReady)
        {
            throw new LogDamagedException(
                $"the log of group {log.Id} cannot read entry {Applied.Next}; restart the node, and its peers will send the entry again"
            );
        }
    }
}
