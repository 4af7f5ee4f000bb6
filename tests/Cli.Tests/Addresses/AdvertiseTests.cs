using Wetware.Cli.Tests.Programs;
using Wetware.Fuzz.Processes;

namespace Wetware.Cli.Tests.Addresses;

/// <summary>Nodes whose advertised address differs from their listen address.</summary>
[Long]
public sealed class AdvertiseTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_node_is_reachable_by_its_advertised_host_name()
    {
        using var first = new WwNode("a", _folder.FullPath);
        await first.StartAsync();
        using var second = new WwNode("b", _folder.FullPath, first.Address) { Advertised = static port => $"/dns4/localhost/tcp/{port}" };
        await second.StartAsync();
        Assert.StartsWith("/dns4/localhost/tcp/", second.Address, StringComparison.Ordinal);
        await second.Log.FirstAsync(
            static line => line.Contains("listening on /ip4/127.0.0.1/", StringComparison.Ordinal),
            "its own address"
        );
        await Patience.Until(first.StatusAsync, static status => status?.Voters.Length == 2, "two voters");
        // Gossip heartbeats are sent to the address that the advertised name resolves to, and come from that address.
        await Patience.Until(() => Ww.RunAsync("ls", "--join", second.Address), list => list.OutputLines.Count == 2, "both in the table");
    }

    [Theory]
    [InlineData("/ip4/0.0.0.0/tcp/9000")]
    [InlineData("/ip6/::/tcp/9000")]
    public async Task An_address_that_names_no_machine_cannot_be_advertised(string address) =>
        (await Ww.RunAsync("config", "check", "--advertise", address)).Refused(2, "names no machine");

    [Theory]
    [InlineData("/ip4/127.0.0.1/tcp/9000/p2p-circuit", "name the relay")]
    [InlineData("/ip4/192.0.2.1/tcp/9000/p2p/QmNUbnFYw7Zy8B2gq3Xr3f3bXTAmX1JfRAYr1EHVoAJCnz/p2p-circuit", "could join this cluster")]
    public async Task A_relay_must_have_a_name_and_must_not_open_the_node_by_accident(string address, string why) =>
        (await Ww.RunAsync("config", "check", "--advertise", address)).Refused(2, why);

    [Fact]
    public async Task Nodes_that_accept_no_connections_are_members_through_a_relay()
    {
        using var relay = new WwNode("relay", _folder.FullPath);
        await relay.StartAsync();
        // Both nodes advertise only the relay, so no other node knows their own ports.
        using var first = new WwNode("a", _folder.FullPath, relay.Address) { Advertised = _ => relay.Address + "/p2p-circuit" };
        using var second = new WwNode("b", _folder.FullPath, relay.Address) { Advertised = _ => relay.Address + "/p2p-circuit" };
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        await Patience.Until(relay.StatusAsync, static status => status?.Voters.Length == 3, "three voters");
        await Patience.Until(() => Ww.RunAsync("ls", "--join", first.Address), list => list.OutputLines.Count == 3, "all in the table");
        (await Ww.RunAsync("kv", "put", "a", "b", "--join", first.Address)).Succeeded();

        // After a restart of the relay, the reservations are made again.
        relay.Kill();
        await relay.StartAsync();
        await Patience.Until(() => Ww.RunAsync("kv", "get", "a", "--join", second.Address), static got => got.Code == 0, "the key");
    }

    [Fact]
    public async Task A_node_with_an_unreachable_address_gets_an_error_and_does_not_become_a_member()
    {
        using var first = new WwNode("a", _folder.FullPath);
        await first.StartAsync();
        // No node listens there.
        var elsewhere = $"/ip4/127.0.0.1/tcp/{Ports.Take()}";
        var start = Ww.StartInfo([
            "start",
            "--listen",
            $"/ip4/127.0.0.1/tcp/{Ports.Take()}",
            "--data",
            Path.Combine(_folder.FullPath, "b"),
            "--join",
            first.Address,
            "--advertise",
            elsewhere,
        ]);
        using var second = Ww.Start(start);
        try
        {
            var log = new Lines("the log of b");
            _ = log.ReadAsync(second.StandardError);
            var line = await log.FirstAsync(static line => line.Contains("--advertise", StringComparison.Ordinal), "the advice");
            Assert.Contains($"cannot reach this node at {elsewhere}", line, StringComparison.Ordinal);
            var told = $"cannot be reached at {elsewhere}";
            await first.Log.FirstAsync(line => line.Contains(told, StringComparison.Ordinal), "a line of the leader");
            // The note in the status appears after the log line, so poll for it.
            var status = await Patience.Until(
                first.StatusAsync,
                status => status?.Note.Contains(told, StringComparison.Ordinal) == true,
                "the note"
            );
            Assert.Equal(1, status!.Voters.Length + status.Learners.Length);
        }
        finally
        {
            second.Kill();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_member_that_restarts_with_an_unreachable_address_says_so_until_others_reach_it(bool isFounder)
    {
        using var first = new WwNode("a", _folder.FullPath);
        await first.StartAsync();
        using var second = new WwNode("b", _folder.FullPath, first.Address);
        await second.StartAsync();
        await Patience.Until(first.StatusAsync, static status => status?.Voters.Length == 2, "two voters");
        var (node, other) = isFounder ? (first, second) : (second, first);
        node.Kill();
        var port = Ports.Take();
        await node.StartAsync(null, "--advertise", $"/ip4/127.0.0.1/tcp/{port}");

        var told = $"no other member can connect to this node at /ip4/127.0.0.1/tcp/{port}/p2p/{node.Peer}";
        await node.Log.FirstAsync(line => line.Contains(told, StringComparison.Ordinal), "a line of the node");
        Assert.Contains(told, await StatusAsync(node), StringComparison.Ordinal);
        Assert.Contains($"member {node.Peer} cannot be reached at", await StatusAsync(other), StringComparison.Ordinal);
        (await Ww.RunAsync("kv", "put", "a", "b", "--join", $"/ip4/127.0.0.1/tcp/{node.Port}")).Succeeded();

        using var door = new Door(port, node.Port);
        await Patience.Until(() => StatusAsync(node), static text => !text.Contains("can connect", StringComparison.Ordinal), "its end");
        Assert.DoesNotContain("cannot be reached", await StatusAsync(other), StringComparison.Ordinal);
    }

    private static async Task<string> StatusAsync(WwNode node) =>
        (await Ww.RunAsync("status", "--join", $"/ip4/127.0.0.1/tcp/{node.Port}")).Output;
}
