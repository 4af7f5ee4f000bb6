using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Transport;
using Wetware.Raft;

namespace Wetware.Host.Tests.Consensus;

/// <summary>Nodes with many groups that tick together, without threads. Counts the requests between them.</summary>
internal sealed class LockstepCluster
{
    private readonly Node[] _nodes;

    public LockstepCluster(int nodes, int groups, int heartbeatTicks)
    {
        NodeId[] voters = [.. Enumerable.Range(1, nodes).Select(i => new NodeId((ulong)i))];
        _nodes = [.. voters.Select(id => new Node(this, id, voters, groups, heartbeatTicks))];
    }

    /// <summary>The number of requests since the counter was last set.</summary>
    public long Requests { get; set; }

    /// <summary>The number of Raft messages in these requests.</summary>
    public long Messages { get; set; }

    /// <summary>The nodes to which all requests are lost without a notice.</summary>
    public HashSet<int> Silent { get; } = [];

    /// <summary>Makes a node the leader of a group.</summary>
    public void Elect(int node, int group) => Elect([(node, group)]);

    /// <summary>Holds the elections of several groups at once.</summary>
    public void Elect((int Node, int Group)[] leaders)
    {
        Array.ForEach(leaders, one => _nodes[one.Node].Raft[one.Group].Campaign());
        Settle();
        Assert.All(leaders, one => Assert.Equal(Role.Leader, _nodes[one.Node].Raft[one.Group].SoftState.Role));
    }

    /// <summary>Replicates a command through the leader of a group.</summary>
    public void Propose(int node, int group)
    {
        Submit(node, group);
        Assert.All(_nodes, one => Assert.Equal(_nodes[node].Raft[group].Applied, one.Raft[group].Applied));
    }

    /// <summary>Proposes a command, and handles all resulting events.</summary>
    public void Submit(int node, int group)
    {
        Assert.Equal(StepResult.Ok, _nodes[node].Raft[group].Propose(new byte[100]));
        Settle();
    }

    /// <summary>Gives a node a turn for each event before any other node has one, and handles all resulting events.</summary>
    public void Deliver(int node, IEnumerable<RaftEvent> events)
    {
        foreach (var happened in events)
        {
            _nodes[node].Turn([happened], isTick: false);
        }

        Settle();
    }

    /// <summary>The node that leads a group.</summary>
    public int LeaderOf(int group) => Array.FindIndex(_nodes, node => node.Raft[group].SoftState.Role == Role.Leader);

    /// <inheritdoc cref="RaftGroups.ReportStarvation"/>
    public void ReportStarvation(int node, TimeSpan starved) => _nodes[node].ReportStarvation(starved);

    public ReadOnlySpan<RaftGroup> GroupsOf(int node) => _nodes[node].Groups;

    /// <summary>Ticks every node, and handles all resulting events.</summary>
    public void Tick()
    {
        foreach (var node in _nodes)
        {
            node.Turn([], isTick: true);
        }

        Settle();
    }

    private void Settle()
    {
        foreach (var node in _nodes)
        {
            node.Turn([], isTick: false);
        }

        while (Array.Find(_nodes, node => node.Arrived.Count > 0) is { } busy)
        {
            busy.Turn(busy.Arrived.Dequeue(), isTick: false);
        }
    }

    private sealed class Node : IMessageTransport
    {
        private readonly LockstepCluster _cluster;
        private readonly RaftGroups _groups = new();
        private readonly MemoryLogs _logs = new();
        private readonly PeerQueues _queues;

        public Node(LockstepCluster cluster, NodeId id, NodeId[] voters, int groups, int heartbeatTicks)
        {
            (_cluster, _queues) = (cluster, new PeerQueues(this));
            for (var i = 1; i <= groups; i++)
            {
                var (group, machine, state) = (new GroupId((ulong)i), new SumMachine(), new ArrayBufferWriter<byte>());
                new MemberDirectory().Save(state);
                machine.Capture().WriteTo(state);
                var snapshot = new Snapshot(
                    new SnapshotMetadata(new LogIndex(1), new Term(1), ConfState.OfVoters(voters)),
                    state.WrittenMemory
                );
                var raft = new RawNode(
                    new RaftConfig
                    {
                        Id = id,
                        Storage = _logs.Begin(group, snapshot),
                        Seed = ((ulong)i << 8) + id.Value,
                        AsyncStorageWrites = true,
                        AlignHeartbeats = true,
                        QuietCommits = true,
                        ElectionTicks = 10 * heartbeatTicks,
                        HeartbeatTicks = heartbeatTicks,
                        Applied = new LogIndex(1),
                    }
                );
                var member = new RaftGroup(
                    group,
                    raft,
                    machine,
                    new MemberDirectory(),
                    _queues,
                    _logs,
                    new GroupSettings(1000, 1000, ReadsFrom: 0) { IdleTickSpan = heartbeatTicks },
                    NullLogger.Instance
                );
                member.Start(snapshot, new BytesInMemory(snapshot.Data));
                _groups.Add(member);
                Raft.Add(raft);
            }
        }

        public List<RawNode> Raft { get; } = [];

        public Queue<List<RaftEvent>> Arrived { get; } = new();

        public ReadOnlySpan<RaftGroup> Groups => _groups.All.AsSpan();

        public void Turn(List<RaftEvent> arrived, bool isTick) => _groups.Turn(_logs, _queues, arrived, isTick, now: 0);

        public void ReportStarvation(TimeSpan starved) => _groups.ReportStarvation(starved);

        SendOutcome IMessageTransport.Carry(MessageBatch batch)
        {
            _cluster.Requests++;
            _cluster.Messages += batch.Count;
            if (!_cluster.Silent.Contains((int)batch.To.Value - 1))
            {
                _cluster._nodes[batch.To.Value - 1].Arrived.Enqueue([.. batch.Messages]);
            }

            return SendOutcome.Gone;
        }

        void IMessageTransport.CarrySnapshot(GroupId group, in Message message) => Assert.Fail("no member needs a snapshot");
    }
}
