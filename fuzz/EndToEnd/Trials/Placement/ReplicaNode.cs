using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.Storage;
using Wetware.Host.Consensus.Transport;
using Wetware.Host.Control.Placement;
using Wetware.Host.Control.State;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Placement;

/// <summary>The replicas of node 1 on a real log. Its disk works only when the trial lets it, and node 2 plays the leader.</summary>
[SuppressMessage("Design", "CA1001", Justification = "It ends as in a crash, and holds only memory.")]
internal sealed class ReplicaNode : ILogScheduler
{
    private readonly Queue<Action> _work = new();
    private readonly PeerQueues _links = new StubOutputs().PeerQueues;
    private readonly RaftGroups _groups = new();
    private readonly WriteAheadLog _log;
    private readonly LogWriter _writer;
    private readonly GroupStates _states;
    private readonly Replicas _replicas;

    public ReplicaNode(SimulatedDisk disk, bool isDamaged = false)
    {
        Disk = disk;
        _log = WriteAheadLog.Open(
            disk,
            new()
            {
                Identity = new(1, Self, 1),
                SegmentBytes = 64 << 10,
                SectorBytes = 512,
            }
        );
        FolderLevel.Mark(_log, ClusterLevel.Max);
        _writer = new(_log, this, NullLogger.Instance);
        _states = new(PayloadOptions.InMemory with { ChunkBytes = 4096 }, static config => config, static () => new(1_000, 500, 1));
        _replicas = new(Self, _groups, _log, _writer, _links, _states, NullLogger.Instance)
        {
            Damaged = new HashSet<GroupId>(isDamaged ? [Placed] : []),
        };
        _replicas.StartStored(disk.Name);
    }

    public SimulatedDisk Disk { get; }

    public RaftGroup? Group => _groups.Find(Placed);

    public int Count => _groups.All.Length;

    public GroupLog Stored => _log.Group(Placed);

    public int Keys => _states.All.Last().Queues.Ask(QueueQuery.List("k"u8.ToArray())).Keys.Count;

    public string[] Snapshots => [.. Disk.List().Where(static name => name.EndsWith(".snapshot", StringComparison.Ordinal))];

    public bool Follow(GroupPlace place) => _replicas.Follow(place, DirectoryOf(3));

    /// <summary>Makes the node adopt a placement, and expects that this completes only after one round of disk work.</summary>
    public ReplicaNode Reach(GroupPlace place)
    {
        Expect.That(!Follow(place) && !Follow(place));
        Run();
        Expect.That(Follow(place));
        return Run();
    }

    public ReplicaNode Restart(bool isDamaged = false)
    {
        Disk.Restart();
        return new ReplicaNode(Disk, isDamaged).Run();
    }

    /// <summary>Receives an entry that puts another key.</summary>
    public void Append(bool isCommitted)
    {
        var index = Stored.LastIndex.Next;
        var command = GroupCalls.Encode(QueueCommand.Transact(QueueOperation.Put((byte[])[(byte)'k', (byte)('a' + index.Value)], default)));
        byte[] data = [.. new byte[EntryHeader.Bytes], .. command.Span];
        new EntryHeader(1, index.Value).Write(data);
        Receive(
            new()
            {
                Type = MessageType.MsgApp,
                Term = new(1),
                LogTerm = new(1),
                Index = index.Previous,
                Commit = isCommitted ? index : default,
                Entries = new[] { new Wetware.Raft.Entry(data) with { Term = new(1), Index = index } },
            }
        );
    }

    public void Receive(Wetware.Raft.Message message) => Turn(RaftEvent.Of(Placed, message with { From = Id(2), To = Self }));

    /// <summary>
    /// Lets Raft ticks pass, and runs all pending disk work. Then checks that no deleted replica's state is still in memory.
    /// </summary>
    public ReplicaNode Run(int ticks = 1)
    {
        for (var tick = 0; tick < ticks; tick++)
        {
            _groups.Turn(_writer, _links, [], isTick: true, now: 0);
            while (_work.TryDequeue(out var work))
            {
                work();
            }
        }

        Expect.Equal(Count + 1, _states.All.Count());
        return this;
    }

    void ILogScheduler.Flush(Action run) => _work.Enqueue(run + (() => Turn(new(RaftEventKind.Flushed, default))));

    // A snapshot takes longer than a flush.
    void ILogScheduler.Store(GroupId group, Func<Action> run) =>
        _work.Enqueue(() => _work.Enqueue(() => Turn(new(RaftEventKind.Call, group) { Subject = run() })));

    private void Turn(RaftEvent happened) => _groups.Turn(_writer, _links, [happened], isTick: false, now: 0);
}
