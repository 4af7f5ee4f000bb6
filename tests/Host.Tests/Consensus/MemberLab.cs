using System.Buffers;
using System.Buffers.Binary;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Fuzz.Raft;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Consensus.Proposals;
using Wetware.Host.Consensus.Transport;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Raft;

namespace Wetware.Host.Tests.Consensus;

/// <summary>
/// Hosts with Raft groups, which tick together without threads, so that a test can count their ticks and requests exactly. Only the
/// first group changes its members. Methods without a group parameter refer to the first group.
/// </summary>
internal sealed class MemberLab
{
    /// <summary>The maximum number of ticks to wait for an event. Elections take at most twenty.</summary>
    private const int TicksMax = 400;

    private const int ElectionTicks = 10;
    private const long TickMilliseconds = 50;
    private static readonly GroupId s_group = new(1);
    private readonly List<LabHost> _hosts = [];
    private readonly Dictionary<NodeId, string> _zones = [];
    private ulong _written;
    private ulong _asked;

    public static MemberPolicy Policy { get; } = new(DeadTicks: 100, GoneTicks: 20, static _ => "");

    /// <summary>The running hosts.</summary>
    public IEnumerable<NodeId> Up => _hosts.Where(host => host.IsUp).Select(host => host.Id);

    /// <summary>The elapsed time in milliseconds.</summary>
    public long Now { get; private set; }

    public LabHost Leader => _hosts.First(host => host.IsUp && host.Raft.SoftState.Role == Role.Leader);

    public IReadOnlyList<NodeId> Voters => Leader.Raft.ConfState.Voters;

    public IReadOnlyList<NodeId> Learners => Leader.Raft.ConfState.Learners;

    /// <summary>The number of requests between hosts since the counter was last set.</summary>
    public long Requests { get; set; }

    /// <summary>The number of Raft messages in these requests.</summary>
    public long Messages { get; set; }

    private bool IsPlaced { get; init; }

    private int GroupCount { get; init; } = 1;

    private int HeartbeatTicks { get; init; } = 1;

    /// <summary>The hosts, in the order of their starts.</summary>
    public LabHost this[int host] => _hosts[host];

    /// <summary>Starts hosts that vote in all groups from the beginning. No group has a leader yet.</summary>
    public static MemberLab Founded(int size, int groups = 1, int heartbeatTicks = 1, bool isPlaced = false)
    {
        var lab = new MemberLab
        {
            GroupCount = groups,
            HeartbeatTicks = heartbeatTicks,
            IsPlaced = isPlaced,
        };
        MemberInfo[] founders = [.. Enumerable.Range(0, size).Select(_ => lab.NewMember())];
        lab._hosts.AddRange(founders.Select(info => new LabHost(lab, info, clock: 0, founders)));
        return lab;
    }

    /// <summary>Starts a group of some members, and waits until it has all its voters.</summary>
    public static MemberLab Grown(int size)
    {
        var lab = new MemberLab();
        for (var i = 0; i < size; i++)
        {
            lab.Start();
        }

        lab.Until(
            () => lab.Voters.Count == size - (size > 2 && size % 2 == 0 ? 1 : 0) && lab.Voters.Count + lab.Learners.Count == size,
            "a group"
        );
        lab.Write();
        return lab;
    }

    /// <summary>Starts a host with an empty disk, which asks to be a member. The first one founds the group.</summary>
    /// <param name="zone">Its zone.</param>
    /// <param name="former">The former member with the same identity.</param>
    /// <param name="port">Its port; by default, a unique one.</param>
    /// <param name="clock">The initial time of its clock.</param>
    public NodeId Start(string zone = "", NodeId former = default, int port = 0, ulong clock = 0)
    {
        var info = NewMember(zone, former, port);
        _hosts.Add(new LabHost(this, info, clock, founders: _hosts.Count == 0 ? [info] : []));
        return info.Node;
    }

    /// <summary>Stops a host. Its disk counts as lost unless the test calls <c>Return</c>.</summary>
    public void Stop(NodeId node) => Find(node).IsUp = false;

    /// <summary>Restarts a host with its old disk.</summary>
    public void Return(NodeId node) => Find(node).IsUp = true;

    /// <summary>Changes whether the disk of a host can be written.</summary>
    public void SetDisk(NodeId node, DiskFault trouble) => Find(node).Trouble = trouble;

    /// <summary>Proposes a command to the leader.</summary>
    /// <returns>Why it refused the command; null if it took it.</returns>
    public string? WhyRefused() => Propose() is { IsDone: true, Outcome: { Kind: OutcomeKind.Refused } refused } ? refused.Reason : null;

    /// <summary>Proposes a command to the leader. No other host gets a turn.</summary>
    public Proposal Propose()
    {
        var payload = new byte[EntryHeader.Bytes + sizeof(ulong)];
        var header = new EntryHeader(2, ++_asked);
        header.Write(payload);
        var proposal = new Proposal(payload, header, long.MaxValue);
        Leader.Turn([new RaftEvent(RaftEventKind.Proposal, s_group) { Subject = proposal }], isTick: false);
        return proposal;
    }

    /// <summary>Ticks until a condition is true.</summary>
    public void Until(Func<bool> holds, string what)
    {
        for (var ticks = 0; !HasLeader() || !holds(); ticks++)
        {
            Assert.True(ticks < TicksMax, $"{what} does not come about\n{Describe()}");
            Tick();
        }
    }

    /// <summary>Gives the leader an order to change the members, and ticks until it is carried out or refused.</summary>
    /// <returns>Why the order was refused; null if it was carried out.</returns>
    public string? Order(MemberOrderKind kind, NodeId node, NodeId with = default)
    {
        string? refusal = null;
        Until(
            () =>
            {
                var info = Find(node).Info;
                var order = new MemberOrder(s_group, kind, node, with) { Peer = info.Peer, Addresses = info.Addresses };
                var verdict = Leader.Group.Order(order);
                refusal = verdict.Kind == VerdictKind.Refused ? verdict.Reason : null;
                return verdict.Kind != VerdictKind.Waits;
            },
            $"{kind} {node}"
        );
        Write();
        return refusal;
    }

    /// <summary>Commits a command. This must be possible after every step.</summary>
    public void Write()
    {
        _written++;
        var payload = new byte[EntryHeader.Bytes + sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(EntryHeader.Bytes), 1);
        // A leader that has just transferred its leadership drops the command, so propose it again to the next leader.
        for (var ticks = 0; !HasLeader() || Leader.State.Digest < _written; ticks++)
        {
            Assert.True(ticks < TicksMax, $"nothing is committed any more\n{Describe()}");
            if (
                ticks % ElectionTicks == 0
                && HasLeader()
                && Leader.Raft.Transferee == NodeId.None
                && Leader.Raft.Applied == Leader.Raft.LastIndex
            )
            {
                var header = new EntryHeader(1, _written);
                header.Write(payload);
                Leader.Turn(
                    [new RaftEvent(RaftEventKind.Proposal, s_group) { Subject = new Proposal(payload, header, long.MaxValue) }],
                    false
                );
            }

            Tick();
        }
    }

    /// <summary>Makes a host the leader of a group.</summary>
    public void Elect(int host, int group = 0)
    {
        this[host].Cores[group].Campaign();
        Deliver(host, []);
        Assert.Equal(host, LeaderOf(group));
    }

    /// <summary>The host that leads a group.</summary>
    public int LeaderOf(int group) => _hosts.FindIndex(host => host.Cores[group].SoftState.Role == Role.Leader);

    /// <summary>Proposes a command directly to the leader's core, and handles all resulting events without a tick.</summary>
    public void Submit(int group = 0)
    {
        Assert.Equal(StepResult.Ok, this[LeaderOf(group)].Cores[group].Propose(new byte[100]));
        Deliver(LeaderOf(group), []);
    }

    /// <summary>Submits a command, which all hosts must apply without a tick.</summary>
    public void Replicate(int group = 0)
    {
        Submit(group);
        Assert.All(_hosts, host => Assert.Equal(this[LeaderOf(group)].Cores[group].LastIndex, host.Cores[group].Applied));
    }

    /// <summary>
    /// Gives a host a turn (one iteration of its Raft loop) for each event and one more, before any other host has a turn. Then handles all
    /// resulting events.
    /// </summary>
    public void Deliver(int host, IEnumerable<RaftEvent> events)
    {
        foreach (var happened in events)
        {
            this[host].Turn([happened], isTick: false);
        }

        this[host].Turn([], isTick: false);
        Settle();
    }

    /// <summary>Ticks every running host, and handles all resulting events.</summary>
    public void Tick()
    {
        Now += TickMilliseconds;
        foreach (var host in _hosts.Where(host => host.IsUp).ToArray())
        {
            // Like a real node, a host asks to join if it is not a member, or has no leader.
            if (!host.Raft.ConfState.Contains(host.Id) || host.Raft.SoftState.Leader == NodeId.None)
            {
                _hosts.ForEach(other => other.Arrived.Enqueue([new RaftEvent(RaftEventKind.Join, s_group) { Subject = host.Info }]));
            }

            host.Turn([], isTick: true);
        }

        Settle();
    }

    public string ZoneOf(NodeId node) => _zones[node];

    public int PortOf(NodeId node) =>
        int.Parse(Find(node).Info.Addresses[0].ToString().Split('/')[4], System.Globalization.CultureInfo.InvariantCulture);

    private MemberInfo NewMember(string zone = "", NodeId former = default, int port = 0)
    {
        var number = (ulong)_zones.Count + 1;
        var peer = former == NodeId.None ? PeerId.FromPublicKey(BitConverter.GetBytes(number)) : Find(former).Info.Peer;
        Assert.True(Multiaddr.TryParse($"/ip4/10.0.0.1/tcp/{(port == 0 ? 1000 + (int)number : port)}", out var address));
        var info = new MemberInfo(MemberInfo.NodeOf(peer, number), peer, [address], Votes: true);
        _zones.Add(info.Node, zone);
        return info;
    }

    private LabHost Find(NodeId node) => _hosts.First(host => host.Id == node);

    private bool HasLeader() =>
        _hosts.Exists(host =>
            host.IsUp
            && host.Raft.SoftState.Role == Role.Leader
            && host.Raft.ConfState.Voters.Count(Up.Contains) > host.Raft.ConfState.Voters.Length / 2
        );

    private string Describe() =>
        string.Join(
            '\n',
            _hosts.Select(host =>
                $"{host.Id}{(host.IsUp ? "" : " (down)")} {host.Raft.SoftState.Role} last {host.Raft.LastIndex} voters "
                + $"[{string.Join(' ', host.Raft.ConfState.Voters)}] learners [{string.Join(' ', host.Raft.ConfState.Learners)}]"
            )
        );

    /// <summary>Lets the hosts exchange messages until none is left. No time passes.</summary>
    private void Settle()
    {
        while (_hosts.Find(host => host.Arrived.Count > 0) is { } busy)
        {
            var arrived = busy.Arrived.Dequeue();
            if (busy.IsUp)
            {
                busy.Turn(arrived, isTick: false);
            }
        }
    }

    internal sealed class LabHost : IMessageTransport
    {
        private readonly MemberLab _lab;
        private readonly MemoryLogs _logs = new();
        private readonly PeerQueues _queues;

        /// <summary>Without founders, the host starts with empty logs, and must join.</summary>
        public LabHost(MemberLab lab, MemberInfo info, ulong clock, MemberInfo[] founders)
        {
            (_lab, Info, _queues) = (lab, info, new PeerQueues(this));
            var snapshot = founders.Length > 0 ? FirstSnapshot(founders) : null;
            var settings = new GroupSettings(1000, 1000, ReadsFrom: 0)
            {
                Members = Policy with { ZoneOf = member => lab._zones[member.Node] },
                TimeAtZero = clock,
                IsPlaced = lab.IsPlaced,
                IdleTickSpan = lab.HeartbeatTicks,
            };
            for (var i = 0; i < lab.GroupCount; i++)
            {
                var id = new GroupId((ulong)i + 1);
                var core = new RawNode(
                    new RaftConfig
                    {
                        Id = info.Node,
                        Storage = _logs.Begin(id, snapshot),
                        Seed = info.Node.Value ^ (ulong)i,
                        AsyncStorageWrites = true,
                        AlignHeartbeats = true,
                        QuietCommits = true,
                        ElectionTicks = ElectionTicks * lab.HeartbeatTicks,
                        HeartbeatTicks = lab.HeartbeatTicks,
                        Applied = snapshot?.Metadata.Index ?? default,
                    }
                );
                var state = i == 0 ? State : new SumMachine();
                var group = new RaftGroup(id, core, state, new MemberDirectory(), _queues, _logs, settings, NullLogger.Instance);
                if (snapshot is not null)
                {
                    group.Start(snapshot, new BytesInMemory(snapshot.Data));
                }

                Cores.Add(core);
                Groups.Add(group);
            }
        }

        public MemberInfo Info { get; }

        public NodeId Id => Info.Node;

        public bool IsUp { get; set; } = true;

        /// <summary>Whether requests to it are lost without a notice to their sender.</summary>
        public bool IsSilent { get; set; }

        public DiskFault Trouble
        {
            set => _logs.Trouble = value;
        }

        public RaftGroups Groups { get; } = new();

        /// <summary>The Raft core of each group.</summary>
        public List<RawNode> Cores { get; } = [];

        public RawNode Raft => Cores[0];

        public RaftGroup Group => Groups.All[0];

        public SumMachine State { get; } = new();

        public Queue<List<RaftEvent>> Arrived { get; } = new();

        public void Turn(List<RaftEvent> arrived, bool isTick) => Groups.Turn(_logs, _queues, arrived, isTick, _lab.Now);

        SendOutcome IMessageTransport.Carry(MessageBatch batch)
        {
            _lab.Requests++;
            _lab.Messages += batch.Count;
            if (_lab._hosts.Find(host => host.Id == batch.To) is not { IsUp: true } to)
            {
                return SendOutcome.Lost;
            }

            if (!to.IsSilent)
            {
                to.Arrived.Enqueue([.. batch.Messages]);
            }

            return SendOutcome.Gone;
        }

        void IMessageTransport.CarrySnapshot(GroupId group, in Message message)
        {
            var to = message.To;
            var other = _lab._hosts.Find(host => host.Id == to);
            other?.Arrived.Enqueue([RaftEvent.Of(group, message)]);
            Arrived.Enqueue([new RaftEvent(RaftEventKind.SnapshotSent, group) { Node = to, HasFailed = other is not { IsUp: true } }]);
        }

        private static Snapshot FirstSnapshot(MemberInfo[] founders)
        {
            var directory = new MemberDirectory();
            Array.ForEach(founders, directory.Set);
            var state = new ArrayBufferWriter<byte>();
            directory.Save(state);
            new SumMachine().Capture().WriteTo(state);
            var voters = ConfState.OfVoters([.. founders.Select(static founder => founder.Node)]);
            return new Snapshot(new SnapshotMetadata(new LogIndex(1), new Term(1), voters), state.WrittenMemory);
        }
    }
}
