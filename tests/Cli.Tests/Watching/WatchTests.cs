using System.Text.Json;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;

namespace Wetware.Cli.Tests.Watching;

/// <summary><c>ww ls --watch</c> while nodes join, die and return.</summary>
[Long]
public sealed class WatchTests : IDisposable
{
    private readonly Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Peers_that_join_restart_and_die_are_reported_and_an_interrupt_is_not_a_failure()
    {
        using var one = new WwNode("one", _folder.FullPath);
        await one.StartAsync();
        using var watch = new WwWatch("ls", "--watch", "--join", one.Address);
        await watch.SaysAsync("  /", Peer(one));

        using var two = new WwNode("two", _folder.FullPath, join: one.Address);
        await two.StartAsync();
        await watch.SaysAsync("+ /", Peer(two));
        two.Kill();
        await watch.SaysAsync("- /", Peer(two));
        var name = NodeName.Of(PeerId.Parse(two.Peer));
        string[] news = [$"node {name} joined", $"node {name} is suspected", $"node {name} is declared dead"];
        await Patience.Until(() => Task.FromResult(one.Log.ToString()), log => news.All(log.Contains), "the log to say the same");

        Assert.Equal(0, await watch.InterruptAsync());
        Assert.Equal("", watch.Error.ToString());
    }

    [Fact]
    public async Task When_its_node_dies_it_continues_with_another_and_prints_only_differences()
    {
        using var one = new WwNode("one", _folder.FullPath);
        await one.StartAsync();
        using var two = new WwNode("two", _folder.FullPath, join: one.Address);
        await two.StartAsync();
        using var watch = new WwWatch("ls", "--watch", "--json", "--join", one.Address);
        await watch.Output.FirstAsync(line => Is(line, "present", one) || Is(line, "joined", one), "the first node");
        await watch.Output.FirstAsync(line => Is(line, "present", two) || Is(line, "joined", two), "the second node");

        one.Kill();
        await watch.Error.FirstAsync(line => line.StartsWith($"ww: lost {one.Address}", StringComparison.Ordinal), "the loss");
        await watch.Error.FirstAsync(
            line => line.StartsWith("ww: continuing with", StringComparison.Ordinal) && line.Contains(Peer(two), StringComparison.Ordinal),
            "the next node"
        );
        await watch.Output.FirstAsync(line => Is(line, "left", one), "the first node's end");

        Assert.Equal(0, await watch.InterruptAsync());
        Assert.Equal(3, watch.Output.ToString().Split('\n').Length);
    }

    [Fact]
    public async Task Without_a_node_it_fails_with_an_error()
    {
        using var node = new WwNode("only", _folder.FullPath);
        await node.StartAsync();
        using var watch = new WwWatch("ls", "--watch", "--timeout", "7", "--join", node.Address);
        await watch.SaysAsync("  /", Peer(node));
        node.Kill();
        Assert.Equal(3, await watch.EndAsync());
        var complaints = watch.Error.ToString();
        Assert.Contains($"ww: lost {node.Address}", complaints, StringComparison.Ordinal);
        Assert.Contains("waited 7 s for another node", complaints, StringComparison.Ordinal);
        Ended.NoTrace(complaints);
    }

    [Fact]
    public async Task A_node_that_hangs_is_lost_too()
    {
        using var node = new WwNode("hung", _folder.FullPath);
        await node.StartAsync();
        using var watch = new WwWatch("ls", "--watch", "--timeout", "7", "--join", node.Address);
        await watch.SaysAsync("  /", Peer(node));
        node.Pause();
        Assert.Equal(3, await watch.EndAsync());
        Assert.Contains("waited 7 s for another node", watch.Error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Commands_that_keep_running_leave_a_frozen_node()
    {
        using var one = new WwNode("one", _folder.FullPath);
        await one.StartAsync();
        using var two = new WwNode("two", _folder.FullPath, join: one.Address);
        await two.StartAsync();
        using var watch = new WwWatch("ls", "--watch", "--join", two.Address);
        await watch.Output.FirstAsync(line => line.Contains(Peer(one), StringComparison.Ordinal), "the other node");
        using var subscriber = new WwWatch("sub", "news", "--join", two.Address);
        using var provider = new WwWatch("provide", "shop", "--anchor", "/x", "--join", two.Address);
        await subscriber.Error.FirstAsync(static line => line == "ww: subscribed to news", "the subscription");
        await provider.Error.FirstAsync(static line => line == "ww: providing shop", "the registration");
        two.Pause();
        foreach (var command in new[] { watch, subscriber, provider })
        {
            await command.Error.FirstAsync(line => line == $"ww: continuing with {one.Address}", "the next node");
        }

        await watch.SaysAsync("- /", Peer(two));
    }

    [Fact]
    public async Task Only_records_of_the_query_are_printed()
    {
        using var one = new WwNode("one", _folder.FullPath);
        await one.StartAsync();
        using var watch = new WwWatch("ls", "WHERE", $"peer=={Peer(one)}", "--watch", "--join", one.Address);
        await watch.SaysAsync("  /", Peer(one));
        using var all = new WwWatch("ls", "--watch", "--join", one.Address);
        await all.SaysAsync("  /", Peer(one));
        using var two = new WwNode("two", _folder.FullPath, join: one.Address);
        await two.StartAsync();
        await all.SaysAsync("+ /", Peer(two));
        Assert.Equal(0, await watch.InterruptAsync());
        Assert.Single(watch.Output.ToString().Split('\n'));
    }

    [Fact]
    public async Task A_bad_query_gets_its_caret() =>
        (await Ww.RunAsync("ls", "--watch", "LIMIT", "none")).Complained(
            2,
            "ww: bad query",
            "\nLIMIT none\n      ^\n",
            "LIMIT needs a number"
        );

    private static string Peer(WwNode node) => node.Address[(node.Address.LastIndexOf('/') + 1)..];

    private static bool Is(string line, string change, WwNode node)
    {
        using var json = JsonDocument.Parse(line);
        return json.RootElement.GetProperty("change").GetString() == change
            && json.RootElement.GetProperty("peer").GetString() == Peer(node);
    }
}
