using System.Diagnostics;
using System.Text.Json.Nodes;
using Wetware.Cli.Tests.Programs;
using Wetware.Tooling.Processes;

namespace Wetware.Cli.Tests.Addresses;

/// <summary>Each process runs in a network namespace of the test, so no packet reaches a real network.</summary>
[Long]
public sealed class LanDiscoveryTests : IDisposable
{
    private static readonly string[] s_lan = ["--open", "--discover", "lan"];

    private readonly Namespaces _net = Open();
    private readonly Folder _folder = new();
    private readonly List<WwWatch> _nodes = [];

    public void Dispose()
    {
        foreach (var node in _nodes)
        {
            node.Dispose();
        }

        _net.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Machines_that_start_together_form_one_cluster_which_a_client_finds()
    {
        var nodes = await Task.WhenAll(StartAsync(_net.Left, ":8822", s_lan), StartAsync(_net.Middle, ":8822", s_lan));
        await UntilMembersAsync(_net.Left, 2);
        Assert.Single(nodes, static node => node.Error.ToString().Contains("founded a new cluster", StringComparison.Ordinal));
        Assert.Equal(2, (await RunAsync(_net.Right, "ls", "--discover", "lan")).Succeeded().OutputLines.Count);
        Assert.Equal(2, (await RunAsync(_net.Left, "ls", "--discover", "lan")).Succeeded().OutputLines.Count);
    }

    [Fact]
    public async Task A_node_that_starts_before_its_link_is_up_can_be_joined()
    {
        _net.SetLeftLink(isUp: false);
        await StartAsync(_net.Left, ":8822", s_lan);
        _net.SetLeftLink(isUp: true);
        await StartAsync(_net.Middle, ":8822", s_lan);
        await UntilMembersAsync(_net.Middle, 2);
    }

    [Fact]
    public async Task Two_clusters_that_were_founded_apart_become_one()
    {
        _net.SetLeftLink(isUp: false);
        await Task.WhenAll(
            from name in new[] { _net.Left, _net.Middle }
            from port in Enumerable.Range(8822, 2)
            select StartAsync(name, $":{port}", s_lan)
        );
        await UntilMembersAsync(_net.Left, 2);
        await UntilMembersAsync(_net.Middle, 2);
        _net.SetLeftLink(isUp: true);
        await UntilMembersAsync(_net.Left, 4);
    }

    [Fact]
    public async Task The_bare_flag_and_a_node_on_loopback_send_nothing_to_the_network_and_say_so()
    {
        using var watch = new WwWatch(In(_net.Middle, "cluster", "ls", "--json", "--discover", "lan"));
        await watch.Error.FirstAsync(static line => line.Contains("watching", StringComparison.Ordinal), "its start");
        var nodes = await Task.WhenAll(
            StartAsync(_net.Left, "/ip4/0.0.0.0/tcp/8822", "--open", "--discover"),
            StartAsync(_net.Right, "127.0.0.1:8822", "--discover", "lan", "--discover", "10.77.2.0/29")
        );
        Assert.Contains("use --discover lan", nodes[0].Error.ToString(), StringComparison.Ordinal);
        Assert.Contains("listens only on loopback", nodes[1].Error.ToString(), StringComparison.Ordinal);
        Assert.Single((await RunAsync(_net.Left, "ls", "--discover")).Succeeded().OutputLines);

        var counters = await Ww.RunAsync(ChildProcess.Describe("ip", ["netns", "exec", _net.Middle, "cat", "/proc/net/snmp"]), "cat");
        Assert.Equal("0", counters.OutputLines.Last(static line => line.StartsWith("Udp:", StringComparison.Ordinal)).Split(' ')[2]);
        await RunAsync(_net.Left, "ls", "--discover", "lan", "--namespace", "marker", "--timeout", "2");
        Assert.Equal("marker", (string?)JsonNode.Parse(await watch.SaysAsync("{", ""))!["namespace"]);
    }

    [Fact]
    public async Task A_closed_cluster_neither_admits_a_stranger_nor_waits_for_it()
    {
        using var friend = Core.Identity.PeerKey.Create();
        await StartAsync(_net.Left, ":8822", s_lan);
        var closed = await StartAsync(_net.Middle, ":8822", "--discover", "lan", "--allow", friend.Peer.ToString());
        Assert.Contains("discovery ignores the node at 10.77.1.2", closed.Error.ToString(), StringComparison.Ordinal);
        Assert.Equal(3, (await RunAsync(_net.Right, "ls", "--discover", "lan", "--timeout", "3")).Code);
        await StartAsync(_net.Right, ":8822", s_lan);
        Assert.Single((await RunAsync(_net.Right, "ls")).Succeeded().OutputLines);
        Assert.Single((await RunAsync(_net.Left, "ls")).Succeeded().OutputLines);
    }

    private static Namespaces Open()
    {
        Assert.SkipUnless(Namespaces.IsPossible, "needs root and ip");
        return new();
    }

    private static ProcessStartInfo In(string name, params string[] arguments)
    {
        var start = Ww.StartInfo(arguments);
        Ww.Under(Namespaces.Launcher(name), start);
        return start;
    }

    private static Task<Ended> RunAsync(string name, params string[] arguments) => Ww.RunUnderAsync(Namespaces.Launcher(name), arguments);

    private Task<Ended> UntilMembersAsync(string name, int count) =>
        Patience.Until(
            () => RunAsync(name, "member", "ls", "--json"),
            ended => ended.OutputLines.Count == count,
            $"{count} members",
            () => string.Join('\n', _nodes.Select(static node => node.Error))
        );

    private async Task<WwWatch> StartAsync(string name, string listen, params string[] more)
    {
        var node = new WwWatch(
            In(name, ["start", "--data", Path.Combine(_folder.FullPath, $"{_nodes.Count}"), "--listen", listen, .. more])
        );
        _nodes.Add(node);
        await node.SaysAsync("ready", "");
        return node;
    }
}
