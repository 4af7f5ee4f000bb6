using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Tests.Declarations;
using Wetware.Protocol.Queues;
using Wetware.Testing;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Consumers;

/// <summary>Handlers that take several messages in a call. Their delays are their work, in virtual time.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class BatchHandlerTests : IAsyncDisposable
{
    private readonly Copies _copies = new();

    private enum Fate
    {
        Sound,

        /// <summary>The handler acks it in a transaction.</summary>
        AcksItself,
        FailedByName,
        Throws,
        Hangs,
        Unreadable,
    }

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    [Theory]
    [InlineData(1, 1)]
    [InlineData(10, 1)]
    [InlineData(100, 1)]
    [InlineData(16, 4)]
    public async Task Only_bad_messages_spend_attempts_and_groups_keep_their_order(int size, int concurrency)
    {
        var random = new Random((int)Property.Seed());
        var fates = Enumerable.Range(0, 200).Select(_ => random.Next(12) > 0 ? Fate.Sound : (Fate)random.Next(1, 6)).ToArray();
        var groups = Array.ConvertAll(fates, _ => random.Next(3) == 0 ? $"group {random.Next(8)}" : null);
        var (stored, running) = (new List<(int Number, uint Attempts)>(), 0);
        var options = new HandlerOptions
        {
            Concurrency = concurrency,
            RetryDelay = TimeSpan.FromMilliseconds(50),
            Timeout = TimeSpan.FromMilliseconds(100),
        };
        var violations = new List<string>();
        var parcels = await StartAsync(HandleAsync, size, options: options);
        var raw = await _copies.Queues.FindAsync("parcels", Stop);
        foreach (var (i, fate) in fates.Index())
        {
            var publishing = new PublishOptions { Group = groups[i] };
            await (
                fate == Fate.Unreadable
                    ? raw.PublishAsync("{"u8.ToArray(), publishing, Stop)
                    : parcels.PublishAsync(new("tea", i), publishing, Stop)
            );
        }

        for (var waited = 0; waited < 600 && await raw.StatsAsync(Stop) is var stats && stats.Acked + stats.Dead < 200; waited++)
        {
            await Task.Delay(100, Stop);
        }

        Assert.Empty(violations);
        var dead = await raw.ScanAsync(deadOnly: true, cancellationToken: Stop).Select(static one => (int)one.Offset).ToListAsync(Stop);
        Assert.Equal(Numbers(static fate => fate > Fate.AcksItself), dead);
        Assert.Equal(Numbers(static fate => fate <= Fate.AcksItself).Select(static number => (number, 1u)), stored.Order());
        Assert.All(stored.Where(one => groups[one.Number] is not null).GroupBy(one => groups[one.Number]), static group =>
            Assert.Equal(group.Order(), group)
        );

        IEnumerable<int> Numbers(Func<Fate, bool> has) => Enumerable.Range(0, fates.Length).Where(number => has(fates[number]));

        async ValueTask HandleAsync(MessageBatch<Parcel> batch, CancellationToken stop)
        {
            var named = batch.Select(one => groups[one.Value.Count]).OfType<string>().ToArray();
            if (Interlocked.Increment(ref running) > concurrency || batch.Count > size || named.Distinct().Count() < named.Length)
            {
                violations.Add($"{running} batches, one of {batch.Count} with the groups {string.Join(", ", named)}");
            }

            await Task.Delay(20, CancellationToken.None);
            Interlocked.Decrement(ref running);
            foreach (var message in batch.Where(one => fates[one.Value.Count] == Fate.FailedByName))
            {
                batch.Fail(message, new FormatException("no such item"));
            }

            if (batch.Any(one => fates[one.Value.Count] == Fate.Hangs))
            {
                await Task.Delay(Timeout.Infinite, batch.Count % 2 == 0 ? stop : CancellationToken.None);
            }

            foreach (var message in batch.Where(one => fates[one.Value.Count] == Fate.AcksItself))
            {
                stored.Add((message.Value.Count, message.Message.Attempts));
                await _copies.Queues.Transaction().Ack(message.Lease).CommitAsync(Stop);
            }

            if (batch.Any(one => fates[one.Value.Count] == Fate.Throws))
            {
                throw new InvalidOperationException("a constraint is violated");
            }

            stored.AddRange(
                batch.Where(one => fates[one.Value.Count] == Fate.Sound).Select(static one => (one.Value.Count, one.Message.Attempts))
            );
        }
    }

    [Fact]
    public async Task A_backlog_comes_in_full_batches_and_its_rest_after_the_wait()
    {
        var sizes = new List<int>();
        var parcels = await StartAsync(HandleAsync, size: 100, TimeSpan.FromSeconds(5));
        await parcels.PublishBatchAsync([.. Enumerable.Repeat(new Parcel("tea"), 1_030)], cancellationToken: Stop);
        await Task.Delay(4_000, Stop);
        Assert.Equal(Enumerable.Repeat(100, 10), sizes);
        await Task.Delay(3_000, Stop);
        Assert.Equal([30], sizes[10..]);

        async ValueTask HandleAsync(MessageBatch<Parcel> batch, CancellationToken stop)
        {
            await Task.Delay(10, stop);
            sizes.Add(batch.Count);
        }
    }

    [Fact]
    public async Task A_failed_batch_stays_within_the_rate_of_its_queue()
    {
        var (starts, stored) = (new List<DateTimeOffset>(), new List<(int Number, uint Attempts)>());
        var host = await _copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton<Func<MessageBatch<Parcel>, CancellationToken, ValueTask>>(Handle);
            wetware
                .AddQueue<Parcel>("parcels", new() { AttemptsMax = 1, RateMax = 20 })
                .AddBatchHandler<ParcelBatches>(size: 8, wait: TimeSpan.FromSeconds(1));
        });
        var parcels = host.Services.GetRequiredService<IMessageQueue<Parcel>>();
        await parcels.PublishBatchAsync([.. Enumerable.Range(0, 80).Select(static i => new Parcel("tea", i))], cancellationToken: Stop);

        var queue = await _copies.Queues.FindAsync("parcels", Stop);
        await Eventually.TrueAsync(async () => await queue.StatsAsync(Stop) is { Acked: 70, Dead: 10 });
        Assert.Equal(Enumerable.Range(0, 80).Where(static i => i % 8 != 5).Select(static i => (i, 1u)), stored.Order());

        // A batch can add the seven messages that it has gathered in the second before.
        Assert.All(starts, start => Assert.InRange(starts.Count(other => other >= start && other < start.AddSeconds(1)), 1, 20 + 7));

        ValueTask Handle(MessageBatch<Parcel> batch, CancellationToken stop)
        {
            starts.AddRange(Enumerable.Repeat(DateTimeOffset.UtcNow, batch.Count));
            if (batch.Any(static one => one.Value.Count % 8 == 5))
            {
                throw new InvalidOperationException("a constraint is violated");
            }

            stored.AddRange(batch.Select(static one => (one.Value.Count, one.Message.Attempts)));
            return default;
        }
    }

    [Fact]
    public async Task A_stop_does_not_wait_for_a_batch_to_fill()
    {
        await _copies.StartAsync();
        var handled = 0;
        var worker = await _copies.StartReadyAsync(Declare(Handle, size: 100, TimeSpan.FromHours(1), options: null));
        var queue = await _copies.Queues.FindAsync("parcels", Stop);
        await worker.Services.GetRequiredService<IMessageQueue<Parcel>>().PublishAsync(new("tea"), default, Stop);
        await Task.Delay(500, Stop);
        await worker.StopAsync(Stop);

        Assert.True(handled == 1 && await queue.StatsAsync(Stop) is { Acked: 1, Leased: 0 });

        ValueTask Handle(MessageBatch<Parcel> batch, CancellationToken stop)
        {
            handled += batch.Count;
            return default;
        }
    }

    [Theory]
    [InlineData(0, 0, 1, "size of a batch must")]
    [InlineData(1_025, 0, 1, "size of a batch must")]
    [InlineData(10, -1, 1, "wait for a batch")]
    [InlineData(1_000, 0, 17, "times Concurrency")]
    [InlineData(10, 0, 0, "Concurrency must")]
    public async Task A_wrong_value_fails_the_start(int size, int waitSeconds, int concurrency, string text)
    {
        var declare = Declare(static (_, _) => default, size, TimeSpan.FromSeconds(waitSeconds), new() { Concurrency = concurrency });
        var failure = await Assert.ThrowsAsync<WetwareOptionsException>(() => _copies.StartAsync(declare));
        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_example_of_the_guide_stores_the_sound_readings()
    {
        var table = new ReadingTable();
        var host = await _copies.StartReadyAsync(wetware =>
        {
            wetware.Services.AddSingleton(table);
            wetware.AddQueue<Reading>("readings", new() { AttemptsMax = 1 }).AddBatchHandler<ReadingWriter>(size: 100);
        });
        await host
            .Services.GetRequiredService<IMessageQueue<Reading>>()
            .PublishBatchAsync([new(20), new(-300), new(21)], cancellationToken: Stop);

        var queue = await _copies.Queues.FindAsync("readings", Stop);
        await Eventually.TrueAsync(async () => await queue.StatsAsync(Stop) is { Acked: 2, Dead: 1 });
        Assert.Equal(
            [
                [new Reading(20), new(21)],
            ],
            table.Statements
        );
    }

    private static Action<WetwareBuilder> Declare(
        Func<MessageBatch<Parcel>, CancellationToken, ValueTask> handle,
        int size,
        TimeSpan? wait,
        HandlerOptions? options
    ) =>
        wetware =>
        {
            wetware.Services.AddSingleton(handle);
            wetware.AddQueue<Parcel>("parcels", new QueueOptions(AttemptsMax: 2)).AddBatchHandler<ParcelBatches>(size, wait, options);
        };

    private async Task<IMessageQueue<Parcel>> StartAsync(
        Func<MessageBatch<Parcel>, CancellationToken, ValueTask> handle,
        int size,
        TimeSpan? wait = null,
        HandlerOptions? options = null
    ) => (await _copies.StartReadyAsync(Declare(handle, size, wait, options))).Services.GetRequiredService<IMessageQueue<Parcel>>();

    private sealed class ParcelBatches(Func<MessageBatch<Parcel>, CancellationToken, ValueTask> handle) : IBatchHandler<Parcel>
    {
        public ValueTask HandleAsync(MessageBatch<Parcel> batch, CancellationToken cancellationToken) => handle(batch, cancellationToken);
    }
}
