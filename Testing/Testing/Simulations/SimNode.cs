using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Snapshots;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;
using Wetware.Protocol.Members;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Testing.Simulations;

/// <summary>
/// A host with one clock and one disk. It runs the log and the Raft groups of a node with the production code, one loop iteration at a time
/// in virtual time. A crash loses everything except the disk.
/// </summary>
internal sealed class SimNode : IPeerLinks, IMessageTransport
{
    public const int SectorBytes = 512;

    /// <summary>The log's costly invariants are checked once in this many batches, as soon as the log has nothing to flush.</summary>
    private const int BatchesBetweenChecks = 16;

    private readonly Simulation _world;
    private readonly SimMember[] _members;
    private readonly List<RaftEvent> _arrived = [];
    private readonly Queue<RaftEvent> _held = new();
    private RaftGroups _groups = new();
    private WriteAheadLog? _stored;
    private SimLog _log = null!;
    private SimLogWork _work = null!;
    private PeerQueues _queues = null!;
    private ulong _proposals;
    private ulong _checkedBatch;
    private int _missedTicks;
    private long _startedAt;
    private long _snapshotBytes;
    private bool _isTurnPlanned;

    public SimNode(Simulation world, int index, SimMember[] members, double clockRate, ulong diskSeed)
    {
        (_world, Index, _members, ClockRate) = (world, index, members, clockRate);
        Disk = new(diskSeed) { ReportsCapacity = true };
    }

    public int Index { get; }

    public NodeId Id => new((ulong)Index + 1);

    public SimulatedDisk Disk { get; }

    public LogOptions LogOptions =>
        new()
        {
            Identity = new(1, Id, 1),
            SegmentBytes = _world.Options.SegmentSectors * SectorBytes,
            SectorBytes = SectorBytes,
            CacheBytes = 4096,
            KeepsBallast = true,
        };

    /// <summary>The actual length of its ticks, relative to the correct one.</summary>
    public double ClockRate { get; }

    /// <summary>The clients that wait for an answer from this node.</summary>
    public List<SimClient> Waiting { get; } = [];

    public bool IsUp { get; private set; }

    /// <summary>Counts the restarts, so that events from before a crash are recognized and dropped.</summary>
    public int Life { get; private set; }

    /// <summary>The end of its pause.</summary>
    public long PausedUntil { get; private set; }

    /// <summary>The virtual time until which no disk sync of this node completes.</summary>
    public long StalledUntil { get; set; }

    /// <summary>Whether its disk has a fault that a restart cannot repair. Its data may be lost permanently.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>Whether its disk was replaced by an older copy since it last ran.</summary>
    public bool IsRolledBack { get; set; }

    /// <summary>Whether it is lost permanently.</summary>
    public bool IsLost { get; set; }

    /// <summary>The node that ran on this host before the host lost its disk.</summary>
    public SimNode? Former { get; set; }

    /// <summary>Its own description, for its request to become a member.</summary>
    public MemberInfo Member => new(Id, Peer, [], Votes: true);

    public SnapshotStore Snapshots => _log.Snapshots;

    /// <summary>The rate limit that all snapshot transfers from this node share.</summary>
    public SnapshotRate SnapshotRate { get; private set; } = null!;

    /// <summary>The number of snapshot transfers to this node that resumed an interrupted transfer.</summary>
    public long ResumedTransfers { get; set; }

    public long Milliseconds => _world.Agenda.Now / 1000;

    /// <summary>The server id of its process, which changes with each restart.</summary>
    public ulong Process => ((ulong)Index << 32) + (ulong)Life;

    public ulong NextProposal() => ++_proposals;

    public bool CanBeAsked(int group) => IsUp && _world.Agenda.Now >= PausedUntil && _members[group].IsUp;

    /// <summary>Opens the log and starts all groups of the node, as a real node does.</summary>
    /// <exception cref="LogException">The log cannot be opened, because of a temporary or permanent disk fault.</exception>
    /// <exception cref="StorageException">Too much of the log is lost.</exception>
    public void Start()
    {
        Life++;
        (_work, _groups, _queues, StalledUntil, _isTurnPlanned) = (new(_world, this), new(), new(this), 0, false);
        // Clear any pause from before the restart. The event that would end it is dropped, so it would block this node for ever.
        (PausedUntil, _missedTicks) = (0, 0);
        _held.Clear();
        (SnapshotRate, _startedAt, _snapshotBytes) = (new(_world.Options.SnapshotBytesPerSecond), _world.Agenda.Now, 0);
        var log = _stored = WriteAheadLog.Open(Disk, LogOptions);
        CheckLog(log);
        MarkLevel();
        _log = new(new(log, _work, NullLogger.Instance), _members);
        foreach (var member in _members)
        {
            _groups.Add(SimStart.Begin(_world, this, log, _log, member));
        }

        IsRolledBack = false;
        Array.ForEach(_members, member => member.IsUp = true);
        IsUp = true;
        ScheduleTick();
        Turn();
    }

    /// <summary>Upgrades the node's log to the format of the current cluster level (the version of the replicated behaviour).</summary>
    public void MarkLevel()
    {
        try
        {
            FolderLevel.Mark(_stored!, _world.Upgrade.Level);
        }
        catch (IOException)
        {
            // The disk has failed. The next start tries again.
        }
    }

    /// <summary>The process ends. With a power failure, all unsynced data is lost too.</summary>
    public void Crash(bool isPowerLost)
    {
        if (!IsUp)
        {
            return;
        }

        End();
        if (!isPowerLost)
        {
            Disk.Restart();
            return;
        }

        if (_work.Flushing is { } flush && _world.Agenda.Random.Chance(0.9))
        {
            // The power fails during a write.
            Disk.CrashAtStep = Disk.Steps + (long)_world.Agenda.Random.Below(4);
            try
            {
                flush();
            }
            catch (SimulatedCrashException)
            {
                return;
            }
        }

        Disk.Crash();
    }

    /// <summary>Pauses the node. Its clock continues, and arriving messages wait.</summary>
    public void Pause(long micros)
    {
        var life = Life;
        PausedUntil = Math.Max(PausedUntil, _world.Agenda.Now + micros);
        _world.Agenda.At(PausedUntil, () =>
        {
            if (life == Life && IsUp && _world.Agenda.Now >= PausedUntil)
            {
                Wake();
            }
        });
    }

    public void Wake()
    {
        PausedUntil = 0;
        // A pause counts as one tick, so that it does not start an election. With leases, deliver all missed ticks before any
        // message, so that an expired lease is not used.
        var ticks = _world.Options.ReadMode == ReadMode.LeaseBased ? _missedTicks : Math.Min(_missedTicks, 1);
        for (_missedTicks = 0; ticks > 0; ticks--)
        {
            Turn(isTick: true);
        }

        while (IsUp && _held.TryDequeue(out var happened))
        {
            Turn(happened);
        }
    }

    /// <summary>Passes one event to the node's Raft loop.</summary>
    public void Turn(in RaftEvent happened) => Turn(new ReadOnlySpan<RaftEvent>(in happened));

    /// <summary>Passes several events to the node's loop in one turn.</summary>
    public void Turn(ReadOnlySpan<RaftEvent> happened)
    {
        if (_world.Agenda.Now < PausedUntil)
        {
            foreach (ref readonly var one in happened)
            {
                _held.Enqueue(one);
            }

            return;
        }

        _arrived.AddRange(happened);
        if (_world.Options.LoopMicrosMax == 0 || _world.IsHealing)
        {
            Turn();
        }
        else if (!_isTurnPlanned)
        {
            PlanTurn();
        }
    }

    /// <summary>A piece of a snapshot was sent. Checks that all pieces together respect the rate.</summary>
    public void SnapshotBytesSent(int bytes)
    {
        _snapshotBytes += bytes;
        var seconds = (_world.Agenda.Now - _startedAt) / 1e6;
        if (_snapshotBytes > SnapshotRate.BurstBytes + (seconds * _world.Options.SnapshotBytesPerSecond))
        {
            throw new SimulationFailure(
                $"node {Id} has sent {_snapshotBytes} bytes of snapshots in {seconds:0.0} s, more than "
                    + $"{_world.Options.SnapshotBytesPerSecond} a second"
            );
        }
    }

    /// <summary>Runs an action for a group on the loop.</summary>
    public void Call(SimMember member, Action action) => Turn(new RaftEvent(RaftEventKind.Call, GroupOf(member)) { Subject = action });

    /// <summary>Gives an operator's order to a group of this node.</summary>
    public void Order(SimMember member, MemberOrder order, Action<Verdict> then) =>
        Call(member, () => then(_groups.Find(GroupOf(member))!.Order(order)));

    void IPeerLinks.Send(GroupId group, in Message message, EntryMemory? memory)
    {
        var member = _members[(int)group.Value - 1];
        member.Oracle.Sent(member, message);
        _queues.Send(group, message, memory);
    }

    SendOutcome IMessageTransport.Carry(MessageBatch batch) => _world.Network.Carry(this, batch);

    void IMessageTransport.CarrySnapshot(GroupId group, in Message message) => _world.Network.SendSnapshot(this, group, message);

    /// <summary>Passes an event to the node's loop, if the node is running.</summary>
    public void Hear(in RaftEvent happened)
    {
        if (IsUp)
        {
            Turn(happened);
        }
    }

    // The peer id. It belongs to the host, so a node with a replaced disk keeps the id of its predecessor.
    private PeerId Peer => Former?.Peer ?? PeerId.FromPublicKey(BitConverter.GetBytes(Id.Value));

    private static GroupId GroupOf(SimMember member) => new((ulong)member.Group + 1);

    private void PlanTurn()
    {
        var life = Life;
        _isTurnPlanned = true;
        _world.Agenda.After(Math.Max(1, _world.Options.LoopMicrosMax / 2), () =>
        {
            if (life == Life)
            {
                _isTurnPlanned = false;
                if (IsUp && _world.Agenda.Now >= PausedUntil)
                {
                    Turn();
                }
            }
        });
    }

    private void Turn(bool isTick = false)
    {
        if (!IsUp)
        {
            _arrived.Clear();
            return;
        }

        try
        {
            _world.Recovery?.Check(this);
            var isCutShort = _groups.Turn(_log, _queues, _arrived, isTick, Milliseconds);
            if (isCutShort && !_isTurnPlanned)
            {
                PlanTurn();
            }

            if (_stored!.DurableBatch >= _checkedBatch + BatchesBetweenChecks && LogInvariants.IsFlushed(_stored))
            {
                CheckLog(_stored);
            }

            foreach (var member in _members)
            {
                if (member.Observe(_world.Members(member.Group)))
                {
                    _world.Faults.Target(this);
                }

                _world.Faults.Operator.Watch(this, member);
                _world.Agenda.Mix(member.Raft.HardState.Commit.Value + (member.Raft.HardState.Term.Value << 32));
            }
        }
        catch (Exception failure) when (failure is LogException or IOException)
        {
            // As in production, the node stops and is started again.
            _arrived.Clear();
            _world.Faults.Died(this, failure);
            return;
        }

        for (var i = Waiting.Count - 1; i >= 0; i--)
        {
            if (i < Waiting.Count)
            {
                Waiting[i].Poll();
            }
        }
    }

    private void CheckLog(WriteAheadLog log)
    {
        LogInvariants.Check(log);
        _checkedBatch = log.DurableBatch;
    }

    private void End()
    {
        IsUp = false;
        (PausedUntil, _missedTicks) = (0, 0);
        _arrived.Clear();
        foreach (var member in _members)
        {
            member.IsUp = false;
        }

        SimClient[] waiting = [.. Waiting];
        Waiting.Clear();
        Array.ForEach(waiting, client => client.Lose());
    }

    private void ScheduleTick()
    {
        var life = Life;
        _world.Agenda.At(_world.Agenda.Now + (long)(SimulationOptions.TickMicros * ClockRate), () =>
        {
            if (life != Life || !IsUp)
            {
                return;
            }

            if (_world.Agenda.Now >= PausedUntil)
            {
                Turn(isTick: true);
            }
            else
            {
                _missedTicks++;
            }

            if (life == Life && IsUp)
            {
                ScheduleTick();
            }
        });
    }
}
