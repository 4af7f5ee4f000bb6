using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Declarations;

/// <summary>A subscriber takes nothing away, and a queue stays itself. The drill <c>QueueLife</c> combines these cases at random.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class QueueUseTests : IAsyncDisposable
{
    private static readonly TimeSpan s_round = TimeSpan.FromSeconds(11);
    private static readonly PublishOptions s_later = new() { Delay = TimeSpan.FromDays(1) };

    private readonly Copies _copies = new();
    private readonly ConcurrentQueue<(string Queue, int Number)> _handled = [];

    private QueueClient Queues => _copies.Queues;

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Fact]
    public async Task Another_applications_subscriber_is_refused_until_the_handler_has_gone_and_is_released()
    {
        await _copies.StartReadyAsync();
        var shop = await ReadyAsync("shop", static queue => queue.AddHandler<Note>());
        var audit = await StartAsync("audit", static queue => queue.AddSubscriber<Note>("audit"));
        await UntilAsync(audit, HealthStatus.Unhealthy, "the handler of application 'shop'");
        await PublishAsync(shop, 1);
        await HandlesAsync(("orders", 1));

        await _copies.StopAsync(shop);
        await Task.Delay(s_round, Stop);
        await UntilAsync(audit, HealthStatus.Unhealthy, "ww queue release orders");
        await QueueUsers.ReleaseAsync(await Queues.FindPartitionedAsync("orders", Stop), Stop);
        await UntilAsync(audit, HealthStatus.Healthy);
    }

    [Theory]
    [InlineData("messages that no subscription")]
    [InlineData("is a log")]
    [InlineData("has a reader")]
    [InlineData("dead-letter queue")]
    [InlineData("application 'shop'")]
    public async Task A_subscriber_does_not_take_a_queue_that_has_its_name_and_another_use(string refusal)
    {
        const string Name = "orders.mail";
        await _copies.StartReadyAsync();
        var queue = await Queues.OpenAsync(Name, default, Stop);
        await (
            refusal switch
            {
                "is a log" => Queues.OpenLogAsync(Name, default, Stop),
                "has a reader" => Queues.OpenReaderAsync(queue, "billing", default, Stop),
                "dead-letter queue" => Queues.OpenAsync("jobs", new() { DeadLetters = Name }, Stop),
                "application 'shop'" => _copies.StopAsync(await HandleAsync("shop", Name, HealthStatus.Healthy)),
                _ => Task.CompletedTask,
            }
        );
        await queue.PublishAsync("7"u8.ToArray(), default, Stop);

        var audit = await StartAsync("audit", static queue => queue.AddSubscriber<Note>("mail", null, new(AttemptsMax: 3)));
        await UntilAsync(audit, HealthStatus.Unhealthy, refusal);
        await Task.Delay(s_round, Stop);
        var info = await Queues.DescribeAsync(Name, Stop);
        Assert.Equal((1UL, 0U), (info.Stats.Ready, info.Options.AttemptsMax));
        Assert.Empty((await Queues.DescribeAsync("orders", Stop)).Subscribers);
        await ReadyAsync("audit", static queue => queue.AddSubscriber<Note>("other"));
    }

    [Fact]
    public async Task Only_one_application_consumes_a_subscribers_queue_until_it_is_released()
    {
        await _copies.StartReadyAsync();
        var shop = await ReadyAsync("shop", static queue => queue.AddSubscriber<Note>("audit"));
        await _copies.StopAsync(await ReadyAsync("shop", static queue => queue.AddSubscriber<Note>("audit")));
        await PublishAsync(shop, 1);
        await HandlesAsync(("orders.audit", 1));
        await _copies.StopAsync(shop);

        await (await Queues.FindAsync("orders", Stop)).PublishAsync("2"u8.ToArray(), default, Stop);
        var crm = await StartAsync("crm", static queue => queue.AddSubscriber<Note>("audit"));
        await UntilAsync(crm, HealthStatus.Unhealthy, "ww queue release orders.audit");
        var direct = await HandleAsync("direct", "orders.audit", HealthStatus.Unhealthy, "another application");
        await Task.Delay(s_round, Stop);
        Assert.Single(_handled);

        await _copies.StopAsync(direct);
        await QueueUsers.ReleaseAsync(await Queues.FindPartitionedAsync("orders.audit", Stop), Stop);
        await UntilAsync(crm, HealthStatus.Healthy);
        await HandlesAsync(("orders.audit", 1), ("orders.audit", 2));
    }

    [Fact]
    public async Task The_refusal_of_a_reader_and_the_deletion_of_a_source_name_its_subscriptions()
    {
        await ReadyAsync("shop", static queue => queue.AddSubscriber<Note>("mail"));
        await RefusesAsync("unsubscribe orders ", Queues.OpenReaderAsync(await Queues.FindAsync("orders", Stop), "r", default, Stop));
        Assert.True((await _copies.Node.Session.DryRun.DeleteQueueAsync("orders", Stop)).IsDangerous);
        Assert.False((await _copies.Node.Session.DryRun.DeleteQueueAsync("orders.mail", Stop)).IsDangerous);
    }

    [Fact]
    public async Task An_application_replaces_its_handler_and_a_rollback_is_not_ready_until_the_subscriptions_end()
    {
        await _copies.StartReadyAsync();
        var old = await ReadyAsync("shop", static queue => queue.AddHandler<Note>());
        var next = await ReadyAsync("shop", static queue => queue.AddSubscriber<Note>("mail"));
        await UntilAsync(old, HealthStatus.Degraded, "subscribers");
        await _copies.StopAsync(old);
        await _copies.StopAsync(next);

        var rollback = await StartAsync("shop", static queue => queue.AddHandler<Note>());
        await UntilAsync(rollback, HealthStatus.Unhealthy, "ww queue unsubscribe orders");
        await Subscriptions.RemoveAsync(await Queues.FindPartitionedAsync("orders", Stop), "orders.mail", Stop);
        await UntilAsync(rollback, HealthStatus.Healthy);
        await PublishAsync(rollback, 1);
        await HandlesAsync(("orders", 1));
    }

    [Fact]
    public async Task A_subscriber_inherits_what_it_does_not_set_also_from_an_owner_that_comes_later()
    {
        await _copies.StartReadyAsync();
        await ReadyAsync("audit", static queue => queue.AddSubscriber<Note>("plain").AddSubscriber<Note>("own", null, new(AttemptsMax: 7)));
        var declared = new QueueOptions(Dedupe: true, AttemptsMax: 2, MessagesMax: 50) { DeadLetters = "failed" };
        var shop = await ReadyAsync("shop", static queue => queue.AddSubscriber<Note>("new"), declared);
        var inherited = declared with { Dedupe = false };
        Assert.Equal(inherited, await OptionsAsync("orders.new"));
        await Task.Delay(s_round, Stop);
        Assert.Equal(inherited, await OptionsAsync("orders.plain"));
        Assert.Equal(inherited with { AttemptsMax = 7 }, await OptionsAsync("orders.own"));
        await PublishAsync(shop, 1, PublishOptions.Keyed("a"));
        await HandlesAsync(("orders.new", 1), ("orders.own", 1), ("orders.plain", 1));

        await Queues.UpdateAsync("orders.new", static options => options with { AttemptsMax = 9 }, Stop);
        await Queues.UpdateAsync("orders", static options => options with { AttemptsMax = 3 }, Stop);
        await Task.Delay(s_round, Stop);
        Assert.Equal(3U, (await OptionsAsync("orders.plain")).AttemptsMax);
        Assert.Equal(9U, (await OptionsAsync("orders.new")).AttemptsMax);
    }

    [Fact]
    public async Task A_subscriber_gets_the_partitions_of_its_source_and_cannot_have_more()
    {
        await _copies.StartReadyAsync();
        await Queues.OpenPartitionedAsync("orders", 2, default, Stop);
        await Queues.OpenPartitionedAsync("orders.wide", 3, default, Stop);
        await ReadyAsync("shop", static queue => queue.AddSubscriber<Note>("mail"));
        Assert.Equal(2, (await Queues.FindPartitionedAsync("orders.mail", Stop)).Partitions.Count);
        var audit = await StartAsync("audit", static queue => queue.AddSubscriber<Note>("wide"));
        await UntilAsync(audit, HealthStatus.Unhealthy, "some would get nothing");
    }

    [Fact]
    public async Task A_program_without_a_host_still_creates_a_queue_that_was_only_declared_without_options()
    {
        await ReadyAsync("audit", static _ => { });
        Assert.True((await Queues.OpenAsync("orders", new(Dedupe: true), Stop)).Options.Dedupe);
        await RefusesAsync("exists with other options", Queues.OpenAsync("orders", new(AttemptsMax: 1), Stop));
    }

    [Fact]
    public async Task A_log_refuses_consumers_and_a_reader_is_told_of_what_it_has_missed()
    {
        await _copies.StartReadyAsync();
        var log = await Queues.OpenLogAsync("events", default, Stop);
        await log.AppendBatchAsync([new byte[1], new byte[1], new byte[1]], null, Stop);
        await RefusesAsync("is a log", log.Queue.ProcessAsync(static (_, _) => default, null, Stop));
        await RefusesAsync("is a log", log.Queue.ConsumeAsync(null, Stop).FirstAsync(Stop).AsTask());

        var reader = await Queues.OpenReaderAsync(log.Queue, "billing", default, Stop);
        await log.TrimAsync(2, Stop);
        await RefusesAsync("messages 0 to 1 of queue 'events' were removed", reader.ReadAsync(Stop).FirstAsync(Stop).AsTask());
        Assert.Equal(2UL, (await reader.ReadAsync(static _ => { }, Stop).FirstAsync(Stop)).Offset);
    }

    [Fact]
    public async Task A_split_keeps_an_operators_option_and_the_results_of_publishes()
    {
        var shop = await ReadyAsync("shop", static _ => { }, new() { RetentionMilliseconds = 2 * 86_400_000 });
        await Queues.UpdateAsync("orders", static options => options with { RetentionMilliseconds = 7 * 86_400_000 }, Stop);
        var stored = JsonSerializer.Serialize(await PublishAsync(shop, 1, s_later));
        await _copies.Node.Session.Groups.SplitAsync(new(1), new() { Queues = ["orders"] }, TimeSpan.FromMinutes(1), Stop);
        await Task.Delay(2 * s_round, Stop);

        Assert.Equal(7UL * 86_400_000, (await OptionsAsync("orders")).RetentionMilliseconds);
        Assert.True(await QueueOf(shop).CancelAsync(JsonSerializer.Deserialize<PublishResult>(stored), default, Stop));
    }

    [Fact]
    public async Task A_result_cancels_nothing_in_a_queue_that_was_created_again_even_if_its_publish_is_replayed()
    {
        await _copies.StartReadyAsync();
        var once = s_later with { IdempotencyKey = "first" };
        var stale = await PublishAsync(await ReadyAsync("shop", static _ => { }), 1, once);
        await Queues.DeleteAsync("orders", Stop);
        var shop = await ReadyAsync("shop", static _ => { });
        var other = await PublishAsync(shop, 2, s_later);

        await RefusesAsync("nothing was cancelled", QueueOf(shop).CancelAsync(stale, default, Stop));
        await RefusesAsync("nothing was cancelled", QueueOf(shop).CancelAsync(await PublishAsync(shop, 1, once), default, Stop));
        await Assert.ThrowsAsync<ArgumentException>(() => QueueOf(shop).CancelAsync(default, default, Stop));
        Assert.True(await QueueOf(shop).CancelAsync(other, default, Stop));
    }

    [Fact]
    public async Task An_event_that_is_too_large_for_a_subscriber_in_another_group_becomes_its_dead_letter()
    {
        await _copies.StartReadyAsync();
        await _copies.Node.Session.Groups.GrowAsync(2, 3, TimeSpan.FromMinutes(1), Stop);
        await Queues.Placed(QueuePlacement.In(new(2))).OpenAsync("orders.mail", new() { BytesMax = 4 }, Stop);
        var shop = await ReadyAsync("shop", static queue => queue.AddSubscriber<Note>("mail"));
        await QueueOf(shop).PublishBatchAsync([1, 1_000_000, 2], default, default, Stop);

        await HandlesAsync(("orders.mail", 1), ("orders.mail", 2));
        var letter = await Queues.DeadLettersOf(await Queues.FindAsync("orders.mail", Stop)).ListAsync(Stop).SingleAsync(Stop);
        Assert.Contains("BytesMax", letter.DeadLetter!.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_source_is_not_split_off_while_its_copies_wait_for_a_subscriber()
    {
        await _copies.StartReadyAsync();
        var groups = _copies.Node.Session.Groups;
        await groups.GrowAsync(2, 3, TimeSpan.FromMinutes(1), Stop);
        await Queues.Placed(QueuePlacement.In(new(2))).OpenAsync("orders.mail", new(MessagesMax: 1), Stop);
        var shop = await ReadyAsync("shop", static queue => queue.AddSubscriber("mail", static _ => { }));
        await QueueOf(shop).PublishBatchAsync([1, 2], default, default, Stop);

        await RefusesAsync("cancel", SplitAsync());
        await Queues.UpdateAsync("orders.mail", static _ => default, Stop);
        await SplitAsync();
        Assert.Equal(2UL, (await Queues.DescribeAsync("orders.mail", Stop)).Stats.Ready);

        Task SplitAsync() => groups.SplitAsync(new(1), new() { Queues = ["orders"] }, TimeSpan.FromMinutes(1), Stop);
    }

    [Fact]
    public async Task A_purge_names_what_the_subscribers_keep()
    {
        var shop = await ReadyAsync("shop", static queue => queue.AddSubscriber("mail", static _ => { }));
        await PublishAsync(shop, 1);
        List<string> warnings = [];
        _copies.Node.Session.Keys.Owner!.Log = failure => warnings.Add(failure.Message);
        Assert.Equal(0, await (await Queues.FindAsync("orders", Stop)).PurgeAsync(Stop));
        Assert.Contains("'orders.mail' has 1", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_purge_counts_the_copies_that_wait_for_a_subscriber_in_another_group()
    {
        await _copies.StartReadyAsync();
        await _copies.Node.Session.Groups.GrowAsync(2, 3, TimeSpan.FromMinutes(1), Stop);
        await Queues.Placed(QueuePlacement.In(new(2))).OpenAsync("orders.mail", new(MessagesMax: 1), Stop);
        var shop = await ReadyAsync("shop", static queue => queue.AddSubscriber("mail", static _ => { }));
        await QueueOf(shop).PublishBatchAsync([1, 2, 3], default, default, Stop);
        await Task.Delay(s_round, Stop);

        var left = await Subscriptions.CountLeftAsync([await Queues.FindAsync("orders", Stop)], Stop);
        Assert.Equal(3, left["orders.mail"]);
    }

    [Fact]
    public async Task A_subscriber_that_cannot_reach_the_dead_letter_queue_inherits_the_rest_and_is_ready_with_its_own()
    {
        await _copies.StartReadyAsync();
        await _copies.Node.Session.Groups.GrowAsync(2, 3, TimeSpan.FromMinutes(1), Stop);
        await Queues.Placed(QueuePlacement.In(new(2))).OpenAsync("orders.mail", default, Stop);
        var declared = new QueueOptions(AttemptsMax: 2) { DeadLetters = "failed" };
        var shop = await StartAsync("shop", static queue => queue.AddSubscriber<Note>("mail"), declared);
        await UntilAsync(shop, HealthStatus.Unhealthy, "give it its own DeadLetters");
        Assert.Equal(new(AttemptsMax: 2), await OptionsAsync("orders.mail"));

        await _copies.StopAsync(shop);
        await ReadyAsync("shop", static queue => queue.AddSubscriber<Note>("mail", null, new() { DeadLetters = "unsent" }), declared);
        await Task.Delay(s_round, Stop);
        Assert.Equal(declared with { DeadLetters = "unsent" }, await OptionsAsync("orders.mail"));
    }

    [Fact]
    public async Task A_rejected_message_reaches_the_dead_letter_queue_of_a_queue_without_a_limit_on_attempts()
    {
        var shop = await ReadyAsync("shop", static queue => queue.AddHandler<Note>(), new() { DeadLetters = "gone" });
        await PublishAsync(shop, -1);
        await Eventually.TrueAsync(async () => (await Queues.DescribeAsync("gone", Stop)).Stats.Ready == 1);
    }

    [Theory]
    [InlineData("tenant", 0U)]
    [InlineData(null, 2U)]
    public async Task A_batch_does_not_wait_when_nothing_more_can_join_it(string? group, uint concurrencyMax)
    {
        // The wait is longer than the test's patience.
        var wait = TimeSpan.FromHours(1);
        var shop = await ReadyAsync("shop", queue => queue.AddBatchHandler<Note>(100, wait), new() { ConcurrencyMax = concurrencyMax });
        await QueueOf(shop).PublishBatchAsync([.. Enumerable.Range(0, 20)], default, new() { Group = group }, Stop);
        await Eventually.TrueAsync(() => _handled.Count >= 19);
    }

    [Fact]
    [Long]
    public async Task A_burst_of_large_publishes_waits_in_the_client()
    {
        await _copies.StartReadyAsync();
        await using var client = await WetwareClient.ConnectAsync(
            [_copies.Node.Addresses[0].ToString()],
            WetwareClientOptions.Default,
            Stop
        );
        var queue = await client.Session.Queues.OpenAsync("large", default, Stop);
        await queue.PublishAsync(new byte[1], default, Stop);
        var payload = new byte[4 << 20];
        var results = await Task.WhenAll(Enumerable.Range(0, 40).Select(_ => queue.PublishAsync(payload, default, Stop).AsTask()));
        Assert.Equal(Enumerable.Sequence(1UL, 40UL, 1UL), results.Select(static result => result.Offset));
    }

    private static IMessageQueue<int> QueueOf(IHost host) => host.Services.GetRequiredService<IMessageQueue<int>>();

    private static Task<PublishResult> PublishAsync(IHost host, int number, PublishOptions options = default) =>
        QueueOf(host).PublishAsync(number, options, Stop).AsTask();

    private static async Task RefusesAsync(string text, Task call) =>
        Assert.Contains(text, (await Assert.ThrowsAnyAsync<WetwareException>(() => call)).Message, StringComparison.Ordinal);

    private async Task<QueueOptions> OptionsAsync(string queue) => (await Queues.DescribeAsync(queue, Stop)).Options;

    private Task<IHost> StartAsync(string application, Action<QueueBuilder<int>> declare, QueueOptions? options = null) =>
        _copies.StartAsync(
            wetware =>
            {
                wetware.Services.AddSingleton(_handled);
                declare(wetware.AddQueue<int>("orders", options));
            },
            application
        );

    private async Task<IHost> ReadyAsync(string application, Action<QueueBuilder<int>> declare, QueueOptions? options = null)
    {
        var host = await StartAsync(application, declare, options);
        await UntilAsync(host, HealthStatus.Healthy);
        return host;
    }

    private async Task<IHost> HandleAsync(string application, string queue, HealthStatus status, string text = "")
    {
        var host = await _copies.StartAsync(
            wetware =>
            {
                wetware.Services.AddSingleton(_handled);
                wetware.AddQueue<int>(queue).AddHandler<Note>();
            },
            application
        );
        await UntilAsync(host, status, text);
        return host;
    }

    private async Task HandlesAsync(params (string, int)[] expected)
    {
        await Eventually.TrueAsync(() => _handled.Count >= expected.Length);
        Assert.Equal(expected, _handled.Order());
    }

    /// <summary>Rejects negative numbers.</summary>
    private sealed class Note(ConcurrentQueue<(string Queue, int Number)> handled) : IMessageHandler<int>, IBatchHandler<int>
    {
        public ValueTask HandleAsync(QueueMessage<int> message, CancellationToken cancellationToken)
        {
            handled.Enqueue((message.Message.QueueName, message.Value));
            return message.Value < 0 ? message.Lease.RejectAsync("negative", cancellationToken) : default;
        }

        public async ValueTask HandleAsync(MessageBatch<int> batch, CancellationToken cancellationToken)
        {
            foreach (var message in batch)
            {
                await HandleAsync(message, cancellationToken);
            }
        }
    }
}
