using System.Text.Json.Nodes;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Http;

/// <summary>One recurring publish through <c>ww</c> and the routes of the dashboard.</summary>
[Long]
public sealed class RecurringTests(ServedNode served) : IClassFixture<ServedNode>
{
    [Fact]
    public async Task It_is_set_listed_paused_triggered_and_removed()
    {
        var queue = await served.Session.Queues.OpenAsync("jobs");
        Assert.Contains("position 3", (await RunAsync("set", "a/b", "jobs", "x", "--cron", "0 25 * * *")).Error, StringComparison.Ordinal);
        Assert.Contains("--cron or --interval", (await RunAsync("set", "a/b", "jobs", "x")).Error, StringComparison.Ordinal);
        (await RunAsync("set", "a/b", "jobs", "x", "--cron", "@yearly", "--time-zone", "Asia/Tokyo", "--missed", "skip")).Succeeded();
        Assert.Matches(@"a/b +jobs +@yearly \(Asia/Tokyo\) +\d+-12-31T15:00:00Z +- +0 +active", (await RunAsync("ls")).Output);

        await ServedNode.ExpectAsync(200, served.Node, "POST /api/recurring/pause?name=a%2Fb");
        Assert.True((bool)JsonNode.Parse((await RunAsync("ls", "--json")).Output)!["paused"]!);
        (await RunAsync("resume", "a/b")).Succeeded();
        Assert.Contains("\"active\"", await ServedNode.ExpectAsync(200, served.Node, "GET /api/recurring"), StringComparison.Ordinal);

        await ServedNode.ExpectAsync(200, served.Node, "POST /api/recurring/trigger?name=a%2Fb");
        (await RunAsync("trigger", "a/b")).Succeeded();
        Assert.Equal(2UL, (await queue.StatsAsync()).Ready);
        (await RunAsync("rm", "a/b")).Succeeded();
        Assert.Contains("no recurring publish", (await RunAsync("pause", "a/b")).Error, StringComparison.Ordinal);
    }

    private Task<Ended> RunAsync(params string[] words) => Ww.RunAsync(["recurring", .. words, "--join", served.Node.Address]);
}
