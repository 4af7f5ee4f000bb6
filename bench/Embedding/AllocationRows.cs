using System.Diagnostics;
using Wetware.Client;
using static Wetware.Bench.Embedding.AllocationMeter;

namespace Wetware.Bench.Embedding;

/// <summary>The operations of the public API whose managed bytes are measured, and their limits.</summary>
internal sealed class AllocationRows
{
    /// <summary>
    /// The bytes that one call may allocate if its method returns a task or an object, not counting a returned payload or value.
    /// </summary>
    private const int PerCall = 256;

    /// <summary>The operations in a round of a concurrent load.</summary>
    private const int Many = 32 * HostLoads.InFlight;

    /// <summary>A full run's round of a sequential load has this many calls for each batch of a smoke run.</summary>
    private const int CallsPerSmokeBatch = 20;

    /// <summary>The batches of sequential writes in a smoke run. A batch has as many calls as a consumer leases messages at once.</summary>
    private const int WriteBatches = 25;

    // Leases and reads need more batches, because their first calls can fill the pools that each thread has. A batch has only one lease.
    private const int LeaseBatches = 100;
    private const int ReadBatches = 200;

    private readonly HostLoads _loads;
    private readonly bool _isSmoke;
    private double _idleBytesPerSecond;

    public AllocationRows(HostLoads loads, bool isSmoke)
    {
        (_loads, _isSmoke) = (loads, isSmoke);

        // Each round has a new consumer, which allocates its slots for messages on demand. So the consumer reaches its steady state only in
        // a long round.
        var handled = (isSmoke ? 3 : 8) * Many;
        const int WithValue = PerCall + HostLoads.PayloadBytes;
        All =
        [
            Concurrent("publish, 256 in flight", Many, Purging(loads.PublishManyAsync)),
            Concurrent("`ProcessAsync` with ack, 256 in flight", handled, Purging(Filling(loads.ProcessAsync))),
            Sequential("publish, one at a time", PerCall, Purging(loads.PublishAsync)),
            Sequential("`ConsumeAsync` with ack, including the payload", WithValue, Purging(Filling(loads.ConsumeAsync)), LeaseBatches),
            Sequential("put", PerCall, loads.PutAsync),
            Sequential("put of a span", PerCall, loads.PutSpanAsync),
            Sequential("get, including the value", WithValue, loads.GetAsync, ReadBatches),
            Sequential("get to a buffer writer", PerCall, loads.GetToBufferAsync, ReadBatches),
            new("routing query with a callback, per record", 1, stop => MedianAsync(() => MeasureQueriesAsync(stop))),
        ];
    }

    public IReadOnlyList<Row> All { get; }

    /// <summary>
    /// Measures the bytes per second that the node allocates without a load: for gossip and periodic checks. A full run subtracts this
    /// rate from the sequential loads that follow, so that their results do not depend on the speed of the disk.
    /// </summary>
    public async Task<double> MeasureIdleAsync(CancellationToken stop)
    {
        _idleBytesPerSecond = await MedianAsync(RoundAsync);
        return _idleBytesPerSecond;

        async Task<double> RoundAsync()
        {
            var (before, started) = (Total, Stopwatch.GetTimestamp());
            await Task.Delay(TimeSpan.FromSeconds(2), stop);
            return (Total - before) / Stopwatch.GetElapsedTime(started).TotalSeconds;
        }
    }

    private Row Concurrent(string name, int count, CountedLoad load) =>
        new(name, Amortized, stop => MeasureRoundsAsync(count, _isSmoke ? SmokeWindows(count, HostLoads.InFlight) : 1, load, stop));

    private Row Sequential(string name, int bytesMax, CountedLoad load, int smokeBatches = WriteBatches) =>
        _isSmoke
            ? new(name, bytesMax, stop => MeasureEachAsync(smokeBatches, new ConsumeOptions().Prefetch, load, stop))
            : new(name, bytesMax, stop =>
                MedianAsync(() => MeasureAboveAsync(_idleBytesPerSecond, smokeBatches * CallsPerSmokeBatch, load, stop))
            );

    private async Task<double> MeasureQueriesAsync(CancellationToken stop)
    {
        var before = Total;
        await _loads.QueryAsync(Many, stop);
        return (double)(Total - before) / Many;
    }

    /// <summary>Empties the queue after a load. A queue that only grows has no steady state until its cache is full.</summary>
    private CountedLoad Purging(CountedLoad load) =>
        async (count, done, stop) =>
        {
            await load(count, done, stop);
            await _loads.PurgeAsync(stop);
        };

    /// <summary>Publishes the messages that a consumer needs before it starts.</summary>
    private CountedLoad Filling(CountedLoad consume) =>
        async (count, done, stop) =>
        {
            // Rounded up, because the publishers take equal shares.
            await _loads.PublishManyAsync(count + HostLoads.InFlight - 1, published: null, stop);
            await consume(count, done, stop);
        };

    /// <summary>An operation.</summary>
    /// <param name="Name">Its name in the table.</param>
    /// <param name="BytesMax">The bytes per operation at or above which the run fails.</param>
    /// <param name="MeasureAsync">Measures the bytes per operation.</param>
    internal sealed record Row(string Name, int BytesMax, Func<CancellationToken, Task<double>> MeasureAsync);
}
