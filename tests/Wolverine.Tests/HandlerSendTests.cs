using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Testing;
using Wolverine.ErrorHandling;

namespace Wetware.Wolverine.Tests;

/// <summary>A message is acked only after the sends of its handler are stored.</summary>
[Long]
public sealed class HandlerSendTests : IAsyncLifetime
{
    private const string Dead = "wolverine-dead-letter-queue";

    private readonly Journal _journal = new();
    private TestCluster _cluster = null!;

    private QueueClient Queues => _cluster.Session.Queues;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(nodes: 1, static (options, _) => options with { MemoryBudgetBytes = 128 << 20 });
        await Queues.OpenAsync(Dead);
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_full_queue_leaves_the_cause_to_be_retried_and_an_oversized_message_makes_it_a_dead_letter(bool isParallel)
    {
        var effects = await Queues.OpenAsync("effects", new QueueOptions(MessagesMax: 1));
        await using var app = await StartAsync(isParallel);
        await app.Bus.SendAsync(new Cause(1));
        await app.Bus.SendAsync(new Cause(2));
        await _journal.ReachesAsync(3);

        await effects.PurgeAsync();
        await Eventually.TrueAsync(async () => (await Queues.DescribeAsync("causes")).Stats is { Ready: 0, Leased: 0, Delayed: 0 });
        Assert.Equal((2UL, 0UL), (await AcceptedAsync("effects"), await AcceptedAsync(Dead)));

        await app.Bus.SendAsync(new Cause(3, Size: 10 << 20));
        await Eventually.TrueAsync(async () => await AcceptedAsync(Dead) == 1);
    }

    [Theory]
    [InlineData(Way.Session, false, 1ul)]
    [InlineData(Way.Session, true, 1ul)]
    [InlineData(Way.OwnBus, false, 1ul)]
    [InlineData(Way.OwnBus, true, 1ul)]
    [InlineData(Way.OtherService, false, 1ul)]
    [InlineData(Way.OtherService, true, 1ul)]
    [InlineData(Way.OwnBusAndCatch, false, 0ul)]
    [InlineData(Way.OwnBusAndCatch, true, 0ul)]
    public async Task A_failure_that_reaches_the_handler_is_left_to_it_and_to_the_error_policy(Way way, bool isParallel, ulong dead)
    {
        await FillEffectsAsync();
        await using var app = await StartAsync(isParallel);
        await app.Bus.SendAsync(new Errand(way));
        await Eventually.TrueAsync(async () => (await Queues.DescribeAsync("causes")).Stats is { Acked: > 0 } or { Nacked: > 0 });

        var stats = (await Queues.DescribeAsync("causes")).Stats;
        Assert.Equal((1UL, 0UL, 1UL, dead), (stats.Acked, stats.Nacked, await AcceptedAsync("effects"), await AcceptedAsync(Dead)));
    }

    [Theory]
    [InlineData(Way.Context, false)]
    [InlineData(Way.Context, true)]
    [InlineData(Way.CauseOnOwnBus, false)]
    public async Task A_refusal_that_Wolverine_only_logs_repeats_the_handler(Way way, bool isParallel)
    {
        var effects = await FillEffectsAsync();
        await using var app = await StartAsync(isParallel);
        await app.Bus.SendAsync(new Errand(way));
        await Eventually.TrueAsync(async () => (await Queues.DescribeAsync("causes")).Stats is { Acked: > 0 } or { Nacked: > 0 });

        await effects.PurgeAsync();
        await Eventually.TrueAsync(async () => (await Queues.DescribeAsync("causes")).Stats.Acked == 1);
        Assert.Equal((2UL, 0UL), (await AcceptedAsync("effects"), await AcceptedAsync(Dead)));
    }

    [Theory]
    [InlineData(Way.Session)]
    [InlineData(Way.OwnBus)]
    public async Task An_alarm_that_reaches_the_handler_makes_no_dead_letter(Way way)
    {
        await using var app = await StartAsync(isParallel: false);
        await app.Bus.SendAsync(new Tick(0));
        await Queues.PauseAsync("causes");
        await app.Bus.SendAsync(new Errand(way));
        await RaiseMemoryAlarmAsync();

        await Queues.ResumeAsync("causes");
        await Eventually.TrueAsync(async () => (await Queues.DescribeAsync("causes")).Stats.Acked == 1);
        Assert.Equal((2UL, 0UL), (await AcceptedAsync("effects"), await AcceptedAsync(Dead)));
        await _journal.ReachesAsync(2);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_stop_returns_the_message_of_a_slow_handler(bool isParallel, bool ignoresStop)
    {
        await using (var app = await StartAsync(isParallel))
        {
            await app.Bus.SendAsync(new Cause(1, Waits: true, IgnoresStop: ignoresStop));
            await _journal.ReachesAsync(1);
        }

        await Eventually.TrueAsync(async () => (await Queues.DescribeAsync("causes")).Stats is { Leased: 0, Delayed: 0 });
        Assert.Equal((1UL, 0UL), ((await Queues.DescribeAsync("causes")).Stats.Ready, await AcceptedAsync(Dead)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_backlog_is_worked_off_under_the_memory_alarm(bool isParallel)
    {
        await using var app = await StartAsync(isParallel);
        await app.Bus.SendAsync(new Tick(0));
        var causes = await Queues.FindAsync("causes");
        await Queues.PauseAsync("causes");
        await app.Bus.SendAsync(new Cause(1));
        await app.Bus.SendAsync(new Cause(2));
        await RaiseMemoryAlarmAsync();

        await Queues.ResumeAsync("causes");
        await Eventually.TrueAsync(async () => (await Queues.DescribeAsync("causes")).Stats.Acked == 2);
        Assert.Equal((3UL, 0UL), (await AcceptedAsync("effects"), await AcceptedAsync(Dead)));
        await Assert.ThrowsAnyAsync<WetwareException>(async () => await causes.PublishAsync(new byte[100]));
    }

    private async Task RaiseMemoryAlarmAsync()
    {
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(async () =>
        {
            foreach (var keys in Enumerable.Range(0, 1_000_000).Select(static one => $"{one}".PadLeft(1_000)).Chunk(1_000))
            {
                await keys.Aggregate(Queues.Transaction(), static (all, key) => all.Put(key, default)).CommitAsync();
            }
        });
        Assert.Equal(FailureReason.Exhausted, refusal.Reason);
    }

    private async Task<MessageQueue> FillEffectsAsync()
    {
        var effects = await Queues.OpenAsync("effects", new QueueOptions(MessagesMax: 1));
        await effects.PublishAsync(new byte[1]);
        return effects;
    }

    private async Task<ulong> AcceptedAsync(string queue) => (await Queues.DescribeAsync(queue)).Stats.Accepted;

    private Task<App> StartAsync(bool isParallel) => App.StartAsync(_journal, options =>
        {
            new WetwareBroker(_cluster.Session).Use(options);
            options.Durability.DrainTimeout = TimeSpan.FromMilliseconds(200);
            options.Discovery.IncludeType(typeof(CauseHandler));
            options.Discovery.IncludeType(typeof(ErrandHandler));
            options.OnException<WetwareException>().MoveToErrorQueue();
            options.PublishMessage<Errand>().ToWetwareQueue("causes");
            options.PublishMessage<Cause>().ToWetwareQueue("causes");
            options.PublishMessage<Tick>().ToWetwareQueue("effects");
            options.PublishMessage<Note>().ToWetwareQueue("effects");
            var listener = options.ListenToWetwareQueue("causes");
            if (isParallel)
            {
                listener.ProcessInParallelWithNativeAcks();
            }
        });
}
