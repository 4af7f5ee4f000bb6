using System.Diagnostics.Metrics;
using System.Globalization;
using Wetware.Client;
using Wetware.Protocol.Queues;
using Wetware.Rpc;
using Wetware.Testing;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Host.Tests.Consumers;

/// <summary>What one message, or its handler, must not do to the others. The delays are the handlers' work, in virtual time.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class ConsumerFaultTests : IDisposable
{
    private readonly CancellationTokenSource _done = CancellationTokenSource.CreateLinkedTokenSource(Stop);

    public enum Broken
    {
        Message,
        StackTrace,
        Text,
        Inner,
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _done.Dispose();

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, false)]
    [InlineData(1, true)]
    public async Task Each_handler_starts_in_the_context_of_its_consumer(int partitions, bool suppressesFlow)
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await cluster.Session.Queues.OpenPartitionedAsync("work", partitions, default, Stop);
        var tenant = new AsyncLocal<string> { Value = "consumer" };
        var comma = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        comma.NumberFormat.NumberDecimalSeparator = ",";
        var seen = new List<(string?, bool)>();
        Task processing;
        using (suppressesFlow ? ExecutionContext.SuppressFlow() : default(AsyncFlowControl?))
        {
            processing = queue.ProcessAsync(Handle, null, _done.Token);
        }

        tenant.Value = "publisher";
        for (var i = 0; i < 20; i++)
        {
            await queue.PublishAsync(new byte[1], default, Stop);
            await Task.Delay(30, Stop);
        }

        await processing;
        Assert.Equal(Enumerable.Repeat((suppressesFlow ? null : "consumer", false), 20), seen);

        ValueTask Handle(QueueMessage message, CancellationToken lost)
        {
            seen.Add((tenant.Value, ReferenceEquals(CultureInfo.CurrentCulture, comma)));
            tenant.Value = "handler";
            CultureInfo.CurrentCulture = comma;
            return seen.Count == 20 ? new(_done.CancelAsync()) : default;
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData(100)]
    public async Task A_message_that_went_back_unseen_is_a_first_delivery(int? prefetch)
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await cluster.Session.Queues.OpenAsync("work", default, Stop);
        await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[600], cancellationToken: Stop);
        var options = new HandlerOptions { Visibility = TimeSpan.FromSeconds(1) };
        var (deliveries, returns) = (new List<uint>(), 0);
        var (consumed, operations) = (0L, new HashSet<object?>());
        using var metrics = new MeterListener();
        metrics.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Name is "messaging.client.consumed.messages" or "messaging.client.operation.duration")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        metrics.SetMeasurementEventCallback<long>((_, count, _, _) => consumed += count);
        metrics.SetMeasurementEventCallback<double>(
            (_, _, tags, _) => operations.UnionWith(tags.ToArray().Select(static tag => tag.Value))
        );
        metrics.Start();
        await queue.ProcessAsync(HandleAsync, prefetch is { } count ? options with { Prefetch = count } : options, _done.Token);

        Assert.True(returns > 0);
        Assert.Equal((600, true, false), (consumed, operations.Contains("return"), operations.Contains("nack")));
        Assert.Equal(Enumerable.Repeat(1u, 600), deliveries);
        Assert.True(await queue.StatsAsync(Stop) is { Acked: 600, Nacked: 0, Expired: 0 });

        async ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            deliveries.Add(message.Deliveries);
            if (deliveries.Count % 170 == 0)
            {
                var before = (await queue.StatsAsync(lost)).Ready;
                await Task.Delay(2_000, lost);
                returns += (await queue.StatsAsync(lost)).Ready > before ? 1 : 0;
            }

            await (deliveries.Count == 600 ? _done.CancelAsync() : Task.CompletedTask);
        }
    }

    [Theory]
    [InlineData(RpcErrorType.Disconnected, false)]
    [InlineData(RpcErrorType.Overloaded, false)]
    [InlineData(RpcErrorType.Overloaded, true)]
    public async Task The_failure_of_another_service_spends_attempts(RpcErrorType type, bool isWrapped)
    {
        var failure = new RpcException(type, "the billing service is away");
        var letter = await KillAsync(() => isWrapped ? new InvalidOperationException("billing", failure) : failure);
        Assert.Contains("the billing service is away", letter.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Broken.Message)]
    [InlineData(Broken.StackTrace)]
    [InlineData(Broken.Text)]
    [InlineData(Broken.Inner)]
    public async Task An_exception_that_cannot_be_printed_fails_only_its_attempt(Broken part)
    {
        var letter = await KillAsync(() =>
            part == Broken.Inner ? new IOException("outer", new BrokenException(Broken.Message)) : new BrokenException(part)
        );
        Assert.Contains(nameof(BrokenException), letter.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unawaited_publishes_of_any_size_keep_their_order()
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Stop);
        var queue = await cluster.Session.Queues.OpenAsync("work", default, Stop);
        var random = new Random((int)Property.Seed());
        var options = new PublishOptions { Group = "customer" };
        for (var round = 0; round < 6; round++)
        {
            var sent = Enumerable.Range(0, 20).Select(_ => PublishAsync(random.Next(8))).ToArray();
            var offsets = await Task.WhenAll(sent);
            Assert.Equal(offsets.Order(), offsets);
        }

        async Task<ulong> PublishAsync(int shape)
        {
            if (shape == 0)
            {
                var results = new PublishResult[600];
                await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[600], results, options, Stop);
                return results[0].Offset;
            }

            return (await queue.PublishAsync(new byte[shape == 1 ? 300 << 10 : 1], options, Stop)).Offset;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Consumers_with_room_for_a_whole_burst_share_it(bool isOneBatch)
    {
        // The simulator stalls threads for longer than a burst lasts, and the others rightly take the share of a stalled node.
        Kernel.Current.HasExactTimers = true;
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Stop);
        var queues = await Task.WhenAll(cluster.Nodes.Select(static node => node.Session.Queues.OpenAsync("work", default, Stop)));
        var shares = new int[queues.Length];
        var consumers = queues.Select(
            (queue, i) => queue.ProcessAsync((_, lost) => HandleAsync(i, lost), new() { Concurrency = 1024 }, _done.Token)
        );
        var processing = Task.WhenAll(consumers);
        for (var burst = 0; burst < 3; burst++)
        {
            await Task.Delay(3_000, Stop);
            Array.Clear(shares);
            await (
                isOneBatch
                    ? queues[burst].PublishBatchAsync(new ReadOnlyMemory<byte>[600], cancellationToken: Stop).AsTask()
                    : Task.WhenAll(Enumerable.Range(0, 600).Select(_ => queues[burst].PublishAsync(new byte[1], default, Stop).AsTask()))
            );
            await Task.Delay(500, Stop);
            Assert.True(shares.Sum() == 600 && shares.Min() >= 60, string.Join(' ', shares));
        }

        await _done.CancelAsync();
        await processing;

        async ValueTask HandleAsync(int consumer, CancellationToken lost)
        {
            Interlocked.Increment(ref shares[consumer]);
            await Task.Delay(2_000, lost);
        }
    }

    /// <summary>Lets the handler of the first message of a group always throw. That message must die, and the second must be handled.</summary>
    private async Task<DeadLetter> KillAsync(Func<Exception> failure)
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await cluster.Session.Queues.OpenAsync("work", new(AttemptsMax: 3), Stop);
        await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[2], options: new() { Group = "customer" }, cancellationToken: Stop);
        var logged = new List<string>();
        var options = new HandlerOptions { OnError = error => logged.Add(error.ToString()) };
        _done.CancelAfter(TimeSpan.FromSeconds(20));
        await queue.ProcessAsync((message, _) => message.Offset == 0 ? throw failure() : new(_done.CancelAsync()), options, _done.Token);

        Assert.True(await queue.StatsAsync(Stop) is { Acked: 1, Dead: 1 });
        Assert.Equal(3, logged.Count);
        return (await queue.ScanAsync(deadOnly: true, cancellationToken: Stop).SingleAsync(Stop)).DeadLetter!;
    }

#pragma warning disable CA1065
    private sealed class BrokenException(Broken part) : Exception
    {
        public override string Message => part == Broken.Message ? throw new ObjectDisposedException("response") : "broken";

        public override string? StackTrace => part == Broken.StackTrace ? throw new NotSupportedException() : base.StackTrace;

        public override string ToString() => part == Broken.Text ? throw new FormatException() : base.ToString();
    }
#pragma warning restore CA1065
}
