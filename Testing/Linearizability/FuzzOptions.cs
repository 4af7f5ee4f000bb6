using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Wetware.Linearizability;

/// <summary>
/// How many programs are generated, how large they are, and how they run. A program is a list of calls for each of several concurrent
/// clients.
/// </summary>
public sealed record FuzzOptions
{
    /// <summary>The defaults.</summary>
    public static FuzzOptions Default { get; } = new();

    /// <summary>The number of programs. 100 by default.</summary>
    public int Programs { get; init; } = 100;

    /// <summary>The maximum number of concurrent clients of a program, from 1 to 64. 3 by default.</summary>
    public int ClientsMax { get; init; } = 3;

    /// <summary>
    /// The maximum number of calls of each client; 4 by default. The same limit applies to the sequential calls before the clients start,
    /// and to those after they end.
    /// </summary>
    public int CallsMax { get; init; } = 4;

    /// <summary>
    /// How often each program runs, because a race shows only in some runs. If null, the default, a program runs 2,000 times or for 0.1 s,
    /// whichever ends first. While a failing program is shrunk, the limits are up to five times as high.
    /// </summary>
    public int? Runs { get; init; }

    /// <summary>
    /// The random seed. The same seed generates the same programs again. By default, the environment variable WW_SEED, or else a random
    /// number.
    /// </summary>
    public ulong? Seed { get; init; }

    /// <summary>
    /// What an exception of a call means: <see cref="CallOutcome.Failed"/>, <see cref="CallOutcome.Unknown"/>, or null for a bug. By
    /// default, every exception is a bug.
    /// </summary>
    public Func<Exception, CallOutcome?>? OutcomeOf { get; init; }

    /// <summary>
    /// The time limit for one run of a program; one minute by default. A longer run counts as a deadlock, unless the model allows its calls
    /// to block.
    /// </summary>
    public TimeSpan RunTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The longest time to shrink a failing program. After it, the smallest so far is reported. 20 s by default.</summary>
    public TimeSpan ShrinkTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The folder for the HTML timeline of a failure; null writes none. By default, <c>linearizability</c> in the tests' output folder.
    /// </summary>
    public string? ReportFolder { get; init; } = Path.Combine(AppContext.BaseDirectory, "linearizability");

    /// <inheritdoc cref="ExploreOptions.Strict"/>
    public bool Strict { get; init; } = true;

    /// <inheritdoc cref="ExploreOptions.Accepts"/>
    public AcceptedGaps Accepts { get; init; }

    /// <summary>Receives the counts of a test that passes.</summary>
    public Action<FuzzSummary>? OnPassed { get; init; }

    /// <summary>The limits on time and memory for checking the history of each run.</summary>
    public CheckOptions Check { get; init; } = CheckOptions.Default;

    /// <summary>Checks the options, and returns the seed.</summary>
    [SuppressMessage("Usage", "MA0015", Justification = "The exception names the option.")]
    internal ulong Begin()
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Programs);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(ClientsMax);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(ClientsMax, 64);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(CallsMax);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Runs ?? 1, nameof(Runs));
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(RunTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(RunTimeout, TimeSpan.FromDays(1));
        Check.Validate();
        return SeedOr(Seed);
    }

    internal static ulong SeedOr(ulong? given) =>
        given
        ?? Environment.GetEnvironmentVariable("WW_SEED") switch
        {
            null or "" => (ulong)Random.Shared.NextInt64(),
            var text when ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seed) => seed,
            var text => throw new FormatException($"WW_SEED must be a whole number, not '{text}'"),
        };
}
