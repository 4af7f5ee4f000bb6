using System.Globalization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>The queue of a recurring publish has each occurrence exactly once.</summary>
internal static class RecurringDrills
{
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    /// <summary>Leaders crash, freeze, are cut off and have their clocks set, and a split moves a queue.</summary>
    public static async Task RecurringFailoversAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3, groups: 2);
        var queues = drill.Session.Queues;
        await queues.OpenAsync("here", new() { Dedupe = drill.Coin() });
        await queues.Placed(QueuePlacement.In(new(2))).OpenAsync("there");
        await queues.OpenPartitionedAsync("parts", 3);
        string[] names = ["here", "there", "parts"];
        var firsts = new List<DateTimeOffset>();
        foreach (var name in names)
        {
            firsts.Add(
                (await drill.Session.Recurring.SetAsync(EachSecond(drill, name, drill.Pick(Enum.GetValues<MissedRuns>())))).Next!.Value
            );
        }

        for (var round = 0; round < 4; round++)
        {
            // Strike just after a full second, when the transaction that publishes an occurrence is in flight.
            await Task.Delay(2_000 - DateTimeOffset.UtcNow.Millisecond + drill.Random.Between(0, 6));
            var leader = drill.Leader;
            var step = TimeSpan.FromDays(drill.Pick(0, 0, 365));
            leader.Host.StepClock(step);
            await Task.Delay(step > TimeSpan.Zero ? 2_000 : 0);
            drill.Pick<Action>(leader.Host.Kill, leader.Host.PowerOff, leader.Host.Pause, () => drill.Isolate(leader))();
            await Task.Delay(drill.Pick(100, 3_000));
            leader.Host.StepClock(-step);
            drill.Cluster.Heal();
            if (!leader.Host.IsRunning)
            {
                leader.Host.Start();
            }

            await Expect.UntilAsync(20, async () => await leader.IsReadyAsync() && drill.Nodes.Count(static node => node.Leads) == 1);
        }

        await drill.Session.Groups.SplitAsync(new(1), new() { Queues = ["here"] }, Drill.Timeout);
        await Task.Delay(8_000);
        foreach (var (name, first) in names.Zip(firsts))
        {
            var status = await drill.Session.Recurring.PauseAsync(name);
            Expect.Between(0, 3, (DateTimeOffset.UtcNow - status.Last!.Value).TotalSeconds);
            await Expect.PassesAsync(10, async () => Expect.InOrder(Seconds(first, status.Last.Value), await ReadAsync(drill, name)));
            Expect.Equal(Seconds(first, status.Last.Value).Count(), status.Published);
        }

        await drill.SettleAsync(seconds: 40);
    }

    /// <summary>A backup is restored after more than a minute, and each rule for missed runs applies.</summary>
    public static async Task RecurringRestoreAsync(Drill drill)
    {
        await drill.StartAsync(drill.Pick(1, 3), groups: 2);
        var queues = drill.Session.Queues.Placed(QueuePlacement.In(new(drill.Pick(1UL, 2UL))));
        await queues.OpenAsync("all");
        await queues.OpenAsync("skip");
        var first = (await drill.Session.Recurring.SetAsync(EachSecond(drill, "all", MissedRuns.All))).Next!.Value;
        await drill.Session.Recurring.SetAsync(EachSecond(drill, "skip", MissedRuns.Skip));
        await Task.Delay(4_000 - DateTimeOffset.UtcNow.Millisecond - drill.Random.Between(0, 20));
        var backup = await drill.Pick(drill.Nodes).BackUpAsync();
        await Task.Delay(2_000);
        drill.Nodes.ForEach(static node => node.Host.Kill());
        await Task.Delay(80_000);
        await drill.RestoreAsync(backup);
        await Task.Delay(5_000);

        var last = (await drill.Session.Recurring.PauseAsync("all")).Last!.Value;
        await drill.Session.Recurring.PauseAsync("skip");
        Expect.Between(0, 3, (DateTimeOffset.UtcNow - last).TotalSeconds);
        await Expect.PassesAsync(10, async () => Expect.InOrder(Seconds(first, last), await ReadAsync(drill, "all")));
        var kept = await ReadAsync(drill, "skip");
        Expect.Between(20, 30, kept.Zip(kept.Skip(1), static (one, next) => next - one).Single(static gap => gap != s_second).TotalSeconds);
        await drill.SettleAsync();
    }

    /// <summary>A queue is full or deleted. Only its own recurring publish waits, and the remedy ends the condition.</summary>
    public static async Task RecurringBlockedAsync(Drill drill)
    {
        await drill.StartAsync(drill.Pick(1, 3), groups: 2);
        var session = drill.Session;
        var isFull = drill.Coin();
        var queues = session.Queues.Placed(QueuePlacement.In(new(isFull ? 1 : drill.Pick(1UL, 2UL))));
        await queues.OpenAsync("stuck", new(MessagesMax: isFull ? 2UL : 0));
        await queues.OpenAsync("free");
        var first = (await session.Recurring.SetAsync(EachSecond(drill, "stuck", MissedRuns.All))).Next!.Value;
        await session.Recurring.SetAsync(EachSecond(drill, "free", MissedRuns.All));
        await Task.Delay(1_500);
        if (!isFull)
        {
            await queues.DeleteAsync("stuck");
        }

        await Expect.UntilAsync(20, () => drill.Leader.SaysAsync(ConditionKind.RecurringBlocked, "'stuck' waits"));
        await Expect.PassesAsync(2, async () => Expect.Says("'stuck'", (await session.Recurring.GetAsync("stuck"))!.Problem));
        Expect.That(await drill.Leader.IsReadyAsync());
        Expect.Between(0, 2, (DateTimeOffset.UtcNow - (await session.Recurring.GetAsync("free"))!.Last!.Value).TotalSeconds);
        Expect.That(await session.Recurring.RemoveAsync("free"));
        if (drill.Coin())
        {
            first = isFull ? first : (await session.Recurring.GetAsync("stuck"))!.Next!.Value;
            await (
                isFull ? queues.UpdateAsync("stuck", static options => options with { MessagesMax = 0 }) : (Task)queues.OpenAsync("stuck")
            );
            await Expect.UntilAsync(10, async () => !await drill.Leader.HasAsync(ConditionKind.RecurringBlocked));
            await Task.Delay(1_000);
            Expect.Says(null, (await session.Recurring.GetAsync("stuck"))!.Problem);
            var last = (await session.Recurring.PauseAsync("stuck")).Last!.Value;
            await Expect.PassesAsync(10, async () => Expect.InOrder(Seconds(first, last), await ReadAsync(drill, "stuck")));
        }
        else
        {
            await session.Recurring.PauseAsync("stuck");
            await Expect.FailsAsync(isFull ? FailureReason.Exhausted : FailureReason.NotFound, session.Recurring.TriggerAsync("stuck"));
        }

        await drill.SettleAsync();
    }

    private static RecurringPublish EachSecond(Drill drill, string name, MissedRuns missed)
    {
        var definition = new RecurringPublish
        {
            Name = name,
            Queue = name,
            Missed = missed,
        };
        return drill.Coin() ? definition with { Cron = "* * * * * *" } : definition with { Interval = s_second };
    }

    private static IEnumerable<DateTimeOffset> Seconds(DateTimeOffset first, DateTimeOffset last) =>
        Enumerable.Range(0, (int)(last - first).TotalSeconds + 1).Select(i => first.AddSeconds(i));

    /// <summary>Reads the occurrence times of a queue's messages: in queue order, or sorted if the queue has several partitions.</summary>
    private static async Task<List<DateTimeOffset>> ReadAsync(Drill drill, string name)
    {
        var partitions = (await drill.Session.Queues.FindPartitionedAsync(name)).Partitions;
        var times = new List<DateTimeOffset>();
        foreach (var partition in partitions)
        {
            await foreach (var message in partition.ScanAsync(0))
            {
                var headers = Protocol.Queues.HeaderCodec.Decode(message.Headers);
                times.Add(DateTimeOffset.Parse(headers[RecurringPublish.OccurrenceHeader], CultureInfo.InvariantCulture));
            }
        }

        return partitions.Count > 1 ? [.. times.Order()] : times;
    }
}
