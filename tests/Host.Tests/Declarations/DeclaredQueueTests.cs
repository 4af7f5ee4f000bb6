using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Declarations;

/// <summary>
/// The options of a queue have one owner, the application that declares them. Other programs open the queue without options.
/// </summary>
[Simulated]
public sealed class DeclaredQueueTests : IAsyncDisposable
{
    private readonly Copies _copies = new();

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_poison_message_has_its_declared_attempts_whoever_starts_first(bool isProducerFirst)
    {
        var attempts = 0;
        await _copies.StartAsync();
        var producer = isProducerFirst ? await ProduceAsync() : null;
        await _copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton<Func<QueueMessage<Parcel>, ValueTask>>(
                (QueueMessage<Parcel> _) => throw new IOException($"{++attempts}")
            );
            wetware
                .AddQueue<Parcel>("parcels", new() { AttemptsMax = 2, DeadLetters = "lost" })
                .AddHandler<ParcelHandler>(new() { RetryDelay = TimeSpan.Zero });
        });
        producer ??= await ProduceAsync();

        await Eventually.TrueAsync(async () => (await _copies.Queues.DescribeAsync("lost", Stop)).Stats.Ready == 1);
        Assert.Equal(2, attempts);
        await producer.PublishAsync(new("more"), default, Stop);

        async Task<IMessageQueue<Parcel>> ProduceAsync()
        {
            var host = await _copies.StartAsync(static wetware => wetware.AddQueue<Parcel>("parcels"));
            var queue = host.Services.GetRequiredService<IMessageQueue<Parcel>>();
            await queue.PublishAsync(new("poison"), default, Stop);
            return queue;
        }
    }

    [Fact]
    public async Task A_producer_without_options_opens_a_queue_that_has_an_owner()
    {
        var options = new QueueOptions(AttemptsMax: 2);
        await _copies.StartAsync();
        await _copies.StartReadyAsync(wetware => wetware.AddQueue<Parcel>("parcels", options));

        // Open the queue often enough that the later calls are served from the cache.
        for (var i = 0; i < 2 * OpenedQueues.LookupsMin; i++)
        {
            Assert.Equal(options, (await _copies.Queues.OpenAsync("parcels", default, Stop)).Options);
        }

        await _copies.Queues.OpenAsync("unowned", options, Stop);
        foreach (var (name, asked) in new[] { ("parcels", new QueueOptions(AttemptsMax: 3)), ("unowned", default) })
        {
            var failure = await Assert.ThrowsAsync<WetwareException>(() => _copies.Queues.OpenAsync(name, asked, Stop));
            Assert.Equal(FailureReason.Conflict, failure.Reason);
        }
    }

    [Fact]
    public async Task A_producer_that_precedes_the_declaration_of_its_host_creates_the_queue_with_the_declared_options()
    {
        await _copies.StartReadyAsync(static wetware =>
        {
            wetware.Services.AddHostedService<Producer>();
            wetware.AddQueue<Parcel>("parcels", new(AttemptsMax: 2));
        });
        Assert.Equal(2u, (await _copies.Queues.DescribeAsync("parcels", Stop)).Options.AttemptsMax);
    }

    [Fact]
    [NeedsVirtualTime]
    public async Task Two_builds_neither_fail_nor_undo_each_other_and_a_rollback_restores_the_options()
    {
        await _copies.StartAsync();
        var old = await StartAsync(attempts: 5);
        await _copies.Queues.UpdateAsync("parcels", static options => options with { MessagesMax = 99 }, Stop);
        var later = await StartAsync(attempts: 2);
        Assert.Equal(new(AttemptsMax: 2, MessagesMax: 99), await OptionsAsync());

        await _copies.StopAsync(old);
        old = await StartAsync(attempts: 5);
        for (var i = 0; i < 30; i++)
        {
            await old.Services.GetRequiredService<IMessageQueue<Parcel>>().PublishAsync(new("tea"), default, Stop);
            Assert.Equal(2U, (await OptionsAsync()).AttemptsMax);
            await Task.Delay(TimeSpan.FromSeconds(5), Stop);
        }

        await _copies.StopAsync(later);
        await Eventually.TrueAsync(async () => await OptionsAsync() == new QueueOptions(AttemptsMax: 5, MessagesMax: 99));

        // A restart of the same build leaves what an operator has set.
        await _copies.Queues.UpdateAsync("parcels", static options => options with { AttemptsMax = 7 }, Stop);
        await StartAsync(attempts: 5);
        Assert.Equal(7U, (await OptionsAsync()).AttemptsMax);

        Task<Microsoft.Extensions.Hosting.IHost> StartAsync(uint attempts) =>
            _copies.StartReadyAsync(wetware => wetware.AddQueue<Parcel>("parcels", new() { AttemptsMax = attempts }));
    }

    [Fact]
    public async Task A_deleted_dead_letter_queue_is_a_condition_until_a_copy_starts()
    {
        var host = await _copies.StartReadyAsync(Declare);
        await _copies.Queues.DeleteAsync("lost", Stop);
        await UntilAsync(host, HealthStatus.Degraded, "its dead-letter queue 'lost' has been deleted");

        await _copies.StartReadyAsync(Declare);
        await _copies.Queues.FindAsync("lost", Stop);
        await UntilAsync(host, HealthStatus.Healthy);

        static void Declare(WetwareBuilder wetware) => wetware.AddQueue<Parcel>("parcels", new() { AttemptsMax = 2, DeadLetters = "lost" });
    }

    [Fact]
    public async Task A_queue_that_is_created_again_gets_its_options_and_the_handle_follows()
    {
        var host = await _copies.StartReadyAsync(static wetware => wetware.AddQueue<Parcel>("parcels", new() { AttemptsMax = 3 }));
        await _copies.Queues.DeleteAsync("parcels", Stop);
        await UntilAsync(host, HealthStatus.Degraded, "there is no queue 'parcels'");

        await _copies.Queues.OpenPartitionedAsync("parcels", 2, default, Stop);
        await UntilAsync(host, HealthStatus.Healthy);
        Assert.Equal(3U, (await _copies.Queues.DescribeAsync("parcels#2of2", Stop)).Options.AttemptsMax);
        var parcels = host.Services.GetRequiredService<IMessageQueue<Parcel>>();
        await host.Services.GetRequiredService<IQueueClient>().Transaction().Publish(parcels, new("tea")).CommitAsync(Stop);
        await using var lease = await parcels.ConsumeAsync(null, Stop).FirstAsync(Stop);
        Assert.Equal(new("tea"), lease.Value);
    }

    [Fact]
    [NeedsVirtualTime]
    public async Task A_recurring_value_arrives_and_an_earlier_build_does_not_undo_a_later_schedule()
    {
        await _copies.StartAsync();
        var old = await StartAsync(seconds: 5);
        await using (var lease = await old.Services.GetRequiredService<IMessageQueue<Parcel>>().ConsumeAsync(null, Stop).FirstAsync(Stop))
        {
            Assert.Equal(new("tea"), lease.Value);
        }

        var later = await StartAsync(seconds: 60);
        await _copies.StopAsync(old);
        await StartAsync(seconds: 5);
        Assert.Equal(60, await SecondsAsync());
        await _copies.StopAsync(later);
        await Eventually.TrueAsync(async () => await SecondsAsync() == 5);

        var wrong = await _copies.StartAsync(static wetware =>
            wetware.AddQueue<Parcel>("parcels").AddRecurring("tea", "0 25 * * *", new("tea"))
        );
        await UntilAsync(wrong, HealthStatus.Unhealthy, "0 25 * * *");
        Assert.Equal(5, await SecondsAsync());

        Task<Microsoft.Extensions.Hosting.IHost> StartAsync(int seconds) =>
            _copies.StartReadyAsync(wetware =>
                wetware.AddQueue<Parcel>("parcels").AddRecurring("tea", TimeSpan.FromSeconds(seconds), new("tea"))
            );

        async Task<double> SecondsAsync() =>
            (await _copies.Node.Session.Recurring.GetAsync("tea", Stop))!.Definition.Interval!.Value.TotalSeconds;
    }

    [Fact]
    public async Task An_invalid_cron_expression_fails_the_start_of_a_node()
    {
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            _copies.StartAsync(static wetware => wetware.AddQueue<Parcel>("parcels").AddRecurring("tea", "0 25 * * *", new("tea")))
        );
        Assert.StartsWith("cannot declare recurring publish 'tea': ", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_transaction_waits_for_a_queue_that_is_not_open()
    {
        var host = await _copies.StartAsync(static wetware => wetware.AddQueue<Parcel>("parcels", new() { AttemptsMax = 3 }));
        var transaction = host.Services.GetRequiredService<IQueueClient>().Transaction();
        var parcels = host.Services.GetRequiredService<IMessageQueue<Parcel>>();
        Assert.Null(((IQueueHandle<Parcel>)parcels).Queue);
        var results = await transaction.Publish(parcels, new("a")).Put("key", default).Publish(parcels, new("b")).CommitAsync(Stop);
        Assert.Equal([0UL, 1UL], results.Select(static one => one.Offset));
    }

    [Fact]
    public async Task Options_that_a_queue_cannot_get_stop_the_rollout_and_leave_the_running_build_alone()
    {
        var running = await _copies.StartReadyAsync(static wetware => wetware.AddQueue<Parcel>("parcels", new() { AttemptsMax = 3 }));
        var next = await _copies.StartAsync(static wetware => wetware.AddQueue<Parcel>("parcels", new() { Dedupe = true }));
        await UntilAsync(next, HealthStatus.Unhealthy, "deduplication cannot be switched");
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(running)).Status);
        Assert.Equal(new(AttemptsMax: 3), await OptionsAsync());
    }

    [Fact]
    public async Task Json_reads_any_case_and_refuses_a_value_without_its_parts()
    {
        var handled = new ConcurrentQueue<Parcel>();
        await _copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton<Func<QueueMessage<Parcel>, ValueTask>>(message =>
            {
                handled.Enqueue(message.Value);
                return default;
            });
            wetware.AddQueue<Parcel>("parcels", new() { AttemptsMax = 1 }).AddHandler<ParcelHandler>();
        });
        var raw = await _copies.Queues.FindAsync("parcels", Stop);
        foreach (var json in (string[])["{}", """{"Item":null}""", """{"item":"tea"}"""])
        {
            await raw.PublishAsync(Encoding.UTF8.GetBytes(json), default, Stop);
        }

        await Eventually.TrueAsync(async () => await raw.StatsAsync(Stop) is { Acked: 1, Dead: 2 });
        Assert.Equal([new("tea")], handled);
    }

    [Fact]
    public async Task Only_a_handler_without_state_is_shared()
    {
        var seen = new ConcurrentQueue<object>();
        var host = await _copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton(seen);
            wetware.AddQueue<int>("stateless").AddHandler<Stateless>();
            wetware.AddQueue<int>("stateful").AddHandler<Stateful>();
        });
        foreach (var name in (string[])["stateless", "stateful"])
        {
            await host.Services.GetRequiredKeyedService<IMessageQueue<int>>(name).PublishBatchAsync([1, 2, 3], default, default, Stop);
        }

        await Eventually.TrueAsync(() => seen.Count == 6);
        Assert.Equal((1, 3), (seen.OfType<Stateless>().Distinct().Count(), seen.OfType<Stateful>().Distinct().Count()));
    }

    private async Task<QueueOptions> OptionsAsync() => (await _copies.Queues.DescribeAsync("parcels", Stop)).Options;

    private sealed class Stateless(ConcurrentQueue<object> seen) : IMessageHandler<int>
    {
        public ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken)
        {
            seen.Enqueue(this);
            return default;
        }
    }

    private sealed class Stateful(ConcurrentQueue<object> seen) : IMessageHandler<int>
    {
        private readonly List<int> _values = [];

        public ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken)
        {
            _values.Add(message.Value);
            seen.Enqueue(this);
            return default;
        }
    }

    private sealed class Producer(WetwareSession session) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => session.Queues.OpenAsync("parcels", default, cancellationToken);

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
