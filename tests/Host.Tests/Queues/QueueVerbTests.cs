using System.Text;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>The queue API on its own node.</summary>
public sealed partial class QueueVerbTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private static readonly ConsumeOptions s_brief = new() { Visibility = TimeSpan.FromSeconds(1.5) };

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private QueueClient Queues => shared.Node.Session.Queues;

    [Fact]
    public async Task Messages_are_consumed_in_order_and_removed_when_acked()
    {
        var queue = await Queues.OpenAsync("order", cancellationToken: Limit);
        for (var i = 0; i < 20; i++)
        {
            Assert.Equal(new PublishResult(PublishOutcome.Accepted, (ulong)i), await queue.PublishAsync(Bytes($"{i}"), default, Limit));
        }

        var seen = new List<string>();
        await foreach (var lease in queue.ConsumeAsync(cancellationToken: Limit))
        {
            seen.Add(Text(lease));
            await lease.AckAsync(Limit);
            if (seen.Count == 20)
            {
                break;
            }
        }

        Assert.Equal(Enumerable.Range(0, 20).Select(static i => $"{i}"), seen);
        Assert.Equal((0UL, 20UL), await OpenAndAckedAsync(queue));
    }

    [Fact]
    [Long]
    public async Task A_lease_renews_itself_for_as_long_as_it_is_held()
    {
        var queue = await Queues.OpenAsync("long work", cancellationToken: Limit);
        await queue.PublishAsync(Bytes("a"), default, Limit);
        await using var lease = await TakeAsync(queue, s_brief);
        var clock = (await Queues.Commands.ExecuteAsync(QueueCommand.Tick, Limit)).Clock;
        for (var end = clock + (ulong)(2 * s_brief.Visibility.TotalMilliseconds); clock < end; )
        {
            // Commands advance the replicated clock, which ends leases.
            clock = (await Queues.Commands.ExecuteAsync(QueueCommand.Tick, Limit)).Clock;
            var stats = await queue.StatsAsync(Limit);
            Assert.Equal((1UL, 0UL), (stats.Leased, stats.Expired));
        }

        Assert.False(lease.Lost.IsCancellationRequested);
        await lease.AckAsync(Limit);
        Assert.Equal((0UL, 1UL), await OpenAndAckedAsync(queue));
    }

    [Fact]
    public async Task A_lease_that_another_consumer_took_over_says_so()
    {
        var queue = await Queues.OpenAsync("taken over", cancellationToken: Limit);
        await queue.PublishAsync(Bytes("a"), default, Limit);
        await using var lease = await TakeAsync(queue, s_brief);
        var lost = new TaskCompletionSource();
        await using var told = lease.Lost.Register(lost.SetResult);
        await Queues.Commands.ExecuteAsync(QueueCommand.Transact(lease.Nack(TimeSpan.Zero)), Limit);
        await lost.Task.WaitAsync(Limit);
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() => lease.AckAsync(Limit).AsTask());
        Assert.Equal(FailureReason.Conflict, failure.Reason);
    }

    [Fact]
    public async Task A_message_comes_again_after_a_nack_or_a_lease_that_was_let_go()
    {
        var queue = await Queues.OpenAsync("again", cancellationToken: Limit);
        await queue.PublishAsync(Bytes("a"), default, Limit);
        await (await TakeAsync(queue)).NackAsync(TimeSpan.FromMilliseconds(1), Limit);
        await (await TakeAsync(queue)).DisposeAsync();
        await (await TakeAsync(queue)).ReleaseAsync();
        var last = await TakeAsync(queue);

        // The lease that was released does not count as an attempt.
        Assert.Equal(3U, last.Attempts);
        await last.AckAsync(Limit);
        await Assert.ThrowsAsync<InvalidOperationException>(() => last.AckAsync(Limit).AsTask());
        await last.DisposeAsync();
        Assert.Equal((0UL, 1UL), await OpenAndAckedAsync(queue));
    }

    [Fact]
    public async Task Leaving_the_loop_returns_the_remaining_messages()
    {
        var queue = await Queues.OpenAsync("break", cancellationToken: Limit);
        for (var i = 0; i < 8; i++)
        {
            await queue.PublishAsync(Bytes($"{i}"), default, Limit);
        }

        await using var first = await TakeAsync(queue);
        var stats = await queue.StatsAsync(Limit);
        Assert.Equal((7UL, 1UL), (stats.Ready, stats.Leased));
        await using var second = await TakeAsync(queue);
        Assert.Equal(("1", 1U), (Text(second), second.Attempts));
    }

    [Fact]
    public async Task A_transaction_acks_and_publishes_together_or_not_at_all()
    {
        var (from, to) = (await Queues.OpenAsync("from", cancellationToken: Limit), await Queues.OpenAsync("to", cancellationToken: Limit));
        await from.PublishAsync(Bytes("a"), default, Limit);
        await using var lease = await TakeAsync(from);
        var step = Queues.Transaction().Ack(lease).Publish(to, Bytes("b")).Publish(to, Bytes("c"));
        Assert.Equal([0UL, 1UL], (await step.CommitAsync(Limit)).Select(static result => result.Offset));
        await Assert.ThrowsAsync<InvalidOperationException>(() => step.CommitAsync(Limit).AsTask());

        // The lease is gone, so nothing is published.
        await from.PublishAsync(Bytes("d"), default, Limit);
        await using var stolen = await TakeAsync(from);
        await Queues.Commands.ExecuteAsync(QueueCommand.Transact(stolen.Nack(TimeSpan.Zero)), Limit);
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            Queues.Transaction().Publish(to, Bytes("e")).Ack(stolen).CommitAsync(Limit).AsTask()
        );
        Assert.Equal(FailureReason.Conflict, failure.Reason);
        Assert.Contains("'from'", failure.Message, StringComparison.Ordinal);
        Assert.Equal(2UL, (await to.StatsAsync(Limit)).Accepted);
    }

    [Fact]
    public async Task A_lease_whose_transaction_had_no_effect_is_still_held()
    {
        var queue = await Queues.OpenAsync("undone", cancellationToken: Limit);
        await queue.PublishAsync(Bytes("a"), default, Limit);
        await using var lease = await TakeAsync(queue);
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            Queues.Transaction().Ack(lease).Drop(queue, 7).CommitAsync(Limit).AsTask()
        );
        Assert.Equal(FailureReason.NotFound, failure.Reason);
        await lease.AckAsync(Limit);
    }

    [Fact]
    public async Task Values_travel_by_the_serializer_of_the_user()
    {
        var queue = await Queues.OpenAsync("orders", new JsonPayloadSerializer<Order>(OrderJson.Default.Order), cancellationToken: Limit);
        await queue.PublishAsync(new Order(7, "tea"), default, Limit);
        await foreach (var lease in queue.ConsumeAsync(cancellationToken: Limit))
        {
            Assert.Equal(new Order(7, "tea"), lease.Value);
            await lease.AckAsync(Limit);
            break;
        }
    }

    [Fact]
    public async Task A_queue_that_refuses_duplicates_reports_them()
    {
        var queue = await Queues.OpenAsync("once", new QueueOptions(Dedupe: true, AcceptedMax: 2), Limit);
        Assert.True((await queue.PublishAsync(Bytes("a"), PublishOptions.Keyed("1"), Limit)).IsAccepted);
        Assert.Equal(PublishOutcome.Duplicate, (await queue.PublishAsync(Bytes("b"), PublishOptions.Keyed("1"), Limit)).Outcome);
        Assert.True((await queue.PublishAsync(Bytes("c"), PublishOptions.Keyed("2"), Limit)).IsAccepted);
        Assert.Equal(PublishOutcome.LimitReached, (await queue.PublishAsync(Bytes("d"), PublishOptions.Keyed("3"), Limit)).Outcome);
        await ThrowsAsync(FailureReason.Invalid, null, () => queue.PublishAsync(Bytes("e"), default, Limit).AsTask());
        await ThrowsAsync(FailureReason.Conflict, null, () => Queues.OpenAsync("once", cancellationToken: Limit));
    }

    [Fact]
    public async Task An_exceeded_limit_is_named()
    {
        var queue = await Queues.OpenAsync("limits", cancellationToken: Limit);
        var large = new byte[QueueLimits.PayloadBytesMax + 1];
        await ThrowsAsync(FailureReason.TooLarge, "PayloadBytesMax = 8388608", () => queue.PublishAsync(large, default, Limit).AsTask());
        var late = new PublishOptions { Delay = TimeSpan.FromDays(36_501) };
        await ThrowsAsync(FailureReason.TooLarge, "TimeToLiveMillisecondsMax = 3153600000000", () =>
            queue.PublishAsync(Bytes(""), late, Limit).AsTask()
        );
        await ThrowsAsync(FailureReason.TooLarge, "QueueNameBytesMax = 255", () => Queues.OpenAsync(new string('x', 256), default, Limit));
        var whole = Queues.Transaction();
        for (var i = 0; i < 2; i++)
        {
            whole.Publish(queue, large.AsMemory(1));
        }

        await ThrowsAsync(FailureReason.TooLarge, "CommandBytesMax = 9437184", () => whole.CommitAsync(Limit).AsTask());
        Assert.Equal(0UL, (await queue.StatsAsync(Limit)).Accepted);
    }

    private static async Task ThrowsAsync(FailureReason reason, string? limit, Func<Task> what)
    {
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(what);
        Assert.Equal((reason, limit), (failure.Reason, failure.Limit?.ToString()));
        Assert.Contains(limit is null ? "" : "the limit is", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("Max", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', failure.Message);
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static string Text(Lease lease) => Encoding.UTF8.GetString(lease.Payload.Span);

    private static async Task<Lease> TakeAsync(MessageQueue queue, ConsumeOptions? options = null)
    {
        await foreach (var lease in queue.ConsumeAsync(options, Limit))
        {
            return lease;
        }

        throw new InvalidOperationException("the sequence never ends by itself");
    }

    private static async Task<(ulong, ulong)> OpenAndAckedAsync(MessageQueue queue)
    {
        var stats = await queue.StatsAsync(Limit);
        return (stats.Open, stats.Acked);
    }

    internal sealed record Order(int Number, string What);

    [JsonSerializable(typeof(Order))]
    private sealed partial class OrderJson : JsonSerializerContext;
}
