using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.Reads;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Control.Placement;
using Wetware.Host.Control.State;
using Wetware.Protocol;
using Wetware.Queue;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;
using Wetware.Testing.Simulations;
using Message = Wetware.Raft.Message;

namespace Wetware.Fuzz.Raft.Placed;

/// <summary>
/// One run of a node with replicas of placement groups: the real Raft loop, log and queue state, on a simulated disk and network.
/// </summary>
internal sealed class PlacedNode : ILogScheduler, IMessageTransport, IDisposable
{
    private const long TickMicros = 50_000;

    private readonly PlacedWorld _world;
    private readonly WriteAheadLog _log;
    private readonly LogWriter _writer;
    private readonly PeerQueues _links;
    private readonly GroupStates _host;
    private readonly Dictionary<GroupId, GroupState?> _machines = [];
    private readonly List<(Proposal Proposal, Action<Outcome> Then)> _proposals = [];

    public PlacedNode(PlacedWorld world, NodeId id, SimulatedDisk disk)
    {
        (_world, Id) = (world, id);
        _log = WriteAheadLog.Open(
            disk,
            new LogOptions
            {
                Identity = new(1, id, 1),
                SegmentBytes = 256 << 10,
                SectorBytes = 512,
            }
        );
        FolderLevel.Mark(_log, world.Level);
        (_writer, _links) = (new(_log, this, NullLogger.Instance), new(this));
        _host = new(
            PayloadOptions.InMemory with
            {
                ChunkBytes = 4096,
            },
            config => config with { Seed = Agenda.Random.Next() },
            () => new(SnapshotEntries: 200, ReadRetryMilliseconds: 500, Agenda.Random.Next())
        );
        _host.Watch((group, machine) => _machines[group.Id] = machine);
        Replicas = new(id, Groups, _log, _writer, _links, _host, NullLogger.Instance);
        Replicas.StartStored(disk.Name);
        Later(TickMicros, Tick);
    }

    public NodeId Id { get; }

    public bool IsUp { get; private set; } = true;

    public RaftGroups Groups { get; } = new();

    public Replicas Replicas { get; }

    private Agenda Agenda => _world.Agenda;

    /// <summary>Whether the log still has entries or a state of a group.</summary>
    public bool Stores(GroupId group) => !VacantStorage.IsVacant(_log.Group(group));

    public LogIndex DurableIndex(GroupId group) => _log.Group(group).DurableIndex;

    public uint? LastQueue(GroupId group) => _machines.GetValueOrDefault(group)?.Queues.Current.LastQueue.Value;

    public void Call(GroupId group, Action call) => Turn([new(RaftEventKind.Call, group) { Subject = call }]);

    /// <summary>Runs an action after a linearizable read, if that succeeds.</summary>
    public void Read(GroupId group, Action<GroupState> then) =>
        Turn([
            new(RaftEventKind.Read, group)
            {
                Subject = new LinearizableRead((Agenda.Now / 1000) + 1000) { OnLoop = () => then(_machines[group]!) },
            },
        ]);

    public void Propose(GroupId group, ReadOnlyMemory<byte> command, Action<Outcome> then)
    {
        var (header, payload) = (new EntryHeader(Id.Value, Agenda.Random.Next()), new byte[EntryHeader.Bytes + command.Length]);
        header.Write(payload);
        command.CopyTo(payload.AsMemory(EntryHeader.Bytes));
        _proposals.Add((new Proposal(payload, header, (Agenda.Now / 1000) + 1000), then));
        Turn([new(RaftEventKind.Proposal, group) { Subject = _proposals[^1].Proposal }]);
    }

    public void Flush(Action run) => Later(_world.Slowness, () =>
        {
            run();
            Turn([new(RaftEventKind.Flushed, default)]);
        });

    public void Store(GroupId group, Func<Action> run) => Later(4 * _world.Slowness, () => Call(group, run()));

    public SendOutcome Carry(MessageBatch batch)
    {
        RaftEvent[] messages = [.. batch.Messages];
        _world.Transmit(Id, batch.To, node => node.Turn([.. messages]));
        return SendOutcome.Gone;
    }

    public void CarrySnapshot(GroupId group, in Message message)
    {
        using var reader = _log.Snapshots.Open(group, message.Snapshot!);
        var (sent, bytes, hasArrived) = (message, new byte[reader.Reference.Bytes], false);
        reader.Read(0, bytes);
        _world.Transmit(Id, sent.To, node => hasArrived = node.TryReceive(group, sent, bytes));
        Later(4 * TickMicros, () => Turn([new(RaftEventKind.SnapshotSent, group) { Node = sent.To, HasFailed = !hasArrived }]));
    }

    /// <summary>Ends the run without any further write.</summary>
    public void Dispose()
    {
        IsUp = false;
        _host.Dispose();
    }

    private bool TryReceive(GroupId group, Message message, byte[] bytes)
    {
        if (Groups.Find(group) is not { } replica || message.Snapshot!.Metadata.Index <= replica.Status.Commit)
        {
            return false;
        }

        try
        {
            using var intake = new SnapshotReceiver(_log.Snapshots.Begin(group, message.Snapshot.Metadata), bytes.Length);
            _ = intake.Take(bytes.AsSpan((int)Math.Min(intake.From, bytes.Length)));
            if (intake.End(Crc32C.Append(0, bytes), out var stored) is null)
            {
                Turn([RaftEvent.Of(group, message with { Snapshot = stored })]);
            }

            return stored is not null;
        }
        catch (SnapshotBusyException)
        {
            return false;
        }
    }

    private void Later(long mean, Action action) => Agenda.After(mean, () =>
        {
            if (IsUp)
            {
                action();
            }
        });

    private void Tick()
    {
        Turn([], isTick: true);
        Later(TickMicros, Tick);
    }

    private void Turn(List<RaftEvent> events, bool isTick = false)
    {
        if (!IsUp)
        {
            return;
        }

        _ = Groups.Turn(_writer, _links, events, isTick, Agenda.Now / 1000);
        foreach (var group in Groups.All)
        {
            _world.Judge(group.Status);
        }

        _proposals.FindAll(static one => one.Proposal.IsDone).ForEach(static one => one.Then(one.Proposal.Outcome));
        _proposals.RemoveAll(static one => one.Proposal.IsDone);
    }
}
