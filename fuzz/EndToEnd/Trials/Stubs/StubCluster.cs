using System.Runtime.InteropServices;
using Wetware.Core;
using Wetware.Host;
using Wetware.Host.Consensus;
using Wetware.Host.Control.Groups;
using Wetware.Host.Replication;
using Wetware.Host.Services;
using Wetware.Host.Services.Queues;
using Wetware.Host.Startup.Layers;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Stubs;

/// <summary>
/// The real request router, directory of groups and surveyor (which collects the members' status) of node 1, among four stub members. Node
/// 1 leads, and nodes 4 and 5 are learners.
/// </summary>
internal sealed class StubCluster
{
    private readonly Dictionary<GroupId, MemoryGroup> _states = [];
    private readonly ConsensusLayer _consensus;

    private StubCluster(ConsensusLayer consensus, bool leaves)
    {
        _consensus = consensus;
        Net.Loop.Add(First.Group);
        Peers = new(
            new(
                Net.Loop,
                new(consensus.Self, Net.Loop, First.Group, consensus.Links, consensus.LinkMonitor, consensus.States.Memory, static () =>
                    null
                ),
                leaves
            ),
            First.Group,
            Net.Pool,
            StubNetwork.Find
        );
        Directory = new(this[1].KeysOf(GroupDirectory.Service), this[1].KeysOf(GroupDirectory.Service));
        Router = new(LocalOf(First, this[1]), Directory, Peers);
        Sites = new(
            First.Group.Directory,
            () =>
                Task.FromResult<IReadOnlyList<MemberStatus>>([
                    .. UpTo(5).Where(First.Status.HasMember).Select(static node => new MemberStatus { Node = node }),
                ]),
            Seconds(300)
        );
        Surveyor = new(Directory, Peers, Sites, static () => Task.FromResult(new Dictionary<GroupId, IReadOnlySet<NodeId>>()));
        Others.ForEach(node => node.Serve = request => this[request.Group.Value].Serve(request));
        ShowFirst(leader: 1, [1, 2, 3], 4, 5);
    }

    public StubNetwork Net { get; } = new();

    public StubGroup First { get; } = new(GroupInfo.First);

    public GroupPeers Peers { get; }

    public GroupDirectory Directory { get; }

    public GroupRouter Router { get; }

    public GroupSites Sites { get; }

    public GroupSurveyor Surveyor { get; }

    public List<StubNode> Others => [Net[2], Net[3], Net[4], Net[5]];

    public MemoryGroup this[ulong group] => CollectionsMarshal.GetValueRefOrAddDefault(_states, new(group), out _) ??= new();

    public static async Task<WetwareNode> StartNodeAsync()
    {
        var node = await WetwareNode.StartAsync(
            WetwareOptions.Default with
            {
                DataFolder = "ww-data",
                Listen = ["127.0.0.1:0"],
                Open = true,
                Insecure = true,
                FoundAfter = TimeSpan.Zero,
            }
        );
        await Expect.UntilAsync(3, () => node.IsReady);
        return node;
    }

    /// <summary>Creates the cluster with the options and the clock of a real node, which is started for that and stopped at once.</summary>
    public static async Task<StubCluster> CreateAsync()
    {
        await using var node = await StartNodeAsync();
        return new(node.Consensus, leaves: false);
    }

    public StubCluster Another(bool leaves = false) => new(_consensus, leaves);

    public LocalGroup LocalOf(StubGroup group, MemoryGroup state) => new(new(group.Group, _consensus, Net.Pool), state, null);

    public void ShowFirst(int leader, int[] voters, params int[] learners)
    {
        First.Show(leader, voters, learners);
        Show(First.Status, 2, 3, 4, 5);
    }

    /// <summary>
    /// Stores a group's placement in the directory, and makes the nodes in <c>replicas</c> report a replica that agrees with it.
    /// </summary>
    public async Task<GroupPlace> PlaceAsync(GroupPlace place, int leader = 0, params int[] replicas)
    {
        this[1]
            .Commit(
                QueueOperation.Put(GroupDirectory.KeyOf(place.Id), place.Encode()),
                QueueOperation.Put(GroupDirectory.Version.ToArray(), default)
            );
        Show(
            First.Status with
            {
                Group = place.Id,
                Leader = Id(leader),
                IsReady = leader > 0,
                Voters = place.Wanted,
                Learners = [],
                Applied = new(GroupEpoch.Start(place.Epoch)),
            },
            replicas
        );
        return await ReadAsync(place.Id);
    }

    public async Task<GroupPlace> ReadAsync(GroupId group) => (await Directory.ReadAsync()).Single(one => one.Id == group);

    public void Edit(int node, GroupId group, Func<GroupStatus, GroupStatus> change) =>
        Net[node].Replicas[group] = change(Net[node].Replicas[group]);

    /// <summary>Makes status requests fail at exactly these members.</summary>
    public void Silence(params int[] nodes) =>
        Others.ForEach(node => node.Fails = nodes.Any(one => Net[one] == node) ? StubCall.Status : null);

    /// <summary>
    /// Creates a queue with a message, and enters it in group 1's directory of queues. Without <c>isEntered</c>, it has no entry, like a
    /// queue that has lost the race for its name.
    /// </summary>
    public QueueId AddQueue(ulong group, string name, bool isEntered = true)
    {
        var id = this[group].Execute(QueueCommand.CreateQueue(name, default)).Queue;
        this[group].Commit(QueueOperation.Enqueue(id, new byte[1]));
        if (group > 1 && isEntered)
        {
            this[1].Commit(QueueOperation.Put(DirectoryKey.Of(name), QueueIdCodec.Encode(id with { Group = new(group) })));
        }

        return id;
    }

    private void Show(GroupStatus status, params int[] nodes)
    {
        Others.ForEach(node => node.Replicas.Remove(status.Group));
        Array.ForEach(nodes, node => Net[node].Replicas[status.Group] = status with { Node = Id(node) });
    }
}
