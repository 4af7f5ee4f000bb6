using System.Diagnostics;
using HdrHistogram;

namespace Wetware.Measuring.Loops;

/// <summary>The durations of operations. Every thread counts by itself, because a shared count would cost more than an operation in memory.</summary>
internal sealed class LatencyHistogram : IDisposable
{
    private readonly ThreadLocal<LongHistogram> _threads = new(Percentiles.NewHistogram, trackAllValues: true);

    public long Count => _threads.Values.Sum(static one => one.TotalCount);

    /// <summary>Adds a duration in ticks of the <see cref="Stopwatch"/>.</summary>
    public void Add(long ticks) => _threads.Value!.RecordValue(ticks);

    /// <summary>Must not be called while threads add durations.</summary>
    public Percentiles Summarize()
    {
        var all = Percentiles.NewHistogram();
        foreach (var one in _threads.Values)
        {
            all.Add(one);
        }

        return Percentiles.Of(all);
    }

    public void Dispose() => _threads.Dispose();
}
