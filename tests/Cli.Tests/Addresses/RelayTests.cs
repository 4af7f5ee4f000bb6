using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Addresses;

/// <summary>Two nodes that cannot reach each other, and a third that both can reach.</summary>
[Long]
public sealed class RelayTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Peers_that_cannot_reach_each_other_are_connected_by_one_that_both_reach()
    {
        Assert.SkipUnless(Namespaces.IsPossible, "needs root and ip");
        using var net = new Namespaces();
        using var middle = Node("r", net.Middle, "0.0.0.0");
        await middle.StartAsync();
        using var left = Node("a", net.Left, "10.77.1.2", $"/ip4/10.77.1.1/tcp/{middle.Port}/p2p/{middle.Peer}");
        await left.StartAsync();
        using var right = Node("b", net.Right, "10.77.2.2", $"/ip4/10.77.2.1/tcp/{middle.Port}/p2p/{middle.Peer}");
        await right.StartAsync();

        // The left node stores an anchor on the right one, so it must find a path through the middle node.
        var inside = Namespaces.Launcher(net.Left);
        await Patience.Until(
            () => Ww.RunUnderAsync(inside, "ls", "--join", left.Address),
            static list => list.OutputLines.Count == 3,
            "three peers in the table"
        );
        var stored = await Ww.RunUnderAsync(inside, "anchor", "put", $"/{right.Peer}/greeting", "hello", "--join", left.Address);
        Assert.True(stored.Code == 0, $"{stored}\n-- left\n{left.Log}\n-- middle\n{middle.Log}");
        var read = await Ww.RunUnderAsync(
            Namespaces.Launcher(net.Right),
            "anchor",
            "get",
            $"/{right.Peer}/greeting",
            "--join",
            right.Address
        );
        Assert.Contains("hello", read.Succeeded().Output, StringComparison.Ordinal);

        // A client also reaches the right node through the middle one.
        var through = $"/ip4/10.77.1.1/tcp/{middle.Port}/p2p/{middle.Peer}/p2p-circuit/p2p/{right.Peer}";
        (await Ww.RunUnderAsync(inside, "status", "--join", through)).Succeeded();
        (await Ww.RunUnderAsync(inside, "status", "--join", right.Address, "--timeout", "2")).Refused(3, "cannot connect");
    }

    private WwNode Node(string name, string place, string ip, string? join = null) =>
        new(name, _folder.FullPath, join) { Ip = ip, Launcher = Namespaces.Launcher(place) };
}
