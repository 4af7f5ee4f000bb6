using Wetware.Client.Identity;
using Wetware.Core.Identity;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Nodes that start with identical options must create exactly one cluster.</summary>
internal static class BootstrapDrills
{
    private const string Founded = "founded a new cluster";

    /// <summary>
    /// The nodes start in any order, among partitions, crashes and pauses. Before there is a cluster, disks are wiped too.
    /// </summary>
    public static async Task SameSettingsAsync(Drill drill)
    {
        drill.HasTrouble = true;
        var count = drill.Pick(1, 2, 3, 3, 4, 5, 6);
        var expected = drill.Coin() ? count : drill.Random.Between(1, count);
        var nodes = Prepare(drill, count, expected);
        var quorum = Math.Max(expected, (count / 2) + 1);
        drill.Cluster.Latency = TimeSpan.FromMilliseconds(drill.Pick(0.25, 5, 30));
        var late = nodes.OrderBy(_ => drill.Random.Next()).ToList();
        foreach (var node in late[..(quorum - 1)])
        {
            node.Host.Start();
            await Task.Delay(drill.Pick(0, 100, 3_000));
        }

        if (quorum > 1)
        {
            await Expect.UntilAsync(20, () => late[0].SaysAsync(ConditionKind.NotJoined, $"{quorum - 1} of the {quorum} nodes"));
            await Task.Delay(drill.Pick(0, 7_000));
            Expect.That(!await late[0].IsReadyAsync() && Foundings(nodes) == 0);
        }

        for (var steps = drill.Pick(0, 10, 40); steps > 0; steps--)
        {
            Disturb(drill, drill.Pick(nodes), mayRestart: quorum == count);
            await Task.Delay(drill.Pick(1, 30, 200, 2_000));
        }

        drill.Cluster.Heal();
        drill.Cluster.Latency = TimeSpan.FromMilliseconds(0.25);
        late.FindAll(static node => !node.Host.IsRunning).ForEach(static node => node.Host.Start());
        await UseAsync(drill);
        Expect.That(Foundings(nodes) <= 1);
    }

    /// <summary>Nodes without data join an existing cluster if they can reach it, and otherwise wait for it.</summary>
    public static async Task EmptyCopiesAsync(Drill drill)
    {
        drill.HasTrouble = true;
        var nodes = Prepare(drill, 3, expected: 3);
        nodes.ForEach(static node => node.Host.Start());
        await UseAsync(drill);
        var wiped = drill.Coin() ? nodes.Single(static node => node.CountLogged(Founded) > 0) : drill.Pick(nodes);
        await drill.ReconnectAsync(drill.Pick(drill.Besides(wiped)));
        wiped.LoseDisk();
        drill.Isolate(wiped);
        wiped.Host.Start();
        await Task.Delay(30_000);
        Expect.That(await wiped.SaysAsync(ConditionKind.NotJoined, "1 of the 3 nodes") && !await wiped.IsReadyAsync());
        drill.Cluster.Heal();
        await drill.SettleAsync(seconds: 60);

        // As in a surge deployment: the three new nodes are enough to found a cluster, but their join list also names an existing member.
        var added = Prepare(drill, 3, expected: 3, drill.Pick(nodes).Address);
        added.ForEach(static node => node.Host.Start());
        await drill.SettleAsync(seconds: 60);
        Expect.Equal(1, Foundings(drill.Nodes));
    }

    /// <summary>A closed cluster is founded as quickly as an open one, although no node knows the policy before.</summary>
    public static async Task ClosedFoundingAsync(Drill drill)
    {
        using var authority = PeerKey.Create();
        drill.Close(authority);
        var nodes = Prepare(drill, 3, expected: 3);
        List<string> peers = [];
        foreach (var node in nodes)
        {
            using var key = PeerKey.Create();
            var pem = key.ToPem();
            peers.Add(key.Peer.ToString());
            node.BeforeStart = () =>
            {
                Directory.CreateDirectory(DrillNode.Folder);
                PrivateFile.Write(Drill.KeyFile, pem);
                drill.Certify(MembershipCertificate.NodeRole);
            };
        }

        var allowed = drill.Coin() ? peers : [];
        foreach (var node in nodes)
        {
            node.Options = node.Options with { Allow = allowed };
            node.Host.Start();
        }

        await Expect.UntilAsync(12, () => Foundings(nodes) == 1);
        await UseAsync(drill);
    }

    /// <summary>
    /// Adds hosts that do not run yet. They share one join list, which has the names or addresses of all of them, and <c>further</c>.
    /// </summary>
    private static List<DrillNode> Prepare(Drill drill, int count, int expected, params string[] further)
    {
        var nodes = Enumerable.Range(0, count).Select(_ => new DrillNode(drill, drill.Options)).ToList();
        var hasNames = drill.Coin();
        string[] join = [.. nodes.Select(node => hasNames ? $"{node.Host.Name}:8822" : node.Address), .. further];
        foreach (var node in nodes)
        {
            node.LoseDisk();
            node.Options = drill.Options with { Join = join, ExpectedNodes = expected };
        }

        drill.Nodes.AddRange(nodes);
        return nodes;
    }

    /// <summary>
    /// Applies a random fault. A restarted node forgets its vote for a founder, which is safe only if founding needs every node's vote.
    /// </summary>
    private static void Disturb(Drill drill, DrillNode node, bool mayRestart)
    {
        if (!node.Host.IsRunning)
        {
            node.Host.Start();
            return;
        }

        var other = drill.Pick(drill.Nodes);
        switch (drill.Random.Between(0, 6))
        {
            case 0:
                drill.Cluster.Partition([.. drill.Nodes.Where(_ => drill.Coin()).Select(static one => one.Host)]);
                break;
            case 1 when other != node:
                drill.Cluster.Cut(node.Host, other.Host);
                break;
            case 2 when mayRestart:
                node.Host.Kill();
                break;
            case 3 when mayRestart && drill.Nodes.TrueForAll(static one => one.Host.IsRunning && one.Groups is [{ Voters: [] }]):
                node.LoseDisk();
                break;
            case 4:
                node.Host.Pause();
                break;
            default:
                drill.Cluster.Heal();
                break;
        }
    }

    private static async Task UseAsync(Drill drill)
    {
        foreach (var node in drill.Nodes)
        {
            await Expect.UntilAsync(60, node.IsReadyAsync);
        }

        Expect.Equal(1, drill.Nodes.DistinctBy(static node => node.Host.Node!.Consensus.Group.Directory.History).Count());
        Expect.That(drill.Nodes.TrueForAll(static node => node.Refusal is null && node.CountLogged("another cluster with the same") == 0));
        drill.Client = await drill.ConnectAsync(drill.Pick(drill.Nodes));
        await drill.Traffic.OpenAsync(drill.Session);
        await drill.SettleAsync(seconds: 60);
    }

    private static int Foundings(List<DrillNode> nodes) => nodes.Sum(static node => node.CountLogged(Founded));
}
