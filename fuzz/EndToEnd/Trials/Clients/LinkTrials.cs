using System.Collections.Immutable;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus.Joining;
using Wetware.Protocol.Health;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Clients;

/// <summary>
/// Checks when a client stays with its node, and when it fails over to another. The client first connects to node 2, which by default tells
/// it the address of node 3.
/// </summary>
internal static class LinkTrials
{
    private const double OutageSeconds = 20;

    public static async Task LinksAsync(Trial trial)
    {
        await IdleAsync();
        await LeaderlessAsync(moves: true, static (_, _) => { });
        await LeaderlessAsync(moves: false, static (_, link) => link.KeepsNode = true);
        await LeaderlessAsync(moves: false, static (net, _) => net[3].Leader = 0);
        await LeaderlessAsync(moves: false, static (net, _) => net[3].AbsentServices = ["preferred"]);
        await LeaderlessAsync(moves: true, static (net, _) => net[3].AbsentServices = ["preferred"], absent: ["preferred"]);
        await AliasAsync();

        // The client first checks a silent node after 0.5 s. It then waits 1 s if the silent node was a leader and the other node follows a
        // different leader, and 5 s otherwise.
        await FrozenAsync(1.5, static net => net[2].Leader = 2);
        await FrozenAsync(1.5, static net => net[2].LeadsOthers = true);
        await FrozenAsync(5.5, static _ => { });
        await FrozenAsync(5.5, static net => net[2].Leader = net[3].Leader = 2, slack: 0.1);
        await FrozenAsync(6.5, static net => (net[2].Leader, net[3].Leader, net[3].Delays[StubCall.Login]) = (2, 0, 1), slack: 1.3);
        await BusyAsync();
        await UnsuitableAsync([History - 1], "before 'ww recover'");
        await UnsuitableAsync([], "has not joined");
        await RedialAsync(trial);
        await RaceAsync();
        await NewClusterAsync();
    }

    /// <summary>
    /// However long the cluster is down, the client reconnects when the cluster returns, and dials at a bounded rate meanwhile.
    /// </summary>
    public static async Task LongOutageAsync(Trial trial)
    {
        var net = new StubNetwork();
        await using var link = await ConnectAsync(net);
        net[3].Kill();
        net[2].Kill();
        await TakesAsync(OutageSeconds, Expect.FailsAsync(FailureReason.Unavailable, link.RenewAsync(link.Current, default).AsTask()));
        Expect.Says("cannot connect", link.Outage?.Message);
        await PassAsync(trial.Between(80, 120));
        Expect.That(net.Intervals(StubCall.Dial, 3)[7..].All(static pause => pause is > 1 and < 3.3));
        net[3].IsDown = false;
        await Expect.WithinAsync(3.3, link.RenewAsync(link.Current, default).AsTask());
    }

    public static void Addresses(Trial trial)
    {
        var known = new KnownNodes([AddressOf(1)]);
        var learned = new HashSet<int>();
        for (var round = 0; round < 3; round++)
        {
            var (named, leader) = (trial.Some([2, 3, 4, 5]), trial.Between(0, 1));
            known.Learn(new(Id(leader), false, false, [], [.. named.Select(static one => (AddressOf(one), PeerOf(one)))]));
            learned = [.. named, .. leader == 0 ? learned : []];
            Expect.Same(learned.Except([2]).Select(PeerOf), known.Others(AddressOf(1), PeerOf(2)).Select(static one => one.Peer));
        }

        var firsts = Enumerable.Range(0, 100).Select(_ => known.Candidates(AddressOf(1), PeerOf(1))[0].Peer);
        Expect.Same(learned.Select(PeerOf).DefaultIfEmpty(), firsts.Distinct());
    }

    private static async Task<ClusterLink> ConnectAsync(
        StubNetwork net,
        bool prefers = false,
        int[]? named = null,
        params Multiaddr[] given
    )
    {
        net[2].Names = named ?? [3];
        var dialer = net.Dialer with { PreferredServices = prefers ? ["preferred"] : [] };
        var link = new ClusterLink(await dialer.DialAsync(AddressOf(2), default, default), dialer, given, Seconds(OutageSeconds), new());
        await PassAsync(0.002);
        net.Calls.Clear();
        return link;
    }

    private static async Task ExpectAtAsync(int node, StubNetwork net, ClusterLink link)
    {
        await PassAsync();
        Expect.Equal(PeerOf(node), link.Remote.Peer);
        Expect.Same([node], net.Connected);
        var waiting = link.RenewAsync(link.Current, default).AsTask();
        await TakesAsync(0, link.DisposeAsync().AsTask());
        await GivesAsync(false, 0, waiting);
        await link.DisposeAsync();
        net.Calls.Clear();
        await PassAsync(1);
        Expect.That(!net.Connected.Any() && net.Calls.Count == 0);
    }

    private static async Task IdleAsync()
    {
        var net = new StubNetwork();
        var link = await ConnectAsync(net, named: []);
        await GivesAsync(false, 0, link.LeavesAsync(link.Current, default));
        Expect.InOrder([History], await link.GetLineageAsync(default));
        net[2].Names = [4];
        await PassAsync(1.2);
        net[2].Fails = StubCall.Directions;
        await PassAsync(1);
        Expect.Equal((4, PeerOf(4), null), (net.Calls.Count, link.Learned.Single().Peer, link.Outage));
        await ExpectAtAsync(2, net, link);
    }

    private static async Task LeaderlessAsync(bool moves, Action<StubNetwork, ClusterLink> arrange, string[]? absent = null)
    {
        var net = new StubNetwork();
        net[2].AbsentServices = absent ?? [];
        net[3].Names = [2];
        var link = await ConnectAsync(net, prefers: true);
        var before = link.Current;
        arrange(net, link);
        await PassAsync(1.1);
        net[2].Leader = 0;
        await PassAsync(0.45);
        Expect.Equal(ConditionKind.NoLeader, link.Outage?.Kind);
        await GivesAsync(
            moves,
            moves ? 0.25
                : link.KeepsNode ? 0
                : 3.25,
            link.LeavesAsync(before, default)
        );
        await PassAsync(1);
        Expect.That(before.IsLost == moves && net.Intervals(StubCall.Dial, 3).All(static pause => pause is > 0.75 and < 0.9));
        if (moves)
        {
            await GivesAsync(true, 0, link.LeavesAsync(before, default));
            await GivesAsync(true, 0, link.RenewAsync(before, default).AsTask());
        }

        link.KeepsNode = true;
        await ExpectAtAsync(moves ? 3 : 2, net, link);
    }

    /// <summary>Another address of the same node is not a failover target.</summary>
    private static async Task AliasAsync()
    {
        var net = new StubNetwork();
        net[2].Leader = 0;
        net[3].Peer = PeerOf(2);
        var link = await ConnectAsync(net, named: [], given: AddressOf(3));
        await PassAsync(1);
        await ExpectAtAsync(2, net, link);
    }

    private static async Task FrozenAsync(double seconds, Action<StubNetwork> arrange, double slack = Instant)
    {
        var net = new StubNetwork();
        arrange(net);
        var link = await ConnectAsync(net);
        net[2].IsFrozen = true;
        await TakesAsync(seconds, link.RenewAsync(link.Current, default).AsTask(), slack);
        await ExpectAtAsync(3, net, link);
    }

    /// <summary>The client stays with a node that is slow to answer its liveness check, as long as that node answers other calls.</summary>
    private static async Task BusyAsync()
    {
        var net = new StubNetwork();
        net[2].Leader = 2;
        net[2].Delays[StubCall.Directions] = 100;
        var link = await ConnectAsync(net);
        for (var call = 0; call < 10; call++)
        {
            await PassAsync(0.7);
            await PeerStatus.AskAsync(link.Remote.Consensus, all: false, default);
        }

        net[2].IsFrozen = true;
        await TakesAsync(1, link.RenewAsync(link.Current, default).AsTask(), slack: 0.3);
        net[3].IsFrozen = true;
        await PassAsync(1);
        await ExpectAtAsync(3, net, link);
    }

    private static async Task UnsuitableAsync(ImmutableArray<ulong> clusters, string reason)
    {
        var net = new StubNetwork();
        net[2].Clusters = [History, History - 1];
        net[3].Clusters = clusters;
        await using var link = await ConnectAsync(net);
        net[2].Kill();
        await PassAsync(0.02);
        Expect.Says(reason, link.Outage?.Message);
        Expect.Same([], net.Connected);
    }

    /// <summary>
    /// The timeout of each redial doubles, up to the dialer's timeout. If no node has the preferred service, the client accepts another
    /// node.
    /// </summary>
    private static async Task RedialAsync(Trial trial)
    {
        var net = new StubNetwork();
        var link = await ConnectAsync(net);
        net[3].IsFrozen = true;
        net[2].Kill();
        await PassAsync(18);
        Expect.InOrder([2, 4, 5, 5], net.Intervals(StubCall.Dial, 3).Select(static seconds => (int)seconds));
        await TakesAsync(0, link.DisposeAsync().AsTask());
        foreach (var hasPreferred in trial.Shuffle([true, false]))
        {
            net = new();
            net[3].AbsentServices = ["preferred"];
            net[4].Delays[StubCall.Login] = 0.5;
            net[4].IsDown = !hasPreferred;
            link = await ConnectAsync(net, prefers: true, named: [3, 4]);
            net[2].Delays[StubCall.Directions] = 9;
            await PassAsync(0.6);
            net[2].Kill();
            await Expect.WithinAsync(0.65, link.RenewAsync(link.Current, default).AsTask());
            await ExpectAtAsync(hasPreferred ? 4 : 3, net, link);
        }
    }

    /// <summary>Dials begin 0.1 s apart, and the first successful dial cancels the others.</summary>
    private static async Task RaceAsync()
    {
        var net = new StubNetwork();
        int[] others = [3, 4, 5, 6];
        Array.ForEach(others, node => net[node].Delays[StubCall.Login] = 0.15);
        var link = await ConnectAsync(net, named: others);
        net[2].Kill();
        await GivesAsync(true, 0.15, link.RenewAsync(link.Current, default).AsTask());
        var dialed = net.Take(StubCall.Dial);
        Expect.Equal(2, dialed.Length);
        await ExpectAtAsync(dialed[0], net, link);
    }

    /// <summary>
    /// A client whose node is in no cluster yet fails over to any node. It learns the cluster's identity once that node has joined one.
    /// </summary>
    private static async Task NewClusterAsync()
    {
        var net = new StubNetwork();
        net[2].Clusters = net[3].Clusters = [];
        await using var link = await ConnectAsync(net);
        net[2].Kill();
        await PassAsync();
        net[3].Clusters = [History];
        Expect.InOrder([History], await link.GetLineageAsync(default));
        await PassAsync(0.5);
        Expect.Equal(History, link.Current.Incarnation.Id);
    }
}
