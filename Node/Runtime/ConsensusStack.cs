using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Snapshots;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Founding;
using Wetware.Host.Health;
using Wetware.Host.Loops;
using Wetware.Host.Net;
using Wetware.Host.Placement;
using Wetware.Host.Repair;
using Wetware.Host.Services.Queues.Replication;
using Wetware.Host.Storage;
using Wetware.Protocol.Members;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host;

/// <summary>The node's Raft groups with their log, loop and state machines. Starts and stops them in the right order.</summary>
internal sealed class ConsensusStack : IDisposable
{
    /// <summary>The first group. It has the state of the cluster itself, and all queues that are not placed elsewhere.</summary>
    public static readonly GroupId QueueGroup = GroupInfo.First;

    private readonly WriteAheadLog _log;
    private readonly LogThread _thread;
    private readonly TimeSpan _election;

    private ConsensusStack(
        WriteAheadLog log,
        RaftLoop loop,
        RaftGroup group,
        GroupFounding founding,
        QueueReplicas machines,
        LogThread thread,
        TimeSpan election,
        MemberInfo self,
        RaftLinks links,
        bool isFresh
    )
    {
        _log = log;
        (_thread, _election) = (thread, election);
        Loop = loop;
        (Group, Founding) = (group, founding);
        Queues = machines;
        Self = self;
        (Links, IsFresh) = (links, isFresh);
    }

    public RaftLoop Loop { get; }

    public RaftGroup Group { get; }

    public GroupFounding Founding { get; }

    /// <summary>This node as a member. Its number depends on the data folder.</summary>
    public MemberInfo Self { get; }

    public QueueStateMachine Machine => Queues.First;

    public QueueReplicas Queues { get; }

    /// <summary>The replicas of the other groups. Must be used on the loop.</summary>
    public required Replicas Replicas { get; init; }

    /// <summary>The cluster level that the data folder requires.</summary>
    public required FolderLevel Folder { get; init; }

    /// <summary>Must be used on the loop, except for its parts.</summary>
    public WriteAheadLog StoredLog => _log;

    public SnapshotStore Snapshots => _log.Snapshots;

    /// <summary>Provides copies of the state.</summary>
    public required Backups Backups { get; init; }

    /// <summary>The connections to other members.</summary>
    public RaftLinks Links { get; }

    public required ConsensusConditions Conditions { get; init; }

    /// <summary>All conditions of the node. The other stacks add theirs.</summary>
    public required NodeHealth Health { get; init; }

    /// <summary>The last entry in the folder when the node started.</summary>
    public LogIndex LastAtStart { get; private init; }

    /// <summary>Whether this node has never been a member of a cluster.</summary>
    public bool IsFresh { get; }

    /// <summary>Opens the log, recovers the group, and starts the loop.</summary>
    /// <param name="options">The options of the node.</param>
    /// <param name="data">The folder for the log.</param>
    /// <param name="peer">This node.</param>
    /// <param name="addresses">The addresses of this node for other nodes.</param>
    /// <param name="server">The id of this run of the node.</param>
    /// <param name="pool">The connections to other nodes.</param>
    /// <param name="find">Finds a member's peer and addresses.</param>
    /// <param name="zoneOf">The zone of a peer.</param>
    /// <param name="repair">Learns of damage to the stored state.</param>
    /// <param name="heap">Learns of garbage.</param>
    /// <param name="jobs">Watches background jobs.</param>
    /// <param name="logger">The logger of the node.</param>
    public static ConsensusStack Start(
        RuntimeOptions options,
        DataFolder data,
        PeerId peer,
        IEnumerable<Multiaddr> addresses,
        ServerId server,
        PeerPool pool,
        Func<NodeId, MemberDirectory, (PeerId, IReadOnlyList<Multiaddr>)?> find,
        Func<PeerId, string> zoneOf,
        StateRepair repair,
        Heap heap,
        JobSupervisor jobs,
        ILogger logger
    )
    {
        var folder = data.LogFolder;
        var log = ConsensusStore.OpenCorrected(folder, peer, options.Namespace, logger);
        try
        {
            var level = new FolderLevel(log, pool.Gate);
            var self = new MemberInfo(MemberInfo.NodeOf(peer, log.Identity.Incarnation), peer, [.. addresses], options.Votes);
            var stored = log.Group(QueueGroup);
            ConsensusStore.RequireSnapshot(stored, folder);
            ConsensusStore.Mend(log, stored, folder);
            repair.Watch(log);
            data.RemoveScratch();
            Log.Recovered(
                logger,
                stored.StoredLast - stored.FirstIndex.Previous,
                stored.StoredLast.Value,
                stored.LatestSnapshot?.Metadata.Index.Value ?? 0,
                log.Recovery.TornBytes
            );
            foreach (var group in log.Groups.Where(static group => group.HasUnknown))
            {
                Log.EntriesDamaged(logger, group.Id.Value, group.Unknown().First().Index.Value);
            }

            return Assemble(options, log, level, stored, folder, self, server, pool, find, zoneOf, repair.Unrepaired, heap, jobs, logger);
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

    /// <summary>Transfers the leadership, so that the cluster needs no election when this node stops.</summary>
    public Task TransferLeadershipAsync() => Loop.TransferLeadershipAsync(_election);

    public void Dispose()
    {
        Loop.Dispose();
        // The log's thread waits for snapshots, which must not wait for the code of the application.
        foreach (var machine in Queues.Machines)
        {
            machine.Hosted.Dispose();
        }

        _thread.Dispose();
        Queues.Dispose();
        _log.Dispose();
    }

    private static ConsensusStack Assemble(
        RuntimeOptions options,
        WriteAheadLog log,
        FolderLevel level,
        GroupLog stored,
        string folder,
        MemberInfo self,
        ServerId server,
        PeerPool pool,
        Func<NodeId, MemberDirectory, (PeerId, IReadOnlyList<Multiaddr>)?> find,
        Func<PeerId, string> zoneOf,
        IReadOnlySet<GroupId> damaged,
        Heap heap,
        JobSupervisor jobs,
        ILogger logger
    )
    {
        var (directory, last, isFresh) = (new MemberDirectory(), stored.StoredLast, ConsensusStore.IsEmpty(stored));
        var loop = new RaftLoop(server, options.RaftTick, options.Clock, logger) { Jobs = jobs };
        var thread = new LogThread(loop);
        var writer = new LogWriter(log, thread, logger);
        var links = new RaftLinks(
            loop,
            pool,
            log.Snapshots,
            options.SnapshotBytesPerSecond,
            node => find(node, directory),
            (self.Node, server),
            logger
        );
        var queues = new PeerQueues(links);
        var payloads = PayloadFiles.Beside(log, options.PayloadCacheBytes, logger, options.Budget);
        var machines = new QueueReplicas(
            payloads,
            config => Tune(options, config),
            () => NewSettings(options, loop, level, heap, zoneOf),
            new StateMemory(options.Budget),
            heap
        )
        {
            Catalog = new(options.Machines, logger),
        };
        var machine = machines.First;
        var node = new RawNode(Tune(options, ConsensusStore.Configure(stored, self.Node, seed: 0)) with { WaitsAlone = !isFresh });
        var election = options.RaftTick * options.ElectionTicks;
        var group = new RaftGroup(
            QueueGroup,
            node,
            machine,
            directory,
            queues,
            writer,
            NewSettings(options, loop, level, heap, zoneOf),
            logger
        );
        var founding = new GroupFounding(QueueGroup, node, machine, writer, level.Release.LevelMax);
        if (stored.LatestSnapshot is { } snapshot)
        {
            writer.ReadSnapshot(QueueGroup, snapshot, state => group.Start(snapshot, state));
        }

        loop.Add(group);
        var replicas = new Replicas(self.Node, loop.Groups, log, writer, queues, machines, logger) { Damaged = damaged };
        replicas.StartStored(folder);
        level.Raise(machines.Machines.Max(static one => one.Level));
        loop.Start(writer, queues);
        if (!log.Recovery.IsFresh)
        {
            // The memory for reading the state is much larger than the state that remains.
            heap.Compact();
        }

        var backups = new Backups(loop, log.Snapshots, options.ProposalTimeout, options.SnapshotBytesPerSecond, TimeProvider.System);
        var conditions = new ConsensusConditions(loop, group, links, machines.Memory);
        return new ConsensusStack(log, loop, group, founding, machines, thread, election, self, links, isFresh)
        {
            LastAtStart = last,
            Conditions = conditions,
            Health = new(loop, conditions, options.LeaveOnStop),
            Folder = level,
            Backups = backups,
            Replicas = replicas,
        };
    }

    private static RaftConfig Tune(RuntimeOptions options, RaftConfig config) =>
        config with
        {
            Seed = Draw(),
            UncommittedBytesMax = Math.Min(config.UncommittedBytesMax, (ulong)options.Budget.UncommittedEntries),
            ElectionTicks = options.ElectionTicks,
            HeartbeatTicks = options.HeartbeatTicks,
        };

    private static GroupSettings NewSettings(
        RuntimeOptions options,
        RaftLoop loop,
        FolderLevel folder,
        Heap heap,
        Func<PeerId, string> zoneOf
    ) =>
        new(
            options.SnapshotEntries,
            ReadRetryMilliseconds: (long)(options.RaftTick * options.ElectionTicks).TotalMilliseconds,
            ReadsFrom: Draw()
        )
        {
            Heap = heap,
            TimeAtZero = loop.TimeAtZero,
            Dates = options.KeepsDates ? new(() => loop.SystemZero, () => folder.Level, options.ClockGrace) : null,
            Members = new MemberPolicy(
                DeadTicks: (int)Math.Min(int.MaxValue, options.ReplaceDeadAfter / options.RaftTick),
                GoneTicks: 4 * options.ElectionTicks,
                member => zoneOf(member.Peer)
            ),
        };

    private static ulong Draw() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
}
