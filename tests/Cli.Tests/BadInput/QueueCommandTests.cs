using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.BadInput;

/// <summary><c>ww queue</c> with real processes.</summary>
public sealed class QueueCommandTests(LiveNode live) : IClassFixture<LiveNode>
{
    [Fact]
    public async Task Messages_are_published_printed_consumed_and_removed()
    {
        (await RunAsync("queue", "create", "jobs", "--attempts", "1")).Succeeded();
        (await RunAsync("queue", "pub", "jobs", "one")).Succeeded();
        (await RunAsync("queue", "pub", "jobs", "two")).Succeeded();
        Assert.Equal(["one", "two"], (await RunAsync("queue", "peek", "jobs")).Succeeded().OutputLines);
        Assert.Equal(["one"], (await RunAsync("queue", "sub", "jobs", "--count", "1")).Succeeded().OutputLines);
        Assert.Contains("jobs", (await RunAsync("queue", "ls")).Succeeded().Output, StringComparison.Ordinal);
        Assert.Contains("\"acked\":1", (await RunAsync("queue", "info", "jobs", "--json")).Succeeded().Output, StringComparison.Ordinal);
        (await RunAsync("queue", "rm", "jobs")).Refused(
            1,
            "queue 'jobs' has 1 messages, which would be lost; repeat the command with --yes"
        );
        (await RunAsync("queue", "purge", "jobs", "--yes")).Succeeded();
        (await RunAsync("queue", "rm", "jobs")).Succeeded();
        (await RunAsync("queue", "pub", "jobs", "three")).Refused(4, "there is no queue 'jobs'");
    }

    private Task<Ended> RunAsync(params string[] arguments) => Ww.RunAsync([.. arguments, "--join", live.Nodes[0].Address]);
}
