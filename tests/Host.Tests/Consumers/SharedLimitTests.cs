using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Tests.Declarations;
using Wetware.Protocol.Queues;
using static Wetware.Host.Tests.Declarations.Copies;

namespace Wetware.Host.Tests.Consumers;

/// <summary>Declared limits on the concurrency and the rate of a queue. The handlers' delays are their work, in virtual time.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class SharedLimitTests : IAsyncDisposable
{
    private readonly Copies _copies = new();

    public ValueTask DisposeAsync() => _copies.DisposeAsync();

    /// <summary>Quick handlers meet the rate, and slow ones the concurrency.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(500)]
    public async Task The_example_of_the_guide_limits_three_copies_together(int milliseconds)
    {
        var starts = new List<DateTimeOffset>();
        var (running, runningMax) = (0, 0);
        var first = await _copies.StartReadyAsync(Declare);
        await _copies.StartReadyAsync(Declare);
        await _copies.StartReadyAsync(Declare);
        var parcels = first.Services.GetRequiredService<IMessageQueue<Parcel>>();
        await parcels.PublishBatchAsync([.. Enumerable.Repeat(new Parcel("tea"), 300)], cancellationToken: Stop);

        var queue = await _copies.Queues.FindAsync("parcels", Stop);
        await Eventually.TrueAsync(async () => await queue.StatsAsync(Stop) is { Acked: 300, Nacked: 0, Expired: 0 });
        Assert.Equal(300, starts.Count);
        Assert.InRange(runningMax, milliseconds == 1 ? 1 : 20, 20);

        // A handler starts a moment after its lease.
        Assert.All(starts.Zip(starts.Skip(100)), static pair => Assert.True(pair.Second - pair.First > TimeSpan.FromMilliseconds(950)));

        void Declare(WetwareBuilder wetware)
        {
            wetware.Services.AddSingleton<Func<QueueMessage<Parcel>, ValueTask>>(HandleAsync);
            wetware
                .AddQueue<Parcel>("parcels", new() { ConcurrencyMax = 20, RateMax = 100 })
                .AddHandler<ParcelHandler>(new() { Concurrency = 16 });
        }

        async ValueTask HandleAsync(QueueMessage<Parcel> message)
        {
            starts.Add(DateTimeOffset.UtcNow);
            runningMax = Math.Max(runningMax, ++running);
            await Task.Delay(milliseconds, Stop);
            running--;
        }
    }

    /// <summary>Now and then, all handlers stand still while their consumer has prefetched messages, and then run as fast as they can.</summary>
    [Theory]
    [InlineData(null, 90)]
    [InlineData(1_000, 90)]
    [InlineData(1_000, 1_300)]
    public async Task Prefetched_messages_do_not_bunch_behind_slow_handlers(int? prefetch, int milliseconds)
    {
        const int Most = 1_000;
        await _copies.StartReadyAsync();
        var queue = await _copies.Queues.OpenAsync("parcels", new() { RateMax = Most }, Stop);
        await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[4 * Most], cancellationToken: Stop);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var starts = new List<DateTimeOffset>();
        var options = new HandlerOptions { Concurrency = 4 };
        var processing = queue.ProcessAsync(HandleAsync, prefetch is { } count ? options with { Prefetch = count } : options, done.Token);
        await Eventually.TrueAsync(async () => await queue.StatsAsync(Stop) is { Acked: 4 * Most, Nacked: 0, Expired: 0 });
        await done.CancelAsync();
        await processing;

        // A handler starts a moment after its lease.
        Assert.All(starts.Zip(starts.Skip(Most)), static pair => Assert.True(pair.Second - pair.First > TimeSpan.FromMilliseconds(980)));

        ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            starts.Add(DateTimeOffset.UtcNow);
            return starts.Count % 1_500 is >= 20 and < 24 ? new(Task.Delay(milliseconds, lost)) : default;
        }
    }

    [Fact]
    public async Task A_later_build_changes_and_removes_the_limits()
    {
        await _copies.StartReadyAsync();
        QueueOptions[] builds =
        [
            new()
            {
                ConcurrencyMax = 3,
                RateMax = 10,
                RatePeriodMilliseconds = 60_000,
            },
            new() { RateMax = 10 },
            default,
        ];
        foreach (var options in builds)
        {
            var host = await _copies.StartReadyAsync(wetware => wetware.AddQueue<Parcel>("parcels", options));
            await Eventually.TrueAsync(async () => (await _copies.Queues.DescribeAsync("parcels", Stop)).Options == options);
            await _copies.StopAsync(host);
        }
    }

    [Fact]
    public async Task A_period_without_a_rate_is_refused()
    {
        var options = new QueueOptions { RatePeriodMilliseconds = 60_000 };
        var declared = await Assert.ThrowsAsync<WetwareOptionsException>(() =>
            _copies.StartAsync(wetware => wetware.AddQueue<Parcel>("parcels", options))
        );
        Assert.Contains("RateMax", declared.Message, StringComparison.Ordinal);

        await _copies.StartReadyAsync();
        var opened = await Assert.ThrowsAsync<WetwareException>(() => _copies.Queues.OpenAsync("parcels", options, Stop));
        Assert.Equal(FailureReason.Invalid, opened.Reason);
    }
}
