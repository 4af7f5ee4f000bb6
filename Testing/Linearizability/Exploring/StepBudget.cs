namespace Wetware.Linearizability.Exploring;

/// <summary>
/// Ends a test that sets no number of programs. It counts steps instead of time, so that a seed gives one verdict on every computer. A
/// test that still reaches new code gets more.
/// </summary>
internal sealed class StepBudget
{
    /// <summary>What the start and the end of a run cost, what a call costs, and what an exception does.</summary>
    public const int RunSteps = 200;
    public const int CallSteps = 10;
    public const int ThrowSteps = 150;

    /// <summary>A test ends after this many steps without new coverage.</summary>
    private const long QuietStepsMax = 16_000_000;

    private const long StepsMax = 2 * QuietStepsMax;

    private long _progressAt;
    private int _progress;

    public bool IsSpent(long steps) => steps >= Math.Min(StepsMax, _progressAt + QuietStepsMax);

    /// <summary>Returns whether the coverage has grown since the last call.</summary>
    public bool Note(long steps, int progress)
    {
        var hasGrown = progress > _progress;
        _progress = progress;
        _progressAt = hasGrown ? steps : _progressAt;
        return hasGrown;
    }
}
