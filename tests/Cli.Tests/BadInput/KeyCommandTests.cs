using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.BadInput;

/// <summary><c>ww kv</c> with real processes.</summary>
[Long]
public sealed class KeyCommandTests(LiveNode live) : IClassFixture<LiveNode>
{
    [Fact]
    public async Task Values_are_written_read_swapped_and_deleted()
    {
        Assert.Equal(["1"], (await RunAsync("kv", "put", "config/a", "x")).Succeeded().OutputLines);
        Assert.Equal(["x"], (await RunAsync("kv", "get", "config/a")).Succeeded().OutputLines);
        Assert.Equal(["2"], (await RunAsync("kv", "cas", "config/a", "1", "y")).Succeeded().OutputLines);
        (await RunAsync("kv", "cas", "config/a", "1", "z")).Refused(1, "key 'config/a' has another revision than expected");
        Assert.Equal(["config/a  y"], (await RunAsync("kv", "ls", "config/")).Succeeded().OutputLines);
        (await RunAsync("kv", "rm", "config/a")).Succeeded();
        (await RunAsync("kv", "get", "config/a")).Refused(4, "there is no key 'config/a'");
        await PrintsAsync("""{"key":"lock","revision":4}""", "kv", "cas", "lock", "0", "me", "--ttl", "1h", "--timeout", "2m");
        await PrintsAsync("""{"key":"lock","deleted":true}""", "kv", "rm", "lock");
    }

    [Fact]
    public async Task Commands_that_change_queues_print_json()
    {
        await PrintsAsync("""{"queue":"q","group":1,"placementGroup":1}""", "queue", "create", "q", "--bytes", "1MiB");
        await PrintsAsync("""{"queue":"q","published":1,"duplicates":0,"refused":0}""", "queue", "pub", "q", "one");
        Assert.Equal(["one"], (await RunAsync("queue", "peek", "q", "--since", "1d")).Succeeded().OutputLines);
        await PrintsAsync("""{"queue":"q","removed":1}""", "queue", "purge", "q", "--yes");
    }

    /// <summary>Scripts treat any output on standard error as a sign of trouble.</summary>
    [Fact]
    public async Task A_command_that_succeeds_complains_about_nothing()
    {
        var bare = live.Nodes[0].Address.Split("/p2p/")[0];
        Assert.Equal("", (await Ww.RunAsync("ls", "--join", bare)).Succeeded().Error);
        Assert.Contains(live.Nodes[0].Address, (await Ww.RunAsync("whoami", "--join", bare)).Succeeded().Output, StringComparison.Ordinal);
    }

    private async Task PrintsAsync(string json, params string[] arguments) =>
        Assert.Equal([json], (await RunAsync([.. arguments, "--json"])).Succeeded().OutputLines);

    private Task<Ended> RunAsync(params string[] arguments) => Ww.RunAsync([.. arguments, "--join", live.Nodes[0].Address]);
}
