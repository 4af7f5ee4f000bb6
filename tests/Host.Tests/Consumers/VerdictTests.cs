using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Tests.Declarations;
using Wetware.Testing;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Consumers;

/// <summary>Handlers and operators that end a message, or its wait, before its attempts do. All times are virtual.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class VerdictTests
{
    private static readonly PublishOptions s_grouped = new() { Group = "customer" };

    [Fact]
    public async Task The_example_of_the_guide_ends_each_webhook_as_its_endpoint_says()
    {
        await using var copies = new Copies();
        using var endpoints = new Endpoints();
        using var http = new HttpClient(endpoints);
        var host = await copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton(http);
            wetware
                .AddQueue<Webhook>("webhooks", new() { AttemptsMax = 2, DeadLetters = "failed-webhooks" })
                .AddHandler<WebhookSender>(new() { PermanentExceptions = [typeof(UriFormatException)] });
        });
        var webhooks = host.Services.GetRequiredService<IMessageQueue<Webhook>>();
        await webhooks.PublishBatchAsync(
            [.. "gone busy malformed fine".Split(' ').Select(static path => new Webhook(new($"http://mock/{path}")))],
            default,
            s_grouped,
            Stop
        );

        // "Retry-After: 0" comes five times, and the group waits.
        await Task.Delay(2_500, Stop);
        Assert.Equal("/gone /busy /busy /busy", string.Join(' ', endpoints.Calls));
        var queue = await copies.Queues.FindAsync("webhooks", Stop);
        var letters = copies.Queues.DeadLettersOf(queue);
        Assert.Equal("postponed by its consumer", (await letters.ListPendingRetriesAsync(Stop).SingleAsync(Stop)).Retry!.Error);
        await Task.Delay(4_000, Stop);
        Assert.Equal("/gone /busy /busy /busy /busy /busy /busy /malformed /fine", string.Join(' ', endpoints.Calls));
        Assert.Equal(
            [(0UL, 1U, "the endpoint is gone"), (2UL, 1U, "UriFormatException: no such host")],
            await letters.ListAsync(Stop).Select(static one => (one.Offset, one.Attempts, one.DeadLetter!.Error)).ToListAsync(Stop)
        );
        Assert.Equal(2UL, (await queue.StatsAsync(Stop)).Acked);
    }

    [Fact]
    public async Task A_rejected_message_of_a_queue_without_a_limit_is_a_dead_letter_that_can_be_retried()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queues = cluster.Session.Queues;
        var queue = await queues.OpenAsync("work", default, Stop);
        await queue.PublishAsync(new byte[1], default, Stop);
        var lease = await queue.ConsumeAsync(null, Stop).FirstAsync(Stop);
        await queues.PauseAsync("work", Stop);
        await lease.RejectAsync("never", Stop);

        Assert.Equal(1UL, (await queues.DescribeAsync("work", Stop)).DeadLetterCount);
        Assert.Equal("never", (await queues.DeadLettersOf(queue).ListAsync(Stop).SingleAsync(Stop)).DeadLetter!.Error);
        Assert.Equal(1, (await queues.DeadLettersOf(queue).RetryAllAsync(Stop)).Retried);
        Assert.True(await queue.StatsAsync(Stop) is { Ready: 1, Dead: 0 });
    }

    [Fact]
    public async Task An_operator_runs_a_retry_now_and_then_gives_it_up()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await cluster.Session.Queues.OpenAsync("work", new(AttemptsMax: 25), Stop);
        var letters = cluster.Session.Queues.DeadLettersOf(queue);
        await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[2], default, s_grouped, Stop);
        await queue.PublishAsync(new byte[1], new() { Delay = TimeSpan.FromHours(1) }, Stop);
        await using var leases = queue.ConsumeAsync(null, Stop).GetAsyncEnumerator(Stop);
        await leases.MoveNextAsync();

        // One is leased, one waits for its group, one for its first delay, and one does not exist.
        for (var offset = 0UL; offset < 4; offset++)
        {
            Assert.False(await letters.RunRetryNowAsync(offset, Stop) || await letters.GiveUpRetryAsync(offset, Stop));
        }

        await leases.Current.FailAsync("first", TimeSpan.FromHours(1), Stop);
        Assert.True(await letters.RunRetryNowAsync(0, Stop));
        await leases.MoveNextAsync();
        Assert.Equal((0UL, 2U), (leases.Current.Offset, leases.Current.Attempts));
        await leases.Current.FailAsync("second", TimeSpan.FromHours(1), Stop);
        Assert.True(await letters.GiveUpRetryAsync(0, Stop));
        await leases.MoveNextAsync();
        Assert.Equal(1UL, leases.Current.Offset);
        Assert.True((await letters.ListAsync(Stop).SingleAsync(Stop)).DeadLetter is { Offset: 0, Attempts: 2, Error: "second" });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task A_cancellation_that_races_the_delay_says_truly_whether_the_handler_runs(int partitions)
    {
        await using var copies = new Copies();
        await copies.StartAsync();
        await copies.Queues.OpenPartitionedAsync("reminders", partitions, default, Stop);
        var (handled, late) = (new List<int>(), new List<int>());
        var host = await copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton<Func<QueueMessage<Parcel>, ValueTask>>(message =>
            {
                handled.Add(message.Value.Count);
                return default;
            });
            wetware.AddQueue<Parcel>("reminders").AddHandler<ParcelHandler>();
        });
        var reminders = host.Services.GetRequiredService<IMessageQueue<Parcel>>();
        for (var i = 0; i < 50; i++)
        {
            var options = new PublishOptions { Delay = TimeSpan.FromMilliseconds(100), IdempotencyKey = $"reminder {i}" };
            var published = await reminders.PublishAsync(new("tea", i), options, Stop);
            await Task.Delay(5 * i, Stop);
            var wasInTime = await reminders.CancelAsync(published, options, Stop);
            late.AddRange(wasInTime ? [] : [i]);
            Assert.False(await reminders.CancelAsync(published, options, Stop));
        }

        await Task.Delay(1_000, Stop);
        Assert.Equal(late, handled);
        Assert.InRange(late.Count, 1, 49);
        var vague = partitions > 1 ? new PublishResult(PublishOutcome.Accepted, 0) : new(PublishOutcome.Duplicate, 0);
        await Assert.ThrowsAsync<ArgumentException>(() => reminders.CancelAsync(vague, default, Stop));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Removing_by_the_offset_of_a_duplicate_is_reported(bool isDuplicate)
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var warnings = new List<string>();
        cluster.Session.Keys.Owner!.Log = failure => warnings.Add(failure.Message);
        var queue = await cluster.Session.Queues.OpenAsync("work", new(Dedupe: true), Stop);
        var published = await queue.PublishAsync(new byte[1], PublishOptions.Keyed("first"), Stop);
        if (isDuplicate)
        {
            await queue.PublishAsync(new byte[1], PublishOptions.Keyed("second"), Stop);
            published = await queue.PublishAsync(new byte[1], PublishOptions.Keyed("second"), Stop);
        }

        Assert.True(await queue.RemoveAsync(published.Offset, Stop));
        Assert.Equal(isDuplicate, warnings.Exists(static text => text.Contains("duplicate", StringComparison.Ordinal)));
    }

    [Fact]
    public void Only_exceptions_can_be_permanent()
    {
        new HandlerOptions { PermanentExceptions = [typeof(IOException)] }.Validate();
        Assert.Throws<WetwareOptionsException>(new HandlerOptions { PermanentExceptions = [typeof(string)] }.Validate);
        Assert.Throws<WetwareOptionsException>(new HandlerOptions { PermanentExceptions = [null!] }.Validate);
    }

    private sealed class Endpoints : HttpMessageHandler
    {
        public List<string> Calls { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var path = request.RequestUri!.AbsolutePath;
            Calls.Add(path);
            return Task.FromResult<HttpResponseMessage>(
                path switch
                {
                    "/gone" => new(HttpStatusCode.Gone),
                    "/busy" when Calls.Count <= 6 => new(HttpStatusCode.TooManyRequests) { Headers = { RetryAfter = new(TimeSpan.Zero) } },
                    "/malformed" => throw new UriFormatException("no such host"),
                    _ => new(HttpStatusCode.OK),
                }
            );
        }
    }
}
