using System.Globalization;
using System.Text;
using Wetware.Client;
using Wetware.Host.Tests.Machines;
using Wetware.Protocol.Health;
using Wetware.Testing;

namespace Wetware.Host.Tests.Troubles;

/// <summary>All nodes start once with their clocks a month ahead.</summary>
[Long]
[Simulated]
public sealed class WrongClockTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Nothing_is_deleted_and_a_date_means_that_date(int nodes)
    {
        var clock = new ShiftedClock();
        await using var cluster = await TestCluster.StartAsync(
            nodes,
            (options, _) => options with { Clock = clock, KeepsDates = true },
            null,
            Limit
        );
        await cluster.Session.Groups.GrowAsync(2, 3, TimeSpan.FromMinutes(1), Limit);
        await ForEachAsync(async queue => await queue.PublishAsync(default, default, Limit));

        await RestartAsync(TimeSpan.FromDays(30));
        await ForEachAsync(async queue => await queue.PublishAsync(default, default, Limit));
        await ShowsAsync(ConditionKind.ClockGap);

        await RestartAsync(TimeSpan.Zero);
        await ForEachAsync(async queue => await queue.PublishAsync(default, new() { At = DateTimeOffset.UtcNow.AddDays(7) }, Limit));
        await ShowsAsync(ConditionKind.ClockAhead);
        await ForEachAsync(async queue => Assert.True(await queue.StatsAsync(Limit) is { Ready: 2, Delayed: 1 }));

        Task ShowsAsync(ConditionKind kind) =>
            Eventually.TrueAsync(() =>
                cluster.Nodes.All(node => node.CheckHealth().Notices.Select(static one => one.Kind).SequenceEqual([kind]))
            );

        async Task ForEachAsync(Func<MessageQueue, Task> use)
        {
            foreach (var group in (ulong[])[1, 2])
            {
                var queues = cluster.Nodes[0].Session.Queues.Placed(QueuePlacement.In(new(group)));
                await use(await queues.OpenAsync($"mail {group}", new() { RetentionMilliseconds = 14 * 86_400_000 }, Limit));
            }
        }

        async Task RestartAsync(TimeSpan shift)
        {
            await Task.WhenAll(cluster.Nodes.Select(cluster.KillAsync));
            clock.Shift = shift;
            await Task.WhenAll(cluster.Nodes.ToArray().Select(node => cluster.RestartAsync(node, Limit)));
        }
    }

    [Fact]
    public async Task The_date_of_a_machine_means_that_date()
    {
        var clock = new ShiftedClock { Shift = TimeSpan.FromDays(30) };
        await using var cluster = await TestCluster.StartAsync(
            1,
            (options, _) => options with { Clock = clock, KeepsDates = true, Machines = [new("m", static () => new ScriptedMachine())] },
            null,
            Limit
        );
        await SetAsync(TimeSpan.FromDays(31));
        await cluster.KillAsync(cluster.Nodes[0]);
        clock.Shift = TimeSpan.Zero;
        await cluster.RestartAsync(cluster.Nodes[0], Limit);

        Assert.InRange(await SetAsync(TimeSpan.FromDays(7)), DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddHours(1));
        (await cluster.Nodes[0].Session.OpenBackupAsync(0, Limit)).Dispose();
        await cluster.RestartAsync(cluster.Nodes[0], Limit);
        await SetAsync(TimeSpan.FromDays(-1));

        Assert.Equal("1", await ExecuteAsync("add 0"));

        async Task<DateTimeOffset> SetAsync(TimeSpan ahead) =>
            DateTimeOffset.Parse(await ExecuteAsync($"on {DateTimeOffset.UtcNow + ahead:O}"), CultureInfo.InvariantCulture);

        async Task<string> ExecuteAsync(string command) =>
            Encoding.UTF8.GetString(await cluster.Nodes[0].Session.Machines.Get("m").ExecuteAsync(Encoding.UTF8.GetBytes(command), Limit));
    }

    private sealed class ShiftedClock : TimeProvider
    {
        public TimeSpan Shift { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Shift;
    }
}
