using Wetware.Cli.Tests.Programs;
using Wetware.Client;

namespace Wetware.Cli.Tests.BadInput;

/// <summary><c>ww queue update</c> and <c>ww queue dead</c> with real processes.</summary>
[Long]
public sealed class QueueOperationTests(LiveNode live) : IClassFixture<LiveNode>
{
    [Fact]
    public async Task An_update_keeps_what_it_does_not_name_and_a_moved_dead_letter_returns()
    {
        var limit = TestContext.Current.CancellationToken;
        var created = await RunAsync("queue", "create", "jobs", "--dead-letters", "failed", "--retention", "2h", "--messages", "9");
        Assert.EndsWith("no message dies", Assert.Single(created.Succeeded().ErrorLines), StringComparison.Ordinal);
        await using var client = await WetwareClient.ConnectAsync(
            [live.Nodes[0].Address],
            WetwareClientOptions.Default,
            cancellationToken: limit
        );
        await client.Session.Queues.OpenAsync("failed", default, limit);
        Assert.Empty((await RunAsync("queue", "update", "jobs", "--attempts", "1", "--retention", "None")).Succeeded().ErrorLines);

        Assert.Contains(
            "\"placementGroup\":1,",
            (await RunAsync("queue", "info", "jobs", "--json")).Succeeded().Output,
            StringComparison.Ordinal
        );

        var jobs = await client.Session.Queues.OpenAsync("jobs", new(AttemptsMax: 1, MessagesMax: 9) { DeadLetters = "failed" }, limit);
        await jobs.PublishAsync("tea"u8.ToArray(), default, limit);
        await (await jobs.ConsumeAsync(null, limit).FirstAsync(limit)).FailAsync("no cup", default, limit);
        var listed = (await RunAsync("queue", "dead", "ls", "jobs", "--json")).Succeeded().Output;
        Assert.Contains("""{"queue":"jobs","offset":0,"attempts":1,"error":"no cup",""", listed, StringComparison.Ordinal);
        Assert.Equal(["delivered again: 1 messages"], (await RunAsync("queue", "dead", "retry", "jobs", "0")).Succeeded().OutputLines);
        Assert.Equal(1UL, (await jobs.StatsAsync(limit)).Ready);
    }

    private Task<Ended> RunAsync(params string[] arguments) => Ww.RunAsync([.. arguments, "--join", live.Nodes[0].Address]);
}
