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

    /// <summary>
    /// The steps that a schedule may take on average; a program with longer schedules gets fewer of them. It is also the number of steps
    /// without progress after which the model is asked whether the calls may block.
    /// </summary>
    public const int UsualSteps = 5_000;

    /// <summary>Shrinking ends after this many steps.</summary>
    public const long ShrinkStepsMax = 12_000_000;

    /// <summary>A test ends after this many steps without new coverage.</summary>
    private const long QuietStepsMax = 16_000_000;

    private const long StepsMax = 22_000_000;

    /// <summary>
    /// The budget for creating objects is so many times that of the search. That is about 10,000 objects with a console logger, and ends a
    /// test whose object takes much longer.
    /// </summary>
    private const int SetUpFactor = 16;

    /// <summary>The steps that the calls which fill an object may take in one run.</summary>
    private const long FillStepsMax = 100_000;

    /// <summary>A class of ordinary size gets several thousand runs. A test that gets fewer than this says so.</summary>
    private const long UsualRunsMin = 1_000;

    private long _progressAt;
    private int _progress;

    /// <summary>The steps that count. Set-up has a budget of its own, so it takes nothing from the search until that one is spent.</summary>
    /// <param name="steps">All steps.</param>
    /// <param name="ofSetUp">The part of them that has created objects or generated code.</param>
    public static long Charge(long steps, long ofSetUp) => Math.Max(steps - ofSetUp, ofSetUp / SetUpFactor);

    /// <summary>How many calls may fill an object, given the calls so far and their steps.</summary>
    public static int CallsOfRunMax(long calls, long steps) => (int)Math.Min(FillStepsMax, FillStepsMax * (calls + 1) / (steps + 1));

    public bool IsSpent(long steps) => steps >= Math.Min(StepsMax, _progressAt + QuietStepsMax);

    /// <summary>Returns the advice for a test that has spent its budget on a few runs; null for any other test.</summary>
    public string? DescribeShortSearch(long steps, long runs, int programs) =>
        IsSpent(steps) && runs < UsualRunsMin
            ? $"the budget was used up after {runs} runs, so a race is easily missed; "
                + $"set Programs = {programs} to search without a budget, or replace costly parts such as a real database"
            : null;

    /// <summary>Returns whether the coverage has grown since the last call.</summary>
    public bool Note(long steps, int progress)
    {
        var hasGrown = progress > _progress;
        _progress = progress;
        _progressAt = hasGrown ? steps : _progressAt;
        return hasGrown;
    }
}
