using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Links;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Control.Founding;
using Wetware.Host.Control.Members;
using Wetware.Host.Control.Placement;
using Wetware.Host.Control.Repair;
using Wetware.Host.Control.State;
using Wetware.Host.Health;
using Wetware.Host.Platform;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol.Members;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Startup.Layers;

/// <summary>The node's Raft groups with their log, their Raft loop and their replicated states.</summary>
internal sealed class ConsensusLayer : IFoundingMember, IRaftOutputs, IDisposable
{
    private readonly NodeEnvironment _env;
    private readonly MembershipLayer _membership;
    private readonly MemberDirectory _members = new();
    private readonly LogThread _thread;
    private readonly LogWriter _writer;
    private readonly PeerQueues _peerQueues;
    private readonly StampKeeper _stamp;

    private ConsensusLayer(
        NodeEnvironment env,
        AccessLayer access,
        MembershipLayer membership,
        WriteAheadLog log,
        StateRepair repair,
        Task<IConnectionServices> services
    )
    {
        var options = env.Options;
        _env = env;
        _membership = membership;
        StoredLog = log;
        Folder = new(log, access.Pool.Gate);
        Self = new(MemberInfo.NodeOf(access.Peer, log.Identity.Incarnation), access.Peer, [.. membership.Addresses], options.Votes);
        var stored = Recover(repair);
        _stamp = new(log, env.Folder.LogFolder, env.Logger);
        LastAtStart = stored.StoredLast;
        IsFresh = ConsensusStore.IsEmpty(stored);

        Loop = new(env.Server, options.RaftTick, this, options.Clock ?? env.Time, env.Jobs, env.Logger);
        _thread = new(Loop);
        _writer = new(log, _thread, env.Logger);
        Links = new(
            Loop,
            access.Pool,
            log.Snapshots,
            options.SnapshotBytesPerSecond,
            Locate,
            (Self.Node, env.Server),
            services,
            env.Logger
        );
        _peerQueues = new(Links);

        var payloads = PayloadFiles.Beside(log, options.PayloadCacheBytes, env.Logger, options.Budget, Loop.Readers);
        if (options.HasSmallChunks)
        {
            payloads = payloads with
            {
                CacheBytes = 256 << 10,
                ChunkBytes = 32 << 10,
                CopiedBytesMax = 32 << 10,
                IndexPartOffsetsLog = 8,
                LoadBytes = 0,
            };
        }

        States = new(payloads, Tune, NewSettings, new StateMemory(options.Budget), env.Heap)
        {
            Catalog = new(options.Machines, env.Time, env.Logger) { Self = Self.Node },
        };
        var config = Tune(ConsensusStore.Configure(stored, Self.Node, seed: 0));
        var node = new RawNode(config with { WaitsAlone = !IsFresh, Marks = _stamp.Stamp.Of(stored.Id) });
        Group = new(GroupInfo.First, node, States.First, _members, _peerQueues, _writer, NewSettings(), env.Logger);
        Founding = new(GroupInfo.First, node, States.First, _writer, Folder.Release.LevelMax);
        Replicas = new(Self.Node, Loop.Groups, log, _writer, _peerQueues, States, env.Logger)
        {
            Damaged = repair.Unrepaired,
            Stamp = _stamp.Stamp,
        };

        Backups = new(Loop, log.Snapshots, options.ProposalTimeout, options.SnapshotBytesPerSecond, env.Time);
        LinkMonitor = new(Group, access.Pool, Locate, env.Logger, env.Stopping);
        Conditions = new(Self, Loop, Group, Links, LinkMonitor, States.Memory, env.Folder.FindOldLog);
        Health = new(Loop, Conditions, options.LeaveOnStop);
        Census = new(access.Admission, access.Certificate, peer => _members.Members.Any(member => member.Peer == peer), env.Time);
        Certificates = new(Census, Group);
        Health.Add(Certificates.Read);
        Health.Add(States.ReadLimits);
        LoadAndRun(stored);
    }

    public RaftLoop Loop { get; }

    public RaftGroup Group { get; }

    public GroupFounding Founding { get; }

    public MemberInfo Self { get; }

    /// <summary>The queues and keys of group 1, which every member replicates.</summary>
    public ReplicatedQueues Queues => States.First.Queues;

    public GroupStates States { get; }

    /// <summary>The replicas of the other groups. Must be used on the Raft loop.</summary>
    public Replicas Replicas { get; }

    public FolderLevel Folder { get; }

    public WriteAheadLog StoredLog { get; }

    public SnapshotStore Snapshots => StoredLog.Snapshots;

    public Backups Backups { get; }

    public RaftLinks Links { get; }

    public LinkMonitor LinkMonitor { get; }

    public ConsensusConditions Conditions { get; }

    public Access.CertificateCensus Census { get; }

    public CertificateConditions Certificates { get; }

    public NodeHealth Health { get; }

    /// <summary>The index of the last entry in group 1's stored log when the node started.</summary>
    public LogIndex LastAtStart { get; }

    public bool IsFresh { get; }

    /// <inheritdoc cref="Raft.Log.Files.FolderStamp.IsCopy"/>
    public bool IsCopy => _stamp.Stamp.IsCopy;

    public TimeSpan ProposalTimeout => _env.Options.ProposalTimeout;

    ILogWriter IRaftOutputs.LogWriter => _writer;

    PeerQueues IRaftOutputs.PeerQueues => _peerQueues;

    private TimeSpan ElectionTimeout => _env.Options.RaftTick * _env.Options.ElectionTicks;

    /// <summary>Opens the log, recovers the groups, and starts the Raft loop. After a failure, it can be called again.</summary>
    public static ConsensusLayer Open(
        NodeEnvironment env,
        AccessLayer access,
        MembershipLayer membership,
        StateRepair repair,
        Task<IConnectionServices> services
    )
    {
        var folder = env.Folder.LogFolder;
        var log = ConsensusStore.OpenCorrected(folder, access.Peer, env.Options.Namespace, env.Logger);
        try
        {
            return new(env, access, membership, log, repair, services);
        }
        catch (Exception failure)
            when (failure is InvalidDataException or LogFormatException or IOException { InnerException: LogFormatException })
        {
            log.Dispose();
            throw new StorageException(
                $"log {folder}: {failure.Message}. The stored state is damaged, or another version of this program wrote it; "
                    + "keep the folder, and see 'ww verify'",
                failure
            );
        }
        catch (InconsistentStorageException failure)
        {
            log.Dispose();
            throw new LogFormatException($"the log contradicts itself: {failure.Message}", failure);
        }
        catch
        {
            log.Dispose();
            throw;
        }
    }

    public (PeerId Peer, IReadOnlyList<Multiaddr> Addresses)? Locate(NodeId member) => _membership.Find(member, _members);

    /// <summary>Transfers the leadership, so that the cluster needs no election when this node stops.</summary>
    public Task TransferLeadershipAsync() => Loop.TransferLeadershipAsync(ElectionTimeout);

    public void Dispose()
    {
        Loop.Dispose();

        // Stop the application's state machines first. The log's thread waits for snapshots in progress, and those could otherwise block on
        // the application's code.
        foreach (var state in States.All)
        {
            state.Application.Dispose();
        }

        _thread.Dispose();
        States.Dispose();
        _stamp.Stamp.Close();
        StoredLog.Dispose();
    }

    private GroupLog Recover(StateRepair repair)
    {
        var stored = StoredLog.Group(GroupInfo.First);
        ConsensusStore.RequireSnapshot(stored, _env.Folder.LogFolder);
        ConsensusStore.Mend(StoredLog, stored, _env.Folder.LogFolder);
        repair.Watch(StoredLog);
        _env.Folder.RemoveScratch();
        Log.Recovered(
            _env.Logger,
            stored.StoredLast - stored.FirstIndex.Previous,
            stored.StoredLast.Value,
            stored.LatestSnapshot?.Metadata.Index.Value ?? 0,
            StoredLog.Recovery.TornBytes
        );
        foreach (var group in StoredLog.Groups.Where(static group => group.HasUnknown))
        {
            Log.EntriesDamaged(_env.Logger, group.Id.Value, group.Unknown().First().Index.Value);
        }

        return stored;
    }

    private void LoadAndRun(GroupLog stored)
    {
        if (stored.LatestSnapshot is { } snapshot)
        {
            _writer.ReadSnapshot(Group.Id, snapshot, state => Group.Start(snapshot, state));
        }

        Loop.Add(Group);
        Replicas.StartStored(_env.Folder.LogFolder);
        Folder.Raise(States.All.Max(static one => one.Level));
        Loop.Start();
        _env.Run("the stamp of the log", stop => _stamp.RunAsync(Loop, stop));
        _env.Run("the watchdog of the Raft loop", stop => Loop.RunWatchdogAsync(_env.Folder.TryProbe, stop));
        if (!StoredLog.Recovery.IsFresh)
        {
            // Compact the heap, because loading the state has allocated much more memory than the state keeps.
            _env.Heap.Compact();
        }
    }

    private RaftConfig Tune(RaftConfig config) =>
        config with
        {
            Seed = NodeEnvironment.NewSeed(),
            UncommittedBytesMax = Math.Min(config.UncommittedBytesMax, (ulong)_env.Options.Budget.UncommittedEntries),
            ElectionTicks = _env.Options.ElectionTicks,
            HeartbeatTicks = _env.Options.HeartbeatTicks,
        };

    private GroupSettings NewSettings()
    {
        var options = _env.Options;
        var hosts = new GossipedHosts(_membership.Gossip.Table);
        return new(
            options.SnapshotEntries,
            ReadRetryMilliseconds: (long)ElectionTimeout.TotalMilliseconds,
            ReadsFrom: NodeEnvironment.NewSeed()
        )
        {
            Heap = _env.Heap,
            PoisonsBuffers = options.PoisonsBuffers,
            IdleTickSpan = options.ElectionTicks >= 4 * options.HeartbeatTicks ? options.HeartbeatTicks : 1,
            TimeAtZero = Loop.TimeAtZero,
            Dates = options.KeepsDates ? new(() => Loop.SystemZero, () => Folder.Level, options.ClockGrace) : null,
            Members = new MemberPolicy(
                DeadTicks: (int)Math.Min(int.MaxValue, options.ReplaceDeadAfter / options.RaftTick),
                GoneTicks: 4 * options.ElectionTicks,
                member => hosts.ZoneOf(member.Peer)
            ),
        };
    }
}
