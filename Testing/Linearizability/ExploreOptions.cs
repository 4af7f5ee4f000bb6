using System.Diagnostics.CodeAnalysis;

namespace Wetware.Linearizability;

/// <summary>
/// How many programs (generated sets of concurrent calls) and schedules (interleavings of their threads) <see cref="Explorer"/> tries.
/// These budgets are counts, not times, so a seed gives the same result on every host.
/// </summary>
public sealed record ExploreOptions
{
    /// <summary>The defaults.</summary>
    public static ExploreOptions Default { get; } = new();

    /// <summary>
    /// The number of programs. If it is not set, a test has up to 1,500, and ends earlier when its budget of steps is used up. It then also
    /// gives more schedules to a program that reaches new code.
    /// </summary>
    public int Programs
    {
        get => ExplicitPrograms ?? 1_500;
        init => ExplicitPrograms = value;
    }

    /// <summary>
    /// The maximum number of schedules for each program; 40 by default. A program gets fewer if its schedules average more than 5,000
    /// steps, such as memory accesses and loop iterations, or if only one schedule is possible. If neither this nor
    /// <see cref="Programs"/> is set, a test of <see cref="Linearizable"/> spends its budget on more programs with fewer schedules.
    /// </summary>
    public int Schedules
    {
        get => ExplicitSchedules ?? 40;
        init => ExplicitSchedules = value;
    }

    /// <inheritdoc cref="FuzzOptions.ClientsMax"/>
    public int ClientsMax { get; init; } = 3;

    /// <inheritdoc cref="FuzzOptions.CallsMax"/>
    public int CallsMax { get; init; } = 4;

    /// <summary>
    /// Every fourth program first fills the object with up to this many calls, so that its concurrent clients run into a resize. 130 by
    /// default.
    /// </summary>
    public int FillCallsMax { get; init; } = 130;

    /// <summary>
    /// The number of memory accesses and loop iterations after which calls that neither return nor wait count as a livelock. 2,000,000 by
    /// default.
    /// </summary>
    public int StepsMax { get; init; } = 2_000_000;

    /// <summary>
    /// The maximum number of schedules that are tried to shrink a failure. 40,000 by default. If neither this nor <see cref="Programs"/> is
    /// set, shrinking also has a budget of steps.
    /// </summary>
    public int ShrinkSchedules
    {
        get => ExplicitShrinkSchedules ?? 40_000;
        init => ExplicitShrinkSchedules = value;
    }

    /// <summary>
    /// The random seed. The same seed replays a test exactly. By default, the environment variable WW_SEED, or else a random number.
    /// </summary>
    public ulong? Seed { get; init; }

    /// <inheritdoc cref="FuzzOptions.OutcomeOf"/>
    public Func<Exception, CallOutcome?>? OutcomeOf { get; init; }

    /// <summary>
    /// The real time for which a thread may wait outside the scheduler's control, as for I/O. After it, the test fails with a
    /// <c>NotSupportedException</c>. 30 s by default.
    /// </summary>
    public TimeSpan UncontrolledTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How far virtual time may jump ahead to a timer while some thread is ready to run. Such a jump simulates a stall, and lets a distant
    /// timer or timeout race with that thread. No limit by default. With zero, only timers that are due within 100 ms race. It also limits the
    /// time that passes between calls, and so hides the races that need more. See also <see cref="GapKinds.TimeAssumption"/>.
    /// </summary>
    public TimeSpan TimeJumpMax
    {
        get => ExplicitTimeJumpMax ?? TimeSpan.MaxValue;
        init => ExplicitTimeJumpMax = value;
    }

    /// <summary>
    /// Whether the gaps that could hide a bug, and that you can close, fail the test; see <see cref="GapKinds"/>. True by default. To let one
    /// gap pass, name it in <see cref="Accepts"/>.
    /// </summary>
    public bool Strict { get; init; } = true;

    /// <summary>
    /// The unchecked behaviour (gaps) that does not fail the test, and is only listed in <see cref="FuzzSummary.Unchecked"/>.
    /// </summary>
    public AcceptedGaps Accepts { get; init; }

    /// <summary>The kinds of gaps that fail the test although they would only be listed, such as <see cref="GapKinds.CapturedObject"/>.</summary>
    public GapKinds Rejects { get; init; }

    /// <inheritdoc cref="FuzzOptions.ReportFolder"/>
    public string? ReportFolder { get; init; } = FuzzOptions.Default.ReportFolder;

    /// <inheritdoc cref="FuzzOptions.Check"/>
    public CheckOptions Check { get; init; } = CheckOptions.Default;

    internal int? ExplicitPrograms { get; private init; }

    internal int? ExplicitSchedules { get; private init; }

    internal int? ExplicitShrinkSchedules { get; private init; }

    internal TimeSpan? ExplicitTimeJumpMax { get; private init; }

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
        if (Accepts.Among(Rejects) != GapKinds.None)
        {
            throw new ArgumentException($"the options both accept and reject {Accepts.Among(Rejects)}", nameof(Rejects));
        }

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
