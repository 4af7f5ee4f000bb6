using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;

namespace Wetware.Host.Tests.Queues;

/// <summary>Recurring publishes on one node. The drills of <c>fuzz cluster</c> have the failures.</summary>
[Simulated]
public sealed class RecurringTests : IDisposable
{
    private static readonly RecurringPublish s_tick = new()
    {
        Name = "tick",
        Queue = "reports",
        Interval = TimeSpan.FromSeconds(1),
    };

    private readonly string _folder = Directory.CreateTempSubdirectory("ww-recurring-").FullName;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task It_is_set_listed_triggered_and_removed()
    {
        await using var node = await StartAsync();
        var session = node.Session;
        await session.Recurring.SetAsync(
            new()
            {
                Name = "report",
                Queue = "reports",
                Cron = "0 3 * * MON-FRI",
                TimeZone = "Europe/Berlin",
                Payload = "daily"u8.ToArray(),
            }
        );
        var status = Assert.Single(await session.Recurring.ListAsync(Limit));
        Assert.Equal(3, TimeZoneInfo.ConvertTime(status.Next!.Value, TimeZoneConverter.TZConvert.GetTimeZoneInfo("Europe/Berlin")).Hour);

        await session.Recurring.PauseAsync("report", Limit);
        var keys = node.Running!.Layers.Replication.KeysOf("recurring");
        var revision = (await keys.GetAsync("named/report"))!.Revision;
        Assert.True(await session.Recurring.SetAsync(status.Definition, Limit) is { IsPaused: true, Next: null });
        Assert.Equal(revision, (await keys.GetAsync("named/report"))!.Revision);

        await session.Recurring.TriggerAsync("report", Limit);
        var lease = await (await session.Queues.FindAsync("reports", Limit)).ConsumeAsync(cancellationToken: Limit).FirstAsync(Limit);
        Assert.Equal("daily"u8.ToArray(), lease.Payload.ToArray());
        Assert.Equal("report", lease.Headers[RecurringPublish.NameHeader]);
        Assert.True(await session.Recurring.RemoveAsync("report", Limit));
        Assert.False(await session.Recurring.RemoveAsync("report", Limit));
        await FailsAsync(FailureReason.NotFound, session.Recurring.TriggerAsync("report", Limit));
    }

    [Fact]
    public async Task It_goes_on_after_a_restart_and_a_pause_leaves_a_gap()
    {
        await using (var first = await StartAsync())
        {
            await first.Session.Recurring.SetAsync(s_tick, Limit);
        }

        await using var node = await StartAsync();
        var recurring = node.Session.Recurring;
        await Eventually.TrueAsync(async () => (await recurring.GetAsync("tick", Limit))!.Published >= 2);
        var paused = await recurring.PauseAsync("tick", Limit);
        await Eventually.TrueAsync(() => DateTimeOffset.UtcNow > paused.Last!.Value.AddSeconds(2.5));
        var resumed = await recurring.ResumeAsync("tick", Limit);
        Assert.Equal(paused.Published, resumed.Published);
        Assert.True(resumed.Next > paused.Last!.Value.AddSeconds(2));
        await Eventually.TrueAsync(async () => (await recurring.GetAsync("tick", Limit))!.Published > paused.Published);
    }

    [Fact]
    public async Task Bad_definitions_are_refused()
    {
        await using var node = await StartAsync();
        var recurring = node.Session.Recurring;
        RecurringPublish[] invalid =
        [
            s_tick with
            {
                Cron = "@daily",
            },
            s_tick with
            {
                Interval = null,
            },
            s_tick with
            {
                Interval = TimeSpan.Zero,
            },
            s_tick with
            {
                Interval = null,
                Cron = "0 24 * * *",
            },
            s_tick with
            {
                TimeZone = "Europe/Berlin",
            },
            s_tick with
            {
                Name = "",
            },
            s_tick with
            {
                Missed = (MissedRuns)9,
            },
            s_tick with
            {
                Headers = new Dictionary<string, string> { [RecurringPublish.OccurrenceHeader] = "" },
            },
        ];
        foreach (var definition in invalid)
        {
            await FailsAsync(FailureReason.Invalid, recurring.SetAsync(definition, Limit));
        }

        await FailsAsync(FailureReason.NotFound, recurring.SetAsync(s_tick with { Queue = "absent" }, Limit));
        await FailsAsync(FailureReason.TooLarge, recurring.SetAsync(s_tick with { Payload = new byte[20_000] }, Limit));
        Assert.Empty(await recurring.ListAsync(Limit));
    }

    [Fact]
    [Long]
    public async Task Concurrent_ones_are_all_listed_over_several_pages()
    {
        await using var node = await StartAsync();
        var names = Enumerable.Range(100, 150).Select(static number => $"n{number}").ToArray();
        var large = s_tick with { Interval = TimeSpan.FromDays(365), Payload = new byte[16_000] };
        await Task.WhenAll(names.Select(name => node.Session.Recurring.SetAsync(large with { Name = name }, Limit)));
        Assert.Equal(names, (await node.Session.Recurring.ListAsync(Limit)).Select(static status => status.Definition.Name));
    }

    [Fact]
    public async Task The_rights_are_those_to_the_queue()
    {
        await using var node = await StartAsync();
        await node.Session.Queues.OpenAsync("own", cancellationToken: Limit);
        await node.Session.Recurring.SetAsync(s_tick, Limit);

        var stranger = As(node, "queues=own", "queues.publish=reports");
        Assert.Empty(await stranger.Recurring.ListAsync(Limit));
        Assert.False(await stranger.Recurring.RemoveAsync("tick", Limit));
        await FailsAsync(FailureReason.NotFound, stranger.Recurring.PauseAsync("tick", Limit));
        await FailsAsync(FailureReason.Denied, stranger.Recurring.SetAsync(s_tick with { Queue = "own" }, Limit));
        await FailsAsync(FailureReason.Denied, stranger.Recurring.SetAsync(s_tick with { Name = "other" }, Limit));

        var consumer = As(node, "queues.consume=reports");
        Assert.Single(await consumer.Recurring.ListAsync(Limit));
        await FailsAsync(FailureReason.Denied, consumer.Recurring.PauseAsync("tick", Limit));
        await FailsAsync(FailureReason.Denied, consumer.Recurring.TriggerAsync("tick", Limit));

        var manager = As(node, "queues.manage=reports");
        await manager.Recurring.PauseAsync("tick", Limit);
        await FailsAsync(FailureReason.Denied, manager.Recurring.ResumeAsync("tick", Limit));
        await FailsAsync(FailureReason.Denied, manager.Recurring.SetAsync(s_tick, Limit));
        await FailsAsync(FailureReason.Denied, node.Session.Keys.GetAsync("ww/recurring/named/tick", Limit));

        var tenant = As(node, "queues=own", "queues.bytes-max=1500");
        await tenant.Recurring.SetAsync(s_tick with { Name = "own", Queue = "own", Payload = new byte[1_000] }, Limit);
        await Eventually.TrueAsync(async () => (await tenant.Recurring.GetAsync("own", Limit))!.Problem is not null);
        Assert.Equal(2, (await tenant.Recurring.GetAsync("own", Limit))!.Published);
    }

    private static WetwareSession As(WetwareNode node, params string[] grants) =>
        new(node.Running!.Services.OpenSession(new(PeerId.None, SessionGrant.Parse(grants), "the test")));

    private static async Task FailsAsync(FailureReason reason, Task call) =>
        Assert.Equal(reason, (await Assert.ThrowsAnyAsync<WetwareException>(() => call)).Reason);

    private async Task<WetwareNode> StartAsync()
    {
        var options = WetwareOptions.Default with { DataFolder = _folder };
        var node = await WetwareNode.StartAsync(options, cancellationToken: Limit);
        await node.Session.Queues.OpenAsync("reports", cancellationToken: Limit);
        return node;
    }
}
