using System.Buffers;
using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Raft.Driver.Wire;
using Wetware.Raft.Log;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>
/// One member of a group, without threads, clocks or sockets. Its host passes it frames, requests and ticks, and then calls
/// <see cref="Pump"/>, again while it <see cref="HasWork"/>. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// Each <see cref="Pump"/> syncs the log at most once, on the caller's thread. What arrives during one sync shares the next. A leader whose
/// disk hangs therefore sends no heartbeats, and is replaced.
/// <para>
/// After a <see cref="LogDamagedException"/>, the host disposes the replica and opens a new one, which fetches the damaged entries. Any
/// other exception is final, except where a method says otherwise.
/// </para>
/// </remarks>
internal sealed class Replica : IDisposable
{
    private const string Removed = "this member has been removed from its group";

    private readonly IStateMachine _machine;
    private readonly IReplicaHost _host;
    private readonly ReplicaFolder _folder;
    private readonly RawNode _node;
    private readonly Ready _ready = new();
    private readonly ArrayBufferWriter<byte> _reply = new();
    private readonly EntryMemory _memory;
    private readonly MessageCodec _codec;
    private readonly Peers _peers;
    private readonly Founding _founding;
    private readonly ProposalIntake _intake;
    private readonly Proposer _proposer;
    private readonly Reads _reads;
    private readonly MemberChanges _changes;
    private readonly MemberPlanner _planner;
    private readonly MachineSnapshots _snapshots;
    private readonly SaveTurns _turns;
    private readonly SnapshotUploads _uploads;
    private readonly SnapshotDownload _download;
    private Prng _random;
    private LogIndex _applied;
    private Term _appliedTerm;
    private LogIndex _configuredAt;
    private bool _campaignsAtOnce;
    private bool _hasMissedRemoval;

    // The tick of the host's timer at which the peers have last heard from this member.
    private long _signaledAt;

    // Set once the group has given way to another one. The member then only tells its peers, for an election timeout, and stops.
    private StorageException? _defeat;
    private int _defeatTicks;

    private Replica(
        IStateMachine machine,
        ReplicaFolder folder,
        IFileSystem files,
        ReplicaSettings settings,
        IReplicaHost host,
        Prng random
    )
    {
        _machine = machine;
        _folder = folder;
        _host = host;
        _random = random;
        var marks = folder.Stamp.Of(folder.Log.Id);
        _node = new(
            new()
            {
                Id = folder.Id,
                Storage = folder.Log,
                Seed = _random.Next(),
                ElectionTicks = DriverLimits.ElectionTicks,
                MessageBytesMax = (ulong)settings.BatchBytes,
                InflightBytesMax = DriverLimits.WindowBytesMax,
                AsyncStorageWrites = true,
                QuietCommits = true,
                ReadsConfirmLeader = true,
                ForwardProposals = false,
                AsksAfterRestart = true,
                SkipsTerms = true,
                Marks = marks,
                WaitsAlone = marks.Current.IsSuspect,
            }
        );
        _memory = new(settings.PoisonsBuffers);
        _codec = new(_memory);
        _peers = new(folder.Id, settings, host);
        _founding = new(folder.Id, settings, _peers);
        _intake = new(_node, _memory, Math.Min(settings.BatchBytes, DriverLimits.PackedBytesMax));
        _proposer = new(_random.Next(), _node, _peers, _intake, settings.BatchBytes);
        _reads = new(_node, _random.Next());
        _changes = new(_node, _peers);
        _planner = new(_node, _peers);
        _snapshots = new(machine, folder, files, settings, host);
        _turns = new(folder.Id, _peers);
        _uploads = new(_node, folder, _snapshots, _peers, host, settings.BatchBytes);
        _download = new(_node, folder, _peers, host);
        if (folder.Log.LatestSnapshot is { } snapshot)
        {
            Load(snapshot);
            _snapshots.Finish();
            _peers.Own = _peers.Own with { Applied = _applied };
            _campaignsAtOnce = _node.ConfState.Voters.Length == 1;
        }

        _peers.GreetAll();
    }

    /// <summary>The address of the leader; null if none is known.</summary>
    public string? Leader => _defeat is null ? _peers.AddressOf(_node.SoftState.Leader) : null;

    /// <summary>The addresses of the voters, as far as this member has applied the log.</summary>
    public ImmutableArray<string> Voters { get; private set; } = [];

    /// <summary>What the status of this member is read from.</summary>
    public (RawNode Node, Roster Roster, LogIndex Applied) State => (_node, _peers.Roster, _peers.Own.Applied);

    public bool IsLeader => _defeat is null && _node.SoftState.Role == Role.Leader;

    /// <summary>Whether no command or read of this member is in progress.</summary>
    public bool IsIdle => _proposer.IsIdle && _reads.IsIdle;

    public bool HasWork =>
        _defeat is null && (_node.HasReady || _proposer.HasWork || _reads.HasWork || (_download.IsComplete && !_snapshots.IsBusy));

    /// <summary>Why requests wait, as far as this member knows; null if nothing is in their way.</summary>
    public string? Obstacle
    {
        get
        {
            if (_peers.Roster.Group == 0)
            {
                return $"this member has no group yet: {_founding.Obstacle()}";
            }

            if (IsRemoved)
            {
                return Removed;
            }

            if (_node.SoftState.Leader == NodeId.None)
            {
                return DescribeElection();
            }

            return _snapshots.IsBusy ? "the state machine is in Save or Load" : _changes.Obstacle;
        }
    }

    /// <summary>A member that was down at its removal never gets that entry. It learns from the greeting of a peer that is further on.</summary>
    private bool IsRemoved => _peers.Roster.Group != 0 && (!_node.ConfState.Contains(_node.Id) || _peers.UnseatedAt > _applied);

    /// <summary>Opens the folder, and loads the machine from its snapshot.</summary>
    /// <param name="machine">The user's state.</param>
    /// <param name="files">The folder.</param>
    /// <param name="settings">The settings.</param>
    /// <param name="host">The way out.</param>
    /// <param name="seed">A new random number for each life.</param>
    public static Replica Open(IStateMachine machine, IFileSystem files, ReplicaSettings settings, IReplicaHost host, ulong seed)
    {
        var random = new Prng(seed);
        var folder = ReplicaFolder.Open(files, settings, random.Next(), host);
        try
        {
            folder.RequireCurrent();
            return new(machine, folder, files, settings, host, random);
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    public void Submit(IRequest request)
    {
        if (_defeat is not null)
        {
            request.Fail(FailureReason.Unavailable, $"the request was dropped: {_defeat.Message}");
        }
        else if (IsRemoved)
        {
            request.Fail(FailureReason.Unavailable, $"the request was dropped: {Removed}");
        }
        else if (request.Kind == RequestKind.Read)
        {
            _reads.Add(request);
        }
        else
        {
            _proposer.Add(request);
        }
    }

    /// <summary>Handles a frame, with its prefix.</summary>
    /// <exception cref="InvalidDataException">The frame is malformed. The replica goes on.</exception>
    public void Receive(ReadOnlySpan<byte> bytes)
    {
        var frame = Frame.Open(bytes, out var fields);
        if (_defeat is not null)
        {
            return;
        }

        if (frame.Kind != FrameKind.Hello && (frame.To != _node.Id || !_peers.Accepts(frame)))
        {
            // It is for the process that had this address before.
            return;
        }

        switch (frame.Kind)
        {
            case FrameKind.Hello:
                _peers.Hear(frame, ref fields);
                break;
            case FrameKind.Defeat:
                _peers.HearDefeat(frame.From, ref fields);
                break;
            case FrameKind.Proposals:
                _intake.Accept(frame.From, ref fields);
                break;
            case FrameKind.Fetch:
                _uploads.Serve(frame.From, ref fields);
                break;
            case FrameKind.Chunk:
                _download.Receive(ref fields);
                break;
            default:
                Receive(_codec.Read(ref fields, frame.To));
                break;
        }

        if (_peers.Defeat is { } reason)
        {
            _defeat = _folder.Supersede(reason);
            FailRequests(_defeat.Message);
            _peers.AnnounceDefeat();
        }
    }

    public void Tick()
    {
        if (_defeat is not null)
        {
            if (++_defeatTicks == DriverLimits.ElectionTicks)
            {
                throw _defeat;
            }

            _peers.AnnounceDefeat();
            return;
        }

        _signaledAt = _host.TimerTicks;
        _node.Tick();
        _node.ForgetSilentLeader();
        _peers.Tick();
        _founding.Tick();
        LeadAloneIfUnclaimed();
        _proposer.Tick();
        _reads.Tick();
        _changes.Answer();
        ReportMissedRemoval();
        _planner.Tick();
        _snapshots.Tick();
        _uploads.Tick();
        _download.Tick();
        _folder.Tick();
    }

    /// <summary>Does one round of work: sends, applies, and writes to the log.</summary>
    public void Pump()
    {
        if (_defeat is not null)
        {
            _host.Flush();
            return;
        }

        RequireReadable();
        _snapshots.Poll();
        _download.DropIfOutdated();
        if (!_snapshots.IsBusy)
        {
            // A snapshot counts as applied only now that the machine has loaded it.
            _peers.Own = _peers.Own with { Applied = _applied };
            TakeSnapshot();
        }

        _proposer.Send();
        _reads.Ask();
        _node.HoldsApply = _snapshots.IsBusy;
        if (_node.HasReady)
        {
            HandleReady();
        }

        if (!_snapshots.IsBusy)
        {
            RunReads();
            SaveIfDue();
        }

        _node.HoldsApply = _snapshots.IsBusy;
        _host.Flush();
        RequireReadable();
    }

    /// <summary>Opens a snapshot with all applied entries, now or after it is saved. The receiver gets the reader, or else the reason.</summary>
    public void OpenSnapshot(Action<SnapshotReader?, string?> receive) => _snapshots.Want(_applied, receive);

    /// <inheritdoc cref="MemberPlanner.TryHandOver"/>
    public bool TryHandOver() => _planner.TryHandOver();

    /// <summary>Prepares the folder for a stop, so that the next start notices any loss of acknowledged entries.</summary>
    public void Sync()
    {
        _folder.MarkEnd();
        _folder.Commit();
        _folder.SaveStamp();
    }

    /// <summary>Ends all requests, as dropped or unknown.</summary>
    public void FailRequests(string reason)
    {
        _proposer.Stop(reason);
        _reads.Stop(reason);
        _changes.Stop(reason);
    }

    public void Dispose()
    {
        try
        {
            _snapshots.Dispose();
            _uploads.Dispose();
            _download.Dispose();
        }
        finally
        {
            _folder.Dispose();
        }
    }

    /// <summary>
    /// Lets the only voter lead from a copy of its folder, once it has listened for other members. The copy may be from before they were
    /// added, and they greet it if they run.
    /// </summary>
    private void LeadAloneIfUnclaimed()
    {
        if (!_node.Core.MayLeadAlone && _peers.Ticks >= DriverLimits.SilenceTicks && _peers.FindLaterMember() is null)
        {
            _node.LeadAlone();
        }
    }

    private void ReportMissedRemoval()
    {
        var hasMissed = _peers.UnseatedAt > _applied && _node.SoftState.Leader == NodeId.None;
        if (hasMissed && !_hasMissedRemoval)
        {
            _host.Warn(new(FailureReason.Unavailable, $"{Removed}; stop it, or call AddMemberAsync on another member"));
        }

        _hasMissedRemoval = hasMissed;
    }

    private string DescribeElection()
    {
        var voters = _node.ConfState.Voters;
        List<string> parts = ["this member knows no leader", $"{voters.Count(_peers.IsUp)} of {voters.Length} voters are up"];
        foreach (var (id, address) in _peers.Roster.Seats)
        {
            if (_peers.At(address) is { } peer && peer.Id != id)
            {
                parts.Add($"{address} has a new folder, and votes only once a leader has added it");
            }
        }

        if (2 * voters.Count(_peers.IsUp) > voters.Length && _node.Awaited is [])
        {
            parts.Add("if this lasts, a call on each of them says whether it withholds its vote");
        }

        if (_node.Awaited is [_, ..] awaited)
        {
            parts.Add(
                $"this member's folder is a copy, which may lack acknowledged commands, so it waits for {string.Join(", ", awaited.Select(_peers.AddressOf))}. "
                    + "If that is gone for good, RaftMember.RecoverAsync gives up the commands that only it has"
            );
        }

        if (!_node.Core.MayLeadAlone && _peers.FindLaterMember() is { } later)
        {
            parts.Add($"this member's folder is a copy from before {later} was added, so it waits for a leader");
        }

        if (_node.IsRepairing)
        {
            parts.Add("this member's log lacks entries that only a leader can send");
        }

        return string.Join("; ", parts);
    }

    /// <summary>The core assumes that its entries stay readable. So after any step that may have read one, it goes on only if they are.</summary>
    private void RequireReadable()
    {
        if (_folder.Disk.IsDamaged)
        {
            throw new LogDamagedException($"the log cannot read its entry {_folder.Log.LastIndex.Next}");
        }
    }

    private void Receive(in Message message)
    {
        if (message.Type == MessageType.MsgSnap && _download.TryBegin(message))
        {
            return;
        }

        // A member that has no term yet answers with term zero. The core ignores that as malformed, but it is no fault of the peer.
        var isValid = Step(message) is StepResult.Ok or StepResult.PeerNotFound;
        FieldReader.Require(isValid || message.Term == Term.Zero, "a message that breaks Raft's rules");
    }

    private StepResult Step(in Message message)
    {
        var result = _node.Step(message);
        RequireReadable();
        if (result == StepResult.Forked)
        {
            throw LostFolderException.Refuse(
                "the leader's log contradicts entries that this member has committed, because another member has voted with an old or "
                    + $"truncated folder. This folder may have the only copy of those entries, so keep it; {LostFolderException.Advice}"
            );
        }

        return result;
    }

    /// <summary>Gives the core a snapshot that replaces the machine's state: a leader's, or the first one of a new group.</summary>
    private void TakeSnapshot()
    {
        if (_download.TryTake(out var offer))
        {
            _ = Step(offer);
        }
        else if (_peers.Roster.Group == 0 && _node.SoftState.Leader == NodeId.None && _founding.Obstacle() is null)
        {
            var roster = _founding.Found(HistoryId.New(_host.Now, _random.Next()));
            var voters = ConfState.OfVoters([.. roster.Seats.Select(static seat => seat.Id)]);
            _download.Dispose();
            Invariant.Check(_node.TryFound(_snapshots.SaveFirst(new(new(1), new(1), voters), roster)));
            _campaignsAtOnce = true;
        }
        else if (_campaignsAtOnce)
        {
            _campaignsAtOnce = false;
            _node.Campaign();
        }
    }

    private void HandleReady()
    {
        _node.Ready(_ready);
        foreach (ref readonly var message in _ready.Messages)
        {
            Send(message);
        }

        // All messages are encoded, and the core keeps no applied entry. So only the log's cache can still refer to their payloads.
        _memory.FreeBelow(new(Math.Min(_applied.Value, _folder.Log.FirstCached.Value)));
        _reads.Confirm(_ready.ReadStates);
        if (_ready.NeedsApply)
        {
            foreach (ref readonly var entry in _ready.CommittedEntries.Span)
            {
                Apply(entry);
                SignalLifeIfLate();
            }

            _ = _node.StepLocal(_ready.AfterApply);
            RunReads();
        }

        RequireReadable();
        if (_ready.NeedsAppend)
        {
            Persist();
        }

        _ready.ReleaseEntries();
    }

    private void RunReads()
    {
        while (_reads.TryRunNext(_applied))
        {
            SignalLifeIfLate();
        }
    }

    /// <summary>
    /// Keeps the leadership in place during a long batch of commands or reads, in which the core gets no ticks. The messages commit nothing and
    /// confirm no read. One call of <c>Apply</c> that hangs still causes an election.
    /// </summary>
    private void SignalLifeIfLate()
    {
        if (_host.TimerTicks - _signaledAt < DriverLimits.LateTicks)
        {
            return;
        }

        _signaledAt = _host.TimerTicks;
        var type = IsLeader ? MessageType.MsgHeartbeat : MessageType.MsgHeartbeatResp;
        foreach (var (id, _) in _peers.Roster.Seats)
        {
            if (id != _node.Id && (IsLeader || id == _node.SoftState.Leader))
            {
                Send(
                    new()
                    {
                        Type = type,
                        From = _node.Id,
                        To = id,
                        Term = _node.HardState.Term,
                    }
                );
            }
        }

        _host.Flush();
    }

    private void Persist()
    {
        ReadyWriter.Write(_folder.Log, _ready);
        if (_ready.MustSync || _ready.Snapshot is not null)
        {
            // The followers write while this member does.
            _host.Flush();
            _folder.CommitPromises();
        }

        if (_ready.Snapshot is { } snapshot)
        {
            _proposer.Skip(snapshot.Metadata.Term);
            _folder.Disk.Snapshots.Prune(_folder.Log);
            _folder.GrownBytes = 0;
            Load(snapshot);
        }

        // Votes and acknowledgements are promises, so they leave only after the sync.
        foreach (ref readonly var message in _ready.AfterAppend)
        {
            if (message.To == _node.Id)
            {
                _ = _node.StepLocal(message);
            }
            else
            {
                Send(message);
            }
        }
    }

    private void Send(in Message message)
    {
        if (message.Type != MessageType.MsgSnap || _uploads.TryOffer(message))
        {
            MessageCodec.Write(_peers.Begin(FrameKind.Message, message.To), message);
            _peers.Send(message.To);
        }
    }

    private void Apply(in Entry entry)
    {
        Invariant.Check(entry.Index == _applied.Next);
        _proposer.Reach(entry.Term);
        if (entry.IsConfChange)
        {
            _changes.Apply(entry);
            NoteVoters();
            _configuredAt = entry.Index;
        }
        else if (!entry.Data.IsEmpty)
        {
            ApplyRequest(entry);
        }

        _applied = entry.Index;
        _appliedTerm = entry.Term;
        _peers.Own = _peers.Own with { Applied = _applied };
    }

    private void ApplyRequest(in Entry entry)
    {
        var header = EntryHeader.Read(entry.Data.Span);
        var payload = entry.Data.Span[EntryHeader.Bytes..];
        if (header.Kind is not (RequestKind.Command or RequestKind.Commands))
        {
            _changes.Apply(header.Kind, payload, _proposer.Take(header));
            return;
        }

        foreach (var command in new EntryCommands(header.Kind, payload))
        {
            try
            {
                // A machine that skips bytes of its reply must not find those of the last one there.
                _reply.Clear();
                _machine.Apply(command, _reply);
            }
            catch (Exception failure)
            {
                throw new WetwareException($"the state machine's Apply has failed at entry {entry.Index}: {failure.Message}", failure);
            }

            _proposer.Take(header)?.Succeed(_reply.WrittenSpan);
            header = header with { Sequence = header.Sequence + 1 };
            SignalLifeIfLate();
        }
    }

    private void Load(Snapshot snapshot)
    {
        _peers.Roster = _snapshots.BeginLoad(snapshot);
        (_applied, _appliedTerm, _) = snapshot.Metadata;
        NoteVoters();
    }

    private void NoteVoters() =>
        Voters = [.. _node.ConfState.Voters.Select(_peers.Roster.AddressOf).OfType<string>().Order(StringComparer.Ordinal)];

    private void SaveIfDue()
    {
        // A member rejects a snapshot from before it was added.
        _snapshots.IsOutdated |= _node.NeedsNewerSnapshot && _configuredAt > _folder.Log.LatestSnapshot!.Metadata.Index;
        var saved = _folder.Log.LatestSnapshot?.Metadata.Index ?? LogIndex.Zero;
        var isDue = _snapshots.IsDue(_applied);
        _turns.Enter(isDue ? SaveStage.Waiting : SaveStage.None, saved);
        if (isDue && (_turns.IsOwnTurn() || _snapshots.IsOverdue))
        {
            _turns.Enter(SaveStage.Running, saved);
            _download.DropIfOutdated();
            _snapshots.BeginSave(new(_applied, _appliedTerm, _node.ConfState), _peers.Roster);
        }
    }
}
