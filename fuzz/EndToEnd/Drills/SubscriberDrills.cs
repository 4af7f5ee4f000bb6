using Wetware.Client;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Each subscriber of a queue gets each of its messages exactly once, in whichever group it is.</summary>
internal static class SubscriberDrills
{
    private const string Source = "events";
    private const string Near = "events.near";
    private const string Far = "events.far";
    private const string Moved = "events.moved";

    /// <summary>Leaders crash and are cut off, splits move the source and a subscriber, and a backup is restored.</summary>
    public static async Task SubscribersAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3, groups: 2);
        var queues = drill.Session.Queues;
        var source = await queues.OpenAsync(Source);
        await queues.OpenAsync(Near);
        await queues.OpenAsync(Moved);
        await queues.Placed(QueuePlacement.In(new(2))).OpenAsync(Far);

        // The first events precede the subscribers, and are passed on.
        var published = 0L;
        await PublishAsync(source, published++);
        await PublishAsync(source, published++);
        await SubscribeAsync(queues, Near, Far, Moved);

        var faults = FaultAsync(drill);
        while (!faults.IsCompleted)
        {
            await Task.WhenAll(Enumerable.Range(0, drill.Random.Between(1, 4)).Select(_ => PublishAsync(source, published++)).ToArray());
            await Task.Delay(drill.Pick(1, 20, 200));
        }

        await faults;

        // The last events can still be in outboxes.
        await PublishAsync(source, published++);
        await drill.RestoreAsync(await drill.Leader.BackUpAsync());
        queues = drill.Session.Queues;
        var before = (await queues.DescribeAsync(Source)).Subscribers;
        await SubscribeAsync(queues, Near, Far, Moved);
        Expect.InOrder(before, (await queues.DescribeAsync(Source)).Subscribers);
        source = await queues.FindAsync(Source);
        await PublishAsync(source, published++);
        foreach (var name in new[] { Near, Far, Moved })
        {
            await Expect.PassesAsync(20, async () =>
                Expect.InOrder(Enumerable.Sequence(0L, published - 1, 1), await ReadAsync(queues, name))
            );
        }

        // A deleted subscriber of another group loses its subscription at the next publish.
        await queues.DeleteAsync(Far);
        await PublishAsync(source, published);
        await Expect.PassesAsync(20, async () => Expect.Same([Near, Moved], Subscriptions.NamesOf(await queues.DescribeAsync(Source))));
        await drill.SettleAsync();
    }

    /// <summary>An application with a subscriber is deployed before the cluster has the level for it.</summary>
    public static async Task SubscriberBeforeItsLevelAsync(Drill drill)
    {
        var current = drill.Options.Release;
        drill.Options = drill.Options with { Release = current with { LevelMax = FeatureLevel.QueueUses - 1 } };
        await drill.StartAsync(1);
        var node = drill.Nodes[0];
        node.Application = static wetware => wetware.AddQueue<int>(Source).AddSubscriber("near", static _ => { });
        await node.RestartAsync(node.Options with { Release = current });
        await Expect.UntilAsync(20, () => node.SaysAsync(ConditionKind.QueueNotAsDeclared, $"subscriber '{Near}' needs cluster level 11"));
        Expect.That(await node.IsReadyAsync());
        await PublishAsync(await drill.Session.Queues.FindAsync(Source), 0);

        await drill.Session.Upgrade.FinalizeAsync();
        await Expect.PassesAsync(30, async () => Expect.InOrder([0L], await ReadAsync(drill.Session.Queues, Near)));
        await drill.SettleAsync();
        node.Application = null;
        await node.RestartAsync();
        await drill.SettleAsync();
    }

    private static async Task FaultAsync(Drill drill)
    {
        var splits = drill.Pick<string[][]>(
            [
                [Moved],
                [Source],
            ],
            [
                [Source],
                [Moved],
            ],
            [
                [Source, Moved],
                [Moved],
            ]
        );
        foreach (var moving in splits)
        {
            await Task.Delay(drill.Pick(100, 1_000));
            var victim = drill.Pick(drill.Nodes);
            drill.Pick<Action>(victim.Host.Kill, victim.Host.PowerOff, () => drill.Isolate(victim))();
            await Task.Delay(drill.Pick(100, 3_000));
            drill.Cluster.Heal();
            if (!victim.Host.IsRunning)
            {
                victim.Host.Start();
            }

            await Expect.UntilAsync(20, async () => await victim.IsReadyAsync() && drill.Nodes.Count(static node => node.Leads) == 1);
            await Expect.PassesAsync(20, () => drill.Session.Queues.DescribeAsync(moving[0]));
            var group = (await drill.Session.Queues.DescribeAsync(moving[0])).Id.Group;
            await drill.Session.Groups.SplitAsync(group, new() { Queues = [.. moving] }, Drill.Timeout);
        }
    }

    private static async Task SubscribeAsync(QueueClient queues, params string[] names)
    {
        var subscribers = await Task.WhenAll(names.Select(name => queues.DescribeAsync(name)));
        await Subscriptions.AddAsync(queues.Commands, [(await queues.DescribeAsync(Source), subscribers)], default);
    }

    /// <summary>Publishes an event whose options follow from its number, so that <see cref="ReadAsync"/> can check them.</summary>
    private static Task<PublishResult> PublishAsync(MessageQueue source, long number) =>
        source
            .PublishAsync(
                BitConverter.GetBytes(number),
                new()
                {
                    Priority = (int)(number % 3),
                    Delay = TimeSpan.FromHours(number % 5 == 1 ? 1 : 0),
                    Group = number % 5 == 2 ? "group" : null,
                    Headers = number % 2 == 1 ? new Dictionary<string, string> { ["odd"] = "yes" } : null,
                }
            )
            .AsTask();

    private static async Task<IEnumerable<long>> ReadAsync(QueueClient queues, string name)
    {
        var numbers = new List<long>();
        await foreach (var message in (await queues.FindAsync(name)).ScanAsync())
        {
            var number = BitConverter.ToInt64(message.Payload.Span);
            Expect.Equal(number % 3, message.Priority);
            Expect.Equal(number % 5 == 1, message.State == Protocol.Queues.MessageState.Delayed);
            Expect.Equal(
                number % 5 == 2 && numbers.Exists(static earlier => earlier % 5 == 2),
                message.State == Protocol.Queues.MessageState.Waiting
            );
            Expect.Equal(number % 2 == 1, QueueFailures.Headers(message.Headers).ContainsKey("odd"));
            numbers.Add(number);
        }

        return numbers.Order();
    }
}
