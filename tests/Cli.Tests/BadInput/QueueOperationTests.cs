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
        Assert.EndsWith("they stay where they are", Assert.Single(created.Succeeded().ErrorLines), StringComparison.Ordinal);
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

    [Fact]
    public async Task A_subscriber_is_shown_gets_what_ww_publishes_and_is_unsubscribed()
    {
        var limit = TestContext.Current.CancellationToken;
        await using var client = await WetwareClient.ConnectAsync([live.Nodes[0].Address], WetwareClientOptions.Default, limit);
        var queues = client.Session.Queues;
        var placed = await queues.OpenAsync("placed", default, limit);
        var mail = await queues.OpenAsync("placed.mail", default, limit);
        await Subscriptions.AddAsync(
            queues.Commands,
            [(await queues.DescribeAsync(placed.Name, limit), [await queues.DescribeAsync(mail.Name, limit)])],
            limit
        );

        Assert.Contains("subscribers   placed.mail", (await RunAsync("queue", "info", "placed")).Succeeded().OutputLines);
        (await RunAsync("queue", "pub", "placed", "tea")).Succeeded();
        Assert.Contains(
            "'placed.mail' has 1",
            (await RunAsync("queue", "purge", "placed", "--yes")).Succeeded().Output,
            StringComparison.Ordinal
        );
        (await RunAsync("queue", "sub", "placed", "--count", "1")).Refused(1, "subscribers");
        Assert.Contains("'placed.mail' would miss", (await RunAsync("queue", "rm", "placed")).Error, StringComparison.Ordinal);
        Assert.Equal(
            [
                "queue 'placed.mail' no longer subscribes to 'placed'; it keeps the messages that it has not handled (1), and no other queue gets them",
            ],
            (await RunAsync("queue", "unsubscribe", "placed", "placed.mail")).Succeeded().OutputLines
        );
        (await RunAsync("queue", "pub", "placed", "milk")).Succeeded();
        Assert.Equal((1UL, 1UL), ((await mail.StatsAsync(limit)).Ready, (await placed.StatsAsync(limit)).Ready));
        Assert.Contains(
            "has no subscriber 'placed.mail'",
            Assert.Single((await RunAsync("queue", "unsubscribe", "placed", "placed.mail")).ErrorLines),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_consumer_keeps_a_queue_from_becoming_a_log_until_it_is_released()
    {
        var limit = TestContext.Current.CancellationToken;
        await using var client = await WetwareClient.ConnectAsync([live.Nodes[0].Address], WetwareClientOptions.Default, limit);
        (await RunAsync("queue", "create", "worked")).Succeeded();
        (await RunAsync("queue", "pub", "worked", "tea")).Succeeded();
        (await RunAsync("queue", "sub", "worked", "--count", "1")).Succeeded();
        Assert.Contains("consumers     (unnamed)", (await RunAsync("queue", "info", "worked")).Succeeded().OutputLines);
        var refusal = await Assert.ThrowsAsync<Wetware.Core.WetwareException>(OpenLogAsync);
        Assert.Contains("ww queue release worked", refusal.Message, StringComparison.Ordinal);

        (await RunAsync("queue", "release", "worked")).Succeeded();
        await OpenLogAsync();
        (await RunAsync("queue", "sub", "worked", "--count", "1")).Refused(1, "is a log");

        Task OpenLogAsync() => client.Session.Queues.OpenLogAsync("worked", default, limit);
    }

    [Fact]
    public async Task A_reader_whose_messages_were_removed_fails_until_it_skips_them()
    {
        (await RunAsync("queue", "create", "stream")).Succeeded();
        (await RunAsync("queue", "pub", "stream", "read")).Succeeded();
        Assert.Equal(["read"], (await RunAsync("queue", "peek", "stream", "--reader", "billing", "--all")).Succeeded().OutputLines);
        (await RunAsync("queue", "pub", "stream", "missed")).Succeeded();
        (await RunAsync("queue", "purge", "stream", "--yes")).Succeeded();
        (await RunAsync("queue", "peek", "stream", "--reader", "billing", "--all")).Refused(4, "--skip-removed");

        (await RunAsync("queue", "pub", "stream", "next")).Succeeded();
        (await RunAsync("queue", "peek", "stream", "--reader", "billing", "--all")).Refused(
            4,
            "were removed before reader 'billing' got them"
        );
        Assert.Equal(
            ["next"],
            (await RunAsync("queue", "peek", "stream", "--reader", "billing", "--all", "--skip-removed")).Succeeded().OutputLines
        );
        Assert.Empty((await RunAsync("queue", "peek", "stream", "--reader", "billing", "--all")).Succeeded().OutputLines);
    }

    [Fact]
    public async Task Limits_on_leases_are_set_shown_changed_and_removed()
    {
        (await RunAsync("queue", "create", "calls", "--concurrency", "3", "--rate", "10", "--rate-period", "1m")).Succeeded();
        (await RunAsync("queue", "update", "calls", "--rate", "20")).Succeeded();
        var shown = (await RunAsync("queue", "info", "calls")).Succeeded().OutputLines;
        Assert.Contains("concurrency   3", shown);
        Assert.Contains("rate          20 in 1 min", shown);

        var refused = await RunAsync("queue", "update", "calls", "--rate-period", "1h");
        Assert.Contains(refused.ErrorLines, static line => line.Contains("--rate-period needs --rate", StringComparison.Ordinal));
        var removed = (await RunAsync("queue", "update", "calls", "--rate", "none", "--json")).Succeeded().Output;
        Assert.Contains("\"concurrencyMax\":3,\"rateMax\":0,", removed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Failed_messages_are_counted_explained_and_dropped_and_their_queue_is_paused()
    {
        var limit = TestContext.Current.CancellationToken;
        await using var client = await WetwareClient.ConnectAsync([live.Nodes[0].Address], WetwareClientOptions.Default, limit);
        await client.Session.Queues.OpenAsync("unpaid", default, limit);
        var bills = await client.Session.Queues.OpenAsync("bills", new(AttemptsMax: 1) { DeadLetters = "unpaid" }, limit);
        await bills.PublishBatchAsync(["tea"u8.ToArray(), "milk"u8.ToArray()], cancellationToken: limit);
        var held = await bills.ConsumeAsync(new() { Prefetch = 2 }, limit).Take(2).ToArrayAsync(limit);
        await held[0].FailAsync("no\u001bcup", default, limit);
        (await RunAsync("queue", "pause", "bills")).Succeeded();
        await held[1].FailAsync("sour", default, limit);

        Assert.Matches(
            @"(?s)dead +1 \(1 in a dead-letter queue\).*retrying +1.*paused +yes",
            (await RunAsync("queue", "info", "bills")).Output
        );
        var dead = (await RunAsync("queue", "dead", "ls", "bills")).Succeeded();
        Assert.Equal(["tea"], dead.OutputLines);
        Assert.Matches(@"^offset 0, attempts 1, failed .*: no\\x1bcup$", Assert.Single(dead.ErrorLines));
        Assert.Contains(
            """retry":{"error":"sour""",
            (await RunAsync("queue", "retries", "bills", "--json")).Output,
            StringComparison.Ordinal
        );
        Assert.Equal(["removed: 1 messages"], (await RunAsync("queue", "dead", "drop", "bills", "--all", "--yes")).OutputLines);
        (await RunAsync("queue", "resume", "bills")).Succeeded();
        Assert.True(await client.Session.Queues.DescribeAsync("bills", limit) is { IsPaused: false, DeadLetterCount: 0 });
    }

    [Theory]
    [InlineData("script", "", 1, "repeat the command with --yes")]
    [InlineData("confirmed", "--yes", 0, "removed: 1 messages")]
    public async Task Dropping_all_dead_messages_needs_the_flag(string name, string flags, int code, string says)
    {
        var limit = TestContext.Current.CancellationToken;
        await using var client = await WetwareClient.ConnectAsync([live.Nodes[0].Address], WetwareClientOptions.Default, limit);
        var queue = await client.Session.Queues.OpenAsync(name, new(AttemptsMax: 1), limit);
        await queue.PublishAsync("tea"u8.ToArray(), default, limit);
        await (await queue.ConsumeAsync(null, limit).FirstAsync(limit)).FailAsync("no cup", default, limit);

        var ended = await Ww.RunAsync([
            "queue",
            "dead",
            "drop",
            name,
            .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            "--join",
            live.Nodes[0].Address,
        ]);

        Assert.True(ended.Code == code, ended.ToString());
        Assert.Contains(says, ended.Output + ended.Error, StringComparison.Ordinal);
        Assert.Equal(code == 0 ? 0UL : 1UL, (await queue.StatsAsync(limit)).Dead);
    }

    private Task<Ended> RunAsync(params string[] arguments) => Ww.RunAsync([.. arguments, "--join", live.Nodes[0].Address]);
}
