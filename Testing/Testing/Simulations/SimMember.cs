using System.Buffers;
using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Services.Queues.Local;
using Wetware.Raft;
using Wetware.Raft.Consensus;
using Wetware.Raft.Log;

namespace Wetware.Testing.Simulations;

/// <summary>
/// One node's membership in one Raft group, across all restarts. It holds the Raft core and the log (after a crash, the last ones), and a
/// state machine that reports its input to the oracle, which checks Raft's guarantees.
/// </summary>
internal sealed class SimMember(int group, NodeId id, GroupOracle oracle, IWorkload workload, SimulationOptions options) : IReplicatedState
{
    private readonly ArrayBufferWriter<byte> _answer = new();
    private IReplicatedState _machine = workload.NewMachine();
    private LogIndex _seenApplied;
    private MemberState _seen;
    private Term _termLed;
    private bool _isAsleep;

    public int Group { get; } = group;

    public NodeId Id { get; } = id;

    public GroupOracle Oracle { get; } = oracle;

    public bool IsUp { get; set; }

    public RawNode Raft { get; private set; } = null!;

    public GroupLog Stored { get; private set; } = null!;

    public LogIndex Applied => Raft.Applied;

    /// <summary>Whether the node is a witness (a voter that stores no payloads) whenever it is a member.</summary>
    public bool IsWitness { get; } = id == options.Witness;

    /// <summary>
    /// The highest index that the member's log had lost, as found at its last start; zero if none. It stays set after the entries are
    /// restored.
    /// </summary>
    public LogIndex LostUpTo { get; private set; }

    /// <summary>An upper bound on how up to date the member's log was at its start, including the entries that it cannot read.</summary>
    public (Term Term, LogIndex Index) EndMax { get; private set; }

    /// <summary>
    /// The promises (votes and acknowledged entries) that the member lost when its disk was rolled back to an older copy; null if there are
    /// none, or once a leader has reported the loss to it.
    /// </summary>
    public Promises? Forgotten { get; set; }

    /// <summary>
    /// Until this time, the network delivers all election messages of this member even if it has <c>Forgotten</c> promises: the
    /// other members are up, so it can learn from them what it lost.
    /// </summary>
    public long AsksUntil { get; set; }

    /// <summary>
    /// The lost promises that a leader has reported to the member, until it has the entries back. Once the member has stored that
    /// report, it must remember it across restarts.
    /// </summary>
    public Promises? Told { get; set; }

    /// <summary>The member's current promises: its durable log and its term.</summary>
    public Promises Promised => new(Stored.DurableIndex, StoredTermAt(Stored.DurableIndex), Raft.HardState.Term);

    /// <summary>How often the member became quiescent, as the members of an idle group do.</summary>
    public long Sleeps { get; private set; }

    /// <summary>The last vote that the node sent.</summary>
    public (Term Term, NodeId Candidate) LastVote { get; set; }

    /// <summary>
    /// The latest term in which the member has acknowledged entries since its start, and the highest index that it acknowledged in that
    /// term.
    /// </summary>
    public (Term Term, LogIndex Index) Acknowledged { get; set; }

    /// <summary>
    /// The cluster level (the version of the replicated behaviour) of its state; null if its state machine is not that of the queues.
    /// </summary>
    public int? QueueLevel => (_machine as ReplicatedQueues)?.Level;

    ulong IReplicatedState.Digest => _machine.Digest;

    long IReplicatedState.Bytes => _machine.Bytes;

    long IReplicatedState.BytesHeld => _machine.BytesHeld;

    /// <summary>
    /// Attaches the Raft node and the log of a newly started process, and resets what was observed of the previous process.
    /// </summary>
    public void Start(RawNode raft, GroupLog stored, LogIndex lostUpTo)
    {
        (Raft, Stored, LostUpTo) = (raft, stored, lostUpTo);
        EndMax = (stored.HardState.Term, stored.StoredLast);
        (_seenApplied, _seen, _termLed, Acknowledged) = (raft.Applied, MemberState.Of(raft), default, default);
        if (Told is { } told && (raft.RepairsUpTo == LogIndex.Zero || HoldsDurably(told.Last, told.LastTerm)))
        {
            (Forgotten, Told) = (HoldsDurably(told.Last, told.LastTerm) ? null : told, null);
        }
    }

    /// <summary>Drops the state machine, as a restart does.</summary>
    public void Forget() => _machine = workload.NewMachine();

    /// <summary>Resets the state machine to that of a newly founded cluster.</summary>
    public void Found()
    {
        Forget();
        if (_machine is ReplicatedQueues queues)
        {
            queues.Apply(new(1), time: 0, SimUpgrade.CommandFor(options.Level), _answer);
            workload.Raised(options.Level, new(1), time: 0);
        }
    }

    /// <summary>Whether the entry would survive a crash now, or is reported as lost.</summary>
    public bool HoldsDurably(LogIndex index, Term term) =>
        Stored is not null
        && (
            index < Stored.FirstIndex
            || index <= LostUpTo
            || (
                index <= Stored.DurableIndex
                && (IsReportedUnknown(index) || (Stored.Term(index, out var here) == LogRead.Ok && here == term))
            )
        );

    /// <summary>
    /// Whether the log reports an entry as unreadable, as it does before a node stops because of a failed read. Until its peers
    /// have sent the entries again, the member does not vote or acknowledge.
    /// </summary>
    public bool IsReportedUnknown(LogIndex index) => Stored.HasUnknown && index > Stored.LastIndex;

    /// <summary>The term of a stored entry; zero if the entry is missing or cannot be read.</summary>
    public Term StoredTermAt(LogIndex index) => Stored.Term(index, out var term) == LogRead.Ok ? term : default;

    /// <summary>The term of an entry in the log, durable or not; zero if it is missing.</summary>
    public Term TermAt(LogIndex index) => Raft.Core.Log.TryTerm(index, out var term) ? term : default;

    public byte[] Query(ReadOnlySpan<byte> query)
    {
        _answer.ResetWrittenCount();
        _machine.Query(query, _answer);
        return _answer.WrittenSpan.ToArray();
    }

    /// <summary>
    /// Reports the changes of the last iteration of the Raft loop to the oracle. Returns whether that was a step of an election or a change
    /// of members.
    /// </summary>
    public bool Observe(SimMember[] all)
    {
        var now = MemberState.Of(Raft);
        if (now.Term < _seen.Term || now.Commit < _seen.Commit)
        {
            throw Oracle.Failure($"node {Id} goes back from term {_seen.Term} and commit {_seen.Commit} to {Raft.HardState}");
        }

        var before = _seenApplied;
        for (var index = _seenApplied.Next; index <= Applied; index = index.Next)
        {
            if (TermAt(index) is var term && term != Term.Zero)
            {
                Oracle.Applied(Id, Raft.HardState.Term, index, term);
            }
        }

        if (Applied > _seenApplied)
        {
            _seenApplied = Applied;
            if (!IsWitness)
            {
                Oracle.Reached(Id, Applied, _machine.Digest);
            }
        }

        // While a received snapshot is being stored, its configuration is already in force, but its state is not loaded yet. Skip the check
        // then.
        if ((Applied > before || _seen.Config != Raft.ConfState) && Raft.Core.Log.Unstable.Snapshot is null)
        {
            Oracle.Configured(Id, Applied, Raft.ConfState);
        }

        if (Raft.SoftState.Role == Role.Leader)
        {
            if (Raft.HardState.Term != _termLed)
            {
                _termLed = Raft.HardState.Term;
                Oracle.Led(this);
            }

            if (options.HasOperator && _seen.Config != Raft.ConfState)
            {
                Oracle.Promoted(_seen.Config, Raft.ConfState, all);
            }

            if (Raft.HardState.Commit > _seen.Commit)
            {
                Oracle.Committed(this, ConfigurationsSince(before), all);
            }
        }

        Sleeps += Raft.IsQuiescent && !_isAsleep ? 1 : 0;
        _isAsleep = Raft.IsQuiescent;
        foreach (var rule in Oracle.Rules)
        {
            rule.Turned(this, _seen, now);
        }

        var isStep = (now.Role, now.Vote, now.Config, now.PendingChange) != (_seen.Role, _seen.Vote, _seen.Config, _seen.PendingChange);
        _seen = now;
        return isStep;
    }

    /// <summary>
    /// All configurations that were in force during the last iteration of the Raft loop, which began with the given applied index.
    /// </summary>
    public List<ConfState> ConfigurationsSince(LogIndex applied)
    {
        var configurations = new List<ConfState> { _seen.Config, Raft.ConfState };
        var (entries, config) = (new EntryBuffer(), _seen.Config);
        if (_seen.Config == Raft.ConfState || !Raft.Core.Log.TryRead(applied.Next, Applied.Next, ulong.MaxValue, entries))
        {
            return configurations;
        }

        foreach (ref readonly var entry in entries.Span)
        {
            if (
                entry.Type != EntryType.Normal
                && ConfChangeV2.TryDecode(entry, out var change)
                && Configuration.Draft(config, change, out var draft) is null
            )
            {
                config = draft.ToConfState();
                configurations.Add(config);
            }
        }

        return configurations;
    }

    ulong IReplicatedState.Clock => _machine.Clock;

    void IReplicatedState.Apply(LogIndex index, ulong time, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) =>
        ((IReplicatedState)this).Apply(new(index, time, command.ToArray()), reply);

    void IReplicatedState.Apply(in Queue.CommittedCommand committed, IBufferWriter<byte> reply)
    {
        var index = committed.Index;
        var command = committed.Bytes.Span;
        var number = BinaryPrimitives.ReadUInt64LittleEndian(command);
        _answer.ResetWrittenCount();
        if (number != 0)
        {
            _machine.Apply(OwnPart(committed), _answer);
        }

        if (
            Oracle.Executed(Id, index, GroupOracle.Content(command), GroupOracle.Content(_answer.WrittenSpan))
            && number is not (0 or SimUpgrade.Number)
        )
        {
            workload.Applied(number, index, _answer.WrittenSpan);
        }

        if (number == SimUpgrade.Number)
        {
            workload.Raised(_machine.Level, index, committed.Time);
        }

        reply.Write(_answer.WrittenSpan);
    }

    /// <summary>The command without the operation number that the simulator has put before it.</summary>
    private static Queue.CommittedCommand OwnPart(in Queue.CommittedCommand command) =>
        new(command.Index, command.Time, command.Bytes[sizeof(ulong)..]) { Position = command.Position.Plus(sizeof(ulong)) };

    Queue.Storage.ColdRead[] IReplicatedState.Prefetch(in Queue.CommittedCommand command) => _machine.Prefetch(OwnPart(command));

    void IReplicatedState.Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => _machine.Query(query, answer);

    IStateCapture IReplicatedState.Capture()
    {
        CheckQueues();
        var padding = new byte[sizeof(int) + options.SnapshotPadding];
        BinaryPrimitives.WriteInt32LittleEndian(padding, options.SnapshotPadding);
        padding.AsSpan(sizeof(int)).Fill((byte)Id.Value);
        return new PaddedCapture(padding, _machine.Capture());
    }

    Action IReplicatedState.Load(IStoredBytes snapshot)
    {
        var padding = new byte[options.SnapshotPadding];
        snapshot.Read(sizeof(int), padding);
        if (padding.AsSpan().ContainsAnyExcept(padding.AsSpan().IsEmpty ? default : padding[0]))
        {
            throw new SimulationFailure($"group {Group + 1}: node {Id} restores a snapshot that was pieced together from two");
        }

        var place = _machine.Load(new StoredTail(snapshot, sizeof(int) + options.SnapshotPadding));
        return () =>
        {
            place();
            CheckQueues();
            _seenApplied = Raft is null ? LogIndex.Zero : _seenApplied;
        };
    }

    private void CheckQueues() => (_machine as ReplicatedQueues)?.Current.CheckInvariants();

    private sealed class PaddedCapture(byte[] padding, IStateCapture inner) : IStateCapture
    {
        public void WriteTo(IBufferWriter<byte> output)
        {
            output.Write(padding);
            inner.WriteTo(output);
        }

        public void Dispose() => inner.Dispose();
    }
}
