using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Core;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Declarations;

/// <summary>Each subscriber of a queue gets each of its messages, whoever publishes them.</summary>
[Simulated]
public sealed class SubscriberTests : IAsyncDisposable
{
    private const string Placed = "order-placed";

    private readonly Copies _copies = new();
    private readonly ConcurrentQueue<string> _handled = [];

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Fact]
    public async Task The_example_of_the_guide_gives_each_subscriber_each_event_and_its_own_dead_letters()
    {
        var host = await StartAsync(static wetware =>
        {
            wetware
                .AddQueue<OrderPlaced>("order-placed")
                .AddSubscriber<SendMail>("mail")
                .AddSubscriber<Bill>("billing", queueOptions: new() { AttemptsMax = 1 });
        });
        await StartAsync(static wetware =>
        {
            wetware.AddQueue<OrderPlaced>("order-placed").AddSubscriber("audit", queue => queue.AddBatchHandler<Audit>(100));
        });
        var queue = host.Services.GetRequiredService<IMessageQueue<OrderPlaced>>();
        await queue.PublishAsync(new(1), default, Stop);
        await queue.PublishAsync(new(Bill.Unpayable), default, Stop);

        await HandlesAsync("audit 1", "audit 13", "billing 1", "mail 1", "mail 13");
        await Eventually.TrueAsync(async () => (await _copies.Queues.DescribeAsync("order-placed.billing", Stop)).DeadLetterCount == 1);
        Assert.Equal(0UL, (await _copies.Queues.DescribeAsync("order-placed.mail", Stop)).DeadLetterCount);
    }

    [Fact]
    public async Task Controls_that_would_do_nothing_on_the_queue_of_an_event_are_refused_and_work_on_a_subscriber()
    {
        var host = await StartAsync(static wetware => wetware.AddQueue<OrderPlaced>(Placed).AddSubscriber<SendMail>("mail"));
        var queue = host.Services.GetRequiredService<IMessageQueue<OrderPlaced>>();
        var published = await queue.PublishAsync(new(1), new() { Delay = TimeSpan.FromHours(1) }, Stop);
        await RefusesAsync("a copy of its own", () => queue.CancelAsync(published, default, Stop));
        await RefusesAsync("'order-placed.mail'", () => _copies.Queues.PauseAsync(Placed, Stop));
        await RefusesAsync("'order-placed.mail'", () => _copies.Queues.UpdateAsync(Placed, static all => all with { RateMax = 1 }, Stop));
        await RefusesAsync("queueOptions", () =>
            _copies.StartAsync(static wetware =>
                wetware.AddQueue<OrderPlaced>("other", new() { RateMax = 1 }).AddSubscriber<SendMail>("mail")
            )
        );

        await _copies.Queues.PauseAsync("order-placed.mail", Stop);
        Assert.Equal(1U, (await _copies.Queues.UpdateAsync("order-placed.mail", static all => all with { RateMax = 1 }, Stop)).RateMax);

        static async Task RefusesAsync(string text, Func<Task> call) =>
            Assert.Contains(text, (await Assert.ThrowsAnyAsync<WetwareException>(call)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_publish_that_precedes_the_start_of_its_queue_reaches_all_subscribers_of_the_host()
    {
        var host = await _copies.StartAsync(wetware =>
        {
            wetware.Services.AddSingleton(_handled);
            wetware.AddQueue<OrderPlaced>(Placed).AddSubscriber<SendMail>("mail").AddSubscriber<Bill>("billing");
        });
        await host.Services.GetRequiredService<IMessageQueue<OrderPlaced>>().PublishAsync(new(1), default, Stop);
        await HandlesAsync("billing 1", "mail 1");
    }

    [Fact]
    [NeedsVirtualTime]
    public async Task Batches_transactions_and_schedules_reach_the_subscribers_and_a_duplicate_reaches_none()
    {
        var host = await StartAsync(static wetware =>
            wetware.AddQueue<OrderPlaced>(Placed).AddSubscriber<SendMail>("mail").AddRecurring("daily", TimeSpan.FromSeconds(30), new(4))
        );
        await StartAsync(static wetware => wetware.AddQueue<OrderPlaced>("keyed", new(Dedupe: true)).AddSubscriber<Bill>("billing"));
        var queue = host.Services.GetRequiredService<IMessageQueue<OrderPlaced>>();
        await queue.PublishBatchAsync([new(1), new(2)], default, default, Stop);
        await host.Services.GetRequiredService<IQueueClient>().Transaction().Publish(queue, new OrderPlaced(3)).CommitAsync(Stop);
        var keyed = await _copies.Queues.FindAsync("keyed", Stop);
        await keyed.PublishAsync("""{"id":5}"""u8.ToArray(), PublishOptions.Keyed("a"), Stop);
        var repeated = await keyed.PublishAsync("""{"id":6}"""u8.ToArray(), PublishOptions.Keyed("a"), Stop);

        Assert.Equal(PublishOutcome.Duplicate, repeated.Outcome);
        await HandlesAsync("billing 5", "mail 1", "mail 2", "mail 3", "mail 4");
    }

    [Fact]
    public async Task The_delayed_message_of_a_machine_reaches_the_subscribers()
    {
        var host = await StartAsync(static wetware =>
            wetware.AddMachine<Warehouse>("warehouse").AddQueue<Parcel>("inspections").AddSubscriber("customs", static _ => { })
        );
        await host.Services.GetRequiredService<IRemoteMachine<Parcel, string, int>>().ExecuteAsync(new("tea"), Stop);
        await Eventually.TrueAsync(async () => (await _copies.Queues.DescribeAsync("inspections.customs", Stop)).Stats.Delayed == 1);
    }

    [Fact]
    public async Task A_full_subscriber_is_named_and_no_subscriber_gets_the_message()
    {
        await StartAsync(static wetware =>
            wetware
                .AddQueue<OrderPlaced>(Placed)
                .AddSubscriber("roomy", static _ => { })
                .AddSubscriber("small", static _ => { }, new(MessagesMax: 3))
        );
        var queue = await _copies.Queues.FindAsync(Placed, Stop);
        var payload = "{}"u8.ToArray();

        // Concurrent publishes share a log entry, and each has its own result.
        Task[] calls = [.. Enumerable.Range(0, 9).Select(_ => queue.PublishAsync(payload, default, Stop).AsTask())];
        await Task.WhenAll(calls).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.Equal(3, calls.Count(static call => call.IsCompletedSuccessfully));
        Task[] refused =
        [
            .. calls.Where(static call => call.IsFaulted),
            queue.PublishAsync(payload, new() { IdempotencyKey = "once" }, Stop).AsTask(),
            _copies.Queues.Transaction().Put("key", payload).Publish(queue, payload).CommitAsync(Stop).AsTask(),
        ];
        foreach (var call in refused)
        {
            var failure = await Assert.ThrowsAsync<WetwareException>(() => call);
            Assert.Equal(FailureReason.Exhausted, failure.Reason);
            Assert.StartsWith("subscriber 'order-placed.small' of queue 'order-placed' is full", failure.Message, StringComparison.Ordinal);
        }

        Assert.Equal(3UL, (await _copies.Queues.DescribeAsync("order-placed.roomy", Stop)).Stats.Ready);
    }

    [Fact]
    public async Task Messages_from_a_time_without_subscribers_go_to_the_first_ones()
    {
        var publisher = await StartAsync(static wetware => wetware.AddQueue<OrderPlaced>(Placed));
        await publisher.Services.GetRequiredService<IMessageQueue<OrderPlaced>>().PublishAsync(new(1), default, Stop);
        await StartAsync(static wetware =>
            wetware.AddQueue<OrderPlaced>(Placed).AddSubscriber<SendMail>("mail").AddSubscriber<Bill>("billing")
        );

        await HandlesAsync("billing 1", "mail 1");
        Assert.Equal(0UL, (await _copies.Queues.DescribeAsync(Placed, Stop)).Stats.Open);
    }

    [Fact]
    [NeedsVirtualTime]
    public async Task Earlier_messages_that_do_not_fit_are_a_warning_until_there_is_room()
    {
        var publisher = await StartAsync(static wetware => wetware.AddQueue<OrderPlaced>(Placed));
        await publisher
            .Services.GetRequiredService<IMessageQueue<OrderPlaced>>()
            .PublishBatchAsync([new(1), new(2)], default, default, Stop);
        var host = await _copies.StartAsync(static wetware =>
            wetware.AddQueue<OrderPlaced>(Placed).AddSubscriber("small", static _ => { }, new(MessagesMax: 1))
        );

        await UntilAsync(host, HealthStatus.Degraded, "subscriber 'order-placed.small' of queue 'order-placed' is full");
        Assert.Equal(1, await (await _copies.Queues.FindAsync("order-placed.small", Stop)).PurgeAsync(Stop));
        await UntilAsync(host, HealthStatus.Healthy);
        Assert.Equal(1UL, (await _copies.Queues.DescribeAsync("order-placed.small", Stop)).Stats.Ready);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Each_partition_serves_the_subscriber_and_groups_keep_their_order(int partitions)
    {
        await _copies.StartReadyAsync();
        var source = await _copies.Queues.OpenPartitionedAsync(Placed, 3, default, Stop);
        await _copies.Queues.OpenPartitionedAsync("order-placed.mail", partitions, default, Stop);
        var host = await StartAsync(static wetware => wetware.AddQueue<OrderPlaced>(Placed).AddSubscriber<SendMail>("mail"));
        for (var id = 10; id < 40; id++)
        {
            await host
                .Services.GetRequiredService<IMessageQueue<OrderPlaced>>()
                .PublishAsync(new(id), new() { Group = $"{id % 10}" }, Stop);
        }

        await HandlesAsync([.. Enumerable.Range(10, 30).Select(static id => $"mail {id}")]);
        Assert.All(_handled.GroupBy(static line => line[^1]), static group => Assert.Equal(group.Order(StringComparer.Ordinal), group));
        await Subscriptions.RemoveAsync(source, "order-placed.mail", Stop);
    }

    [Fact]
    public async Task An_existing_queue_that_cannot_subscribe_is_an_error()
    {
        await _copies.StartReadyAsync();
        await _copies.Queues.OpenAsync("order-placed.mail", new(Dedupe: true), Stop);
        var host = await _copies.StartAsync(static wetware => wetware.AddQueue<OrderPlaced>(Placed).AddSubscriber("mail", static _ => { }));
        await UntilAsync(host, HealthStatus.Unhealthy, "cannot subscribe to 'order-placed': it has deduplication");
    }

    [Fact]
    public void Wrong_wiring_fails_at_once()
    {
        Refuses("declare each with AddSubscriber", static queue => queue.AddHandler<SendMail>().AddHandler<Bill>());
        Refuses("own handler would get no message", static queue => queue.AddHandler<SendMail>().AddSubscriber<Bill>("billing"));
        Refuses("a handler of its own would get no message", static queue => queue.AddSubscriber<Bill>("billing").AddHandler<SendMail>());
        Refuses("declared already", static queue => queue.AddSubscriber<Bill>("a").AddSubscriber<SendMail>("a"));
        Refuses("copies have no key", static queue => queue.AddSubscriber<Bill>("a", null, new(Dedupe: true)));
        Refuses("to all subscribers again", static queue =>
            queue.AddSubscriber<Bill>("a", null, new(AttemptsMax: 1) { DeadLetters = Placed })
        );
        Refuses("name of a queue", static queue => queue.AddSubscriber<Bill>(new string('a', 250)));
        Refuses("cannot have subscribers", static queue => queue.AddSubscriber("a", static own => own.AddSubscriber<Bill>("b")));
        Refuses("16 subscribers", static queue => Enumerable.Range(0, 17).ToList().ForEach(i => queue.AddSubscriber<Bill>($"{i}")));

        static void Refuses(string text, Action<QueueBuilder<OrderPlaced>> declare)
        {
            var queue = new WetwareBuilder(new ServiceCollection()).AddQueue<OrderPlaced>(Placed);
            Assert.Contains(text, Assert.Throws<WetwareOptionsException>(() => declare(queue)).Message, StringComparison.Ordinal);
        }
    }

    private Task<IHost> StartAsync(Action<WetwareBuilder> declare) =>
        _copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton(_handled);
            declare(wetware);
        });

    private async Task HandlesAsync(params string[] expected)
    {
        await Eventually.TrueAsync(() => _handled.Count >= expected.Length);
        Assert.Equal(expected, _handled.Order(StringComparer.Ordinal));
    }

    public sealed record OrderPlaced(int Id);

    private sealed class SendMail(ConcurrentQueue<string> handled) : IMessageHandler<OrderPlaced>
    {
        public ValueTask HandleAsync(QueueMessage<OrderPlaced> message, CancellationToken cancellationToken)
        {
            handled.Enqueue($"mail {message.Value.Id}");
            return default;
        }
    }

    private sealed class Bill(ConcurrentQueue<string> handled) : IMessageHandler<OrderPlaced>
    {
        public const int Unpayable = 13;

        public ValueTask HandleAsync(QueueMessage<OrderPlaced> message, CancellationToken cancellationToken)
        {
            handled.Enqueue(message.Value.Id == Unpayable ? throw new IOException("no money") : $"billing {message.Value.Id}");
            return default;
        }
    }

    private sealed class Audit(ConcurrentQueue<string> handled) : IBatchHandler<OrderPlaced>
    {
        public ValueTask HandleAsync(MessageBatch<OrderPlaced> batch, CancellationToken cancellationToken)
        {
            foreach (var message in batch)
            {
                handled.Enqueue($"audit {message.Value.Id}");
            }

            return default;
        }
    }
}
