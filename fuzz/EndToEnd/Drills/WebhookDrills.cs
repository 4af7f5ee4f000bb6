using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>One declared service that uses subscribers, verdicts, batches and limits together.</summary>
internal static class WebhookDrills
{
    private static readonly QueueOptions s_hooks = new(AttemptsMax: 5) { ConcurrencyMax = 3, RateMax = 20 };

    /// <summary>
    /// Three copies go through a kill, a partition and a rollout. Each subscriber gets each event, only the events whose endpoint is gone
    /// die, the limits hold, and nothing starves.
    /// </summary>
    public static async Task WebhooksAsync(Drill drill)
    {
        drill.HasTrouble = true;
        await drill.StartAsync(3);
        var ledger = new Ledger();
        var options = new HandlerOptions { Concurrency = 2, Visibility = TimeSpan.FromSeconds(10) };
        drill.Nodes.ForEach(node => node.Application = Declare);
        await RollOutAsync(drill);

        var events = await drill.Session.Queues.FindAsync("events");
        var started = TimeProvider.System.GetTimestamp();
        var published = 0;
        var faults = DisturbAsync(drill);
        while (!faults.IsCompleted)
        {
            await events.PublishAsync(System.Text.Encoding.UTF8.GetBytes($"{published}"), new() { Group = $"customer {published % 7}" });
            published++;
            await Task.Delay(drill.Pick(1, 10, 100));
        }

        await faults;
        var hooks = await drill.Session.Queues.FindAsync("events.hooks");
        var audit = await drill.Session.Queues.FindAsync("events.audit");
        await Expect.UntilAsync(180, async () => (await hooks.StatsAsync()).Open + (await audit.StatsAsync()).Open == 0);

        var all = Enumerable.Range(0, published).ToArray();
        Expect.Same(all, ledger.Audited.Distinct());
        Expect.Same(all.Where(static number => !IsGone(number)), ledger.Sent.Distinct());
        Expect.Equal((ulong)all.Count(IsGone), (await hooks.StatsAsync()).Dead);
        Expect.That(ledger.Sent.GroupBy(static number => number % 7).All(static group => group.SequenceEqual(group.Order())));
        Expect.That(
            ledger.Calls.Max(call => ledger.Calls.Count(other => other.Start <= call.Start && call.Start < other.End))
                <= s_hooks.ConcurrencyMax
        );
        Expect.That(ledger.Calls.Count <= s_hooks.RateMax * (1 + TimeProvider.System.GetElapsedTime(started).TotalSeconds));
        await drill.SettleAsync();

        void Declare(WetwareBuilder wetware)
        {
            wetware.Services.AddSingleton(ledger);
            wetware
                .AddQueue<int>("events")
                .AddSubscriber<Sender>("hooks", options, s_hooks)
                .AddSubscriber("audit", queue => queue.AddBatchHandler<Auditor>(size: 10, options: options));
        }
    }

    private static bool IsGone(int number) => number % 11 == 5;

    private static async Task RollOutAsync(Drill drill)
    {
        foreach (var node in drill.Nodes)
        {
            await node.RestartAsync();
            await drill.SettleAsync();
        }
    }

    private static async Task DisturbAsync(Drill drill)
    {
        await Task.Delay(drill.Pick(500, 2_000));
        var victim = drill.PickVoter();
        victim.Host.Kill();
        await Task.Delay(drill.Pick(0, 3_000));
        victim.Host.Start();
        await drill.SettleAsync();

        drill.Isolate(drill.PickVoter());
        await Task.Delay(3_000);
        drill.Cluster.Heal();
        await drill.SettleAsync();
        await RollOutAsync(drill);
    }

    /// <summary>What the handlers of all copies have done. Its clock counts their steps.</summary>
    private sealed class Ledger
    {
        public int Clock { get; set; }

        /// <summary>The calls of senders that have returned.</summary>
        public List<(int Start, int End)> Calls { get; } = [];

        public List<int> Sent { get; } = [];

        public List<int> Audited { get; } = [];
    }

    private sealed class Sender(Ledger ledger) : IMessageHandler<int>
    {
        public async ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken)
        {
            var start = ++ledger.Clock;
            await Task.Delay(80, cancellationToken);
            ledger.Calls.Add((start, ++ledger.Clock));
            if (IsGone(message.Value))
            {
                await message.Lease.RejectAsync("the endpoint is gone", cancellationToken);
            }
            else if (message.Value % 50 == 9 && message.Message.Deliveries <= s_hooks.AttemptsMax)
            {
                await message.Lease.PostponeAsync(TimeSpan.Zero, cancellationToken);
            }
            else
            {
                ledger.Sent.Add(message.Value);
            }
        }
    }

    private sealed class Auditor(Ledger ledger) : IBatchHandler<int>
    {
        public async ValueTask HandleAsync(MessageBatch<int> batch, CancellationToken cancellationToken)
        {
            await Task.Delay(5, cancellationToken);
            ledger.Audited.AddRange(batch.Select(static message => message.Value));
        }
    }
}
