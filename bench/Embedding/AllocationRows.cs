using System.Diagnostics;

namespace Wetware.Bench.Embedding;

/// <summary>Measures the managed bytes of the whole process for each operation of the public API, and knows their limits.</summary>
internal sealed class AllocationRows
{
    /// <summary>Bytes per operation below which an operation counts as free of allocations.</summary>
    private const int Amortized = 16;

    /// <summary>Bytes that a method which returns a task or an object can take, besides its value.</summary>
    private const int PerCall = 256;

    /// <summary>Rounds of a full run after the first, which fills the pools.</summary>
    private const int Rounds = 4;

    /// <summary>Rounds that a smoke run has to find one without a snapshot or a growing pool. An operation that allocates does so in each.</summary>
    private const int SmokeRoundsMax = 40;

    private readonly HostLoads _loads;
    private readonly bool _isSmoke;

    public AllocationRows(HostLoads loads, bool isSmoke)
    {
        (_loads, _isSmoke) = (loads, isSmoke);
        var (few, many) = (isSmoke ? 64 : 300, (isSmoke ? 32 : 128) * HostLoads.InFlight);
        All =
        [
            new("publish, 256 in flight", Amortized, stop => PublishedAsync(many, loads.PublishManyAsync, stop)),
            new("`ProcessAsync` with ack, 256 in flight", Amortized, stop => ConsumedAsync(many, loads.ProcessAsync, stop)),
            new("publish, one at a time", PerCall, stop => PublishedAsync(few, loads.PublishAsync, stop)),
            new("`ConsumeAsync` with ack, including the payload", PerCall + HostLoads.PayloadBytes, stop =>
                ConsumedAsync(isSmoke ? 128 : 256, loads.ConsumeAsync, stop)
            ),
            new("put", PerCall, stop => MeasureAsync(few, loads.PutAsync, stop)),
            new("put of a span", PerCall, stop => MeasureAsync(few, loads.PutSpanAsync, stop)),
            new("get, including the value", PerCall + HostLoads.PayloadBytes, stop => MeasureAsync(few, loads.GetAsync, stop)),
            new("get to a buffer writer", PerCall, stop => MeasureAsync(few, loads.GetToBufferAsync, stop)),
            new("routing query with a callback, per record", 1, stop => MeasureAsync(many, loads.QueryAsync, stop)),
        ];
    }

    /// <summary>Runs some operations, and calls an action after each.</summary>
    private delegate Task CountedLoad(int count, Action done, CancellationToken stop);

    public IReadOnlyList<Row> All { get; }

    /// <summary>Bytes per second that the node allocates without a load: for gossip and periodic checks.</summary>
    public async Task<double> MeasureIdleAsync(CancellationToken stop)
    {
        var start = Mark.Now();
        await Task.Delay(TimeSpan.FromSeconds(_isSmoke ? 0.5 : 2), stop);
        var idle = Mark.Now().Since(start, operations: 1);
        return idle.Bytes / idle.Seconds;
    }

    /// <summary>Measures a row: the mean of all rounds but the first, or in a smoke run the first round that is within the limit.</summary>
    /// <param name="row">The row.</param>
    /// <param name="idle">Bytes per second without a load. They do not count against the limit, because a slow machine has more.</param>
    /// <param name="stop">Ends the run.</param>
    /// <returns>The bytes per operation, with those of the idle node.</returns>
    public async Task<(double Bytes, bool IsWithinLimit)> RunAsync(Row row, double idle, CancellationToken stop)
    {
        var cost = await row.MeasureAsync(stop);
        for (var round = 1; _isSmoke ? round < SmokeRoundsMax && !IsWithin(cost) : round <= Rounds; round++)
        {
            var (next, weight) = (await row.MeasureAsync(stop), _isSmoke ? 1 : 1.0 / round);
            cost = new(double.Lerp(cost.Bytes, next.Bytes, weight), double.Lerp(cost.Seconds, next.Seconds, weight));
        }

        return (cost.Bytes, IsWithin(cost));

        bool IsWithin(Cost cost) => cost.Bytes - (idle * cost.Seconds) < row.BytesMax;
    }

    private static async Task<Cost> MeasureAsync(int count, Func<int, CancellationToken, Task> load, CancellationToken stop)
    {
        var start = Mark.Now();
        await load(count, stop);
        return Mark.Now().Since(start, count);
    }

    /// <summary>Measures the middle of a load, without the start and the end of its callers.</summary>
    private static async Task<Cost> MeasureMiddleAsync(int count, CountedLoad load, CancellationToken stop)
    {
        var (first, last, number) = (count / 4, count - (count / 8), 0);
        var (start, end) = (default(Mark), default(Mark));
        await load(count, Note, stop);
        return end.Since(start, last - first);

        void Note()
        {
            var own = Interlocked.Increment(ref number);
            if (own == first)
            {
                start = Mark.Now();
            }
            else if (own == last)
            {
                end = Mark.Now();
            }
        }
    }

    /// <summary>A queue that only grows has no steady state until its cache is full, so each round leaves it empty.</summary>
    private async Task<Cost> PublishedAsync(int count, CountedLoad publish, CancellationToken stop)
    {
        var cost = await MeasureMiddleAsync(count, publish, stop);
        await _loads.PurgeAsync(stop);
        return cost;
    }

    private async Task<Cost> ConsumedAsync(int count, CountedLoad consume, CancellationToken stop)
    {
        await _loads.PublishManyAsync(Math.Max(count, HostLoads.InFlight), published: null, stop);
        var cost = await MeasureMiddleAsync(count, consume, stop);
        await _loads.PurgeAsync(stop);
        return cost;
    }

    /// <summary>An operation.</summary>
    /// <param name="Name">Its name in the table.</param>
    /// <param name="BytesMax">The bytes per operation from which on the run fails.</param>
    /// <param name="MeasureAsync">Runs one round.</param>
    internal sealed record Row(string Name, int BytesMax, Func<CancellationToken, Task<Cost>> MeasureAsync);

    /// <summary>The bytes and the time for one operation.</summary>
    internal readonly record struct Cost(double Bytes, double Seconds);

    private readonly record struct Mark(long Bytes, long Timestamp)
    {
        public static Mark Now() => new(GC.GetTotalAllocatedBytes(precise: true), Stopwatch.GetTimestamp());

        public Cost Since(Mark start, int operations) =>
            new((double)(Bytes - start.Bytes) / operations, Stopwatch.GetElapsedTime(start.Timestamp, Timestamp).TotalSeconds / operations);
    }
}
