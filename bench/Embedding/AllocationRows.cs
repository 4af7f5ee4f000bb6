using System.Diagnostics;
using static Wetware.Bench.Embedding.AllocationMeter;

namespace Wetware.Bench.Embedding;

/// <summary>The operations of the public API whose managed bytes are measured, and their limits.</summary>
internal sealed class AllocationRows
{
    /// <summary>
    /// The bytes that one call may allocate if its method returns a task or an object, not counting a returned payload or value.
    /// </summary>
    private const int PerCall = 256;

    /// <summary>Reads in a round. They are quick, and among so many, a pool that grows or a periodic job adds only a few bytes to each.</summary>
    private const int Reads = 256;

    private readonly HostLoads _loads;
    private readonly bool _isSmoke;

    public AllocationRows(HostLoads loads, bool isSmoke)
    {
        (_loads, _isSmoke) = (loads, isSmoke);
        var (few, many) = (isSmoke ? 32 : 256, 32 * HostLoads.InFlight);

        // Each round has a new consumer, which allocates its slots for messages on demand. So the consumer reaches its steady state only in
        // a long round.
        var (handled, looped) = ((isSmoke ? 3 : 8) * many, (isSmoke ? 2 : 8) * few);
        const int WithValue = PerCall + HostLoads.PayloadBytes;
        All =
        [
            new("publish, 256 in flight", Amortized, stop => PublishedAsync(many, loads.PublishManyAsync, stop)),
            new("`ProcessAsync` with ack, 256 in flight", Amortized, stop => ConsumedAsync(handled, loads.ProcessAsync, stop)),
            new("publish, one at a time", PerCall, stop => PublishedAsync(few, loads.PublishAsync, stop)),
            new("`ConsumeAsync` with ack, including the payload", WithValue, stop => ConsumedAsync(looped, loads.ConsumeAsync, stop)),
            new("put", PerCall, stop => MeasureWholeAsync(few, loads.PutAsync, stop)),
            new("put of a span", PerCall, stop => MeasureWholeAsync(few, loads.PutSpanAsync, stop)),
            new("get, including the value", WithValue, stop => MeasureWholeAsync(Reads, loads.GetAsync, stop)),
            new("get to a buffer writer", PerCall, stop => MeasureWholeAsync(Reads, loads.GetToBufferAsync, stop)),
            new("routing query with a callback, per record", 1, stop => MeasureWholeAsync(many, loads.QueryAsync, stop)),
        ];
    }

    public IReadOnlyList<Row> All { get; }

    /// <summary>Bytes per second that the node allocates without a load: for gossip and periodic checks.</summary>
    public async Task<double> MeasureIdleAsync(CancellationToken stop)
    {
        var (before, started) = (Total, Stopwatch.GetTimestamp());
        await Task.Delay(TimeSpan.FromSeconds(_isSmoke ? 0.1 : 2), stop);
        return (Total - before) / Stopwatch.GetElapsedTime(started).TotalSeconds;
    }

    private static async Task<double> MeasureWholeAsync(int count, Func<int, CancellationToken, Task> load, CancellationToken stop)
    {
        var before = Total;
        await load(count, stop);
        return (double)(Total - before) / count;
    }

    /// <summary>A queue that only grows has no steady state until its cache is full, so each round leaves it empty.</summary>
    private async Task<double> PublishedAsync(int count, CountedLoad load, CancellationToken stop)
    {
        // A window that is shorter than a batch can miss what the batch allocates.
        var windows = _isSmoke ? Math.Clamp(count / 2 / HostLoads.InFlight, 1, SmokeWindows) : 1;
        var bytes = await MeasureAsync(count, windows, load, stop);
        await _loads.PurgeAsync(stop);
        return bytes;
    }

    private async Task<double> ConsumedAsync(int count, CountedLoad consume, CancellationToken stop)
    {
        await _loads.PublishManyAsync(Math.Max(count, HostLoads.InFlight), published: null, stop);
        return await PublishedAsync(count, consume, stop);
    }

    /// <summary>An operation.</summary>
    /// <param name="Name">Its name in the table.</param>
    /// <param name="BytesMax">The bytes per operation at or above which the run fails.</param>
    /// <param name="MeasureAsync">Runs one round, and returns its bytes per operation.</param>
    internal sealed record Row(string Name, int BytesMax, Func<CancellationToken, Task<double>> MeasureAsync);
}
