using System.Diagnostics.CodeAnalysis;

namespace Wetware.Linearizability;

/// <summary>How many programs and schedules <see cref="Explorer"/> tries. No budget is a time, so a seed does the same on each computer.</summary>
public sealed record ExploreOptions
{
    /// <summary>The defaults.</summary>
    public static ExploreOptions Default { get; } = new();

    /// <summary>The number of programs. 1,500 by default.</summary>
    public int Programs { get; init; } = 1_500;

    /// <summary>The most schedules of each program. It gets fewer if they take more than 5,000 steps on average. 40 by default.</summary>
    public int Schedules { get; init; } = 40;

    /// <inheritdoc cref="FuzzOptions.ClientsMax"/>
    public int ClientsMax { get; init; } = 3;

    /// <inheritdoc cref="FuzzOptions.CallsMax"/>
    public int CallsMax { get; init; } = 4;

    /// <summary>The most calls with which every fourth program first fills the object, so that its clients meet a resize. 130 by default.</summary>
    public int FillCallsMax { get; init; } = 130;

    /// <summary>The accesses and loop rounds after which calls that neither return nor wait are a livelock. 2,000,000 by default.</summary>
    public int StepsMax { get; init; } = 2_000_000;

    /// <summary>The most schedules that are tried to shrink a failure. 40,000 by default.</summary>
    public int ShrinkSchedules { get; init; } = 40_000;

    /// <summary>Replays a test exactly. By default, the environment variable WW_SEED, or else a random number.</summary>
    public ulong? Seed { get; init; }

    /// <inheritdoc cref="FuzzOptions.OutcomeOf"/>
    public Func<Exception, CallOutcome?>? OutcomeOf { get; init; }

    /// <summary>The real time after which a thread that waits outside the scheduler's control ends the test. 30 s by default.</summary>
    public TimeSpan UncontrolledTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The longest time that may pass at once while threads could run, so that a distant timer or timeout races with them. No limit by
    /// default. With zero, only those within 100 ms do.
    /// </summary>
    public TimeSpan TimeJumpMax { get; init; } = TimeSpan.MaxValue;

    /// <summary>The gaps that would fail the test, and are only listed in <see cref="FuzzSummary.Unchecked"/> instead.</summary>
    public GapKinds Accepts { get; init; }

    /// <inheritdoc cref="FuzzOptions.ReportFolder"/>
    public string? ReportFolder { get; init; } = FuzzOptions.Default.ReportFolder;

    /// <inheritdoc cref="FuzzOptions.Check"/>
    public CheckOptions Check { get; init; } = CheckOptions.Default;

    /// <summary>Checks the options, and returns the seed.</summary>
    [SuppressMessage("Usage", "MA0015", Justification = "The exception names the option.")]
    internal ulong Begin()
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Schedules);
        ArgumentOutOfRangeException.ThrowIfNegative(FillCallsMax);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(StepsMax);
        ArgumentOutOfRangeException.ThrowIfNegative(ShrinkSchedules);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(UncontrolledTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(UncontrolledTimeout, TimeSpan.FromDays(1));
        ArgumentOutOfRangeException.ThrowIfLessThan(TimeJumpMax, TimeSpan.Zero);
        return new FuzzOptions
        {
            Programs = Programs,
            ClientsMax = ClientsMax,
            CallsMax = CallsMax,
            Seed = Seed,
            Check = Check,
        }.Begin();
    }
}
