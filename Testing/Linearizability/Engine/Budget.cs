using System.Diagnostics;

namespace Wetware.Linearizability.Engine;

/// <summary>What a search may use.</summary>
/// <param name="Deadline">A <see cref="Stopwatch"/> timestamp.</param>
/// <param name="BytesMax">The memory of its tables and states.</param>
/// <param name="StepsMax">The number of its steps.</param>
/// <param name="Cancellation">Ends it like the deadline.</param>
internal readonly record struct Budget(long Deadline, long BytesMax, long StepsMax, CancellationToken Cancellation)
{
    public bool IsLate => Stopwatch.GetTimestamp() > Deadline || Cancellation.IsCancellationRequested;

    public static Budget Start(TimeSpan time, long bytesMax, CancellationToken cancellationToken) =>
        new((long)(Stopwatch.GetTimestamp() + (time.TotalSeconds * Stopwatch.Frequency)), bytesMax, long.MaxValue, cancellationToken);
}
