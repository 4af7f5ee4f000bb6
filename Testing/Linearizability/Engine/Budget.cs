using System.Diagnostics;

namespace Wetware.Linearizability.Engine;

/// <summary>The resource limits of a search.</summary>
/// <param name="Deadline">A <see cref="Stopwatch"/> timestamp.</param>
/// <param name="BytesMax">The maximum memory for the search's tables and states, in bytes.</param>
/// <param name="StepsMax">The maximum number of search steps. Zero still allows a check that needs no search.</param>
/// <param name="Cancellation">Ends the search as the deadline does.</param>
internal readonly record struct Budget(long Deadline, long BytesMax, long StepsMax, CancellationToken Cancellation)
{
    public static Budget Unlimited => new(long.MaxValue, long.MaxValue, long.MaxValue, default);

    /// <summary>The name of the resource that has run out, for a report.</summary>
    public string Exhausted => IsLate ? "time" : "memory";

    public bool IsLate => Stopwatch.GetTimestamp() > Deadline || Cancellation.IsCancellationRequested;

    public static Budget Start(TimeSpan time, long bytesMax, CancellationToken cancellationToken) =>
        new((long)(Stopwatch.GetTimestamp() + (time.TotalSeconds * Stopwatch.Frequency)), bytesMax, long.MaxValue, cancellationToken);

    public Budget Until(long deadline) => this with { Deadline = Math.Min(Deadline, deadline) };

    /// <exception cref="BudgetException">The deadline has passed, or the memory limit is exceeded.</exception>
    public void Require(long bytes = 0)
    {
        if (bytes > BytesMax || IsLate)
        {
            throw new BudgetException();
        }
    }

    /// <summary>Checks the budget on every 64th iteration, so that a hot loop rarely reads the clock.</summary>
    public void Poll(int round)
    {
        if (round % 64 == 63)
        {
            Require();
        }
    }
}
