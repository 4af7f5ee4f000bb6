using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;
using Wetware.Linearizability;

namespace Wetware.Testing;

/// <summary>The number, the seeds and the limits of the runs of <see cref="ClusterSimulator"/>.</summary>
public sealed record ClusterSimulatorOptions
{
    /// <summary>The defaults.</summary>
    public static ClusterSimulatorOptions Default { get; } = new();

    /// <summary>The number of runs. Each has its own seed.</summary>
    public int Runs { get; init; } = 20;

    /// <summary>
    /// The seed of the first run. Later runs use the following numbers. By default, the environment variable <c>WW_SEED</c>, or else a
    /// random number.
    /// </summary>
    public ulong? Seed { get; init; }

    /// <summary>
    /// The replay string from a failure report. If it is set, only that shrunk run is repeated. By default, the environment variable
    /// <c>WW_REPLAY</c>.
    /// </summary>
    public string? Replay { get; init; }

    /// <summary>
    /// A text that the scenario receives as <see cref="SimulatedCluster.Argument"/>. The scenario runs in another process, so it cannot
    /// capture variables.
    /// </summary>
    public string Argument { get; init; } = "";

    /// <summary>The virtual time after which a run counts as hung.</summary>
    public TimeSpan TimeLimit { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>The number of thread switches after which a run counts as hung, as in a livelock or a storm of retries.</summary>
    public long StepsMax { get; init; } = 2_000_000;

    /// <summary>
    /// The real time for which a thread may run or wait without returning to the simulator's scheduler. After that, the run fails.
    /// </summary>
    public TimeSpan Watchdog { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The maximum number of runs that are spent on shrinking a failure.</summary>
    public int ShrinksMax { get; init; } = 100;

    /// <summary>The lowest level of the messages in the merged log, which collects the log lines of all simulated hosts.</summary>
    public LogLevel LogLevel { get; init; } = LogLevel.Information;

    /// <summary>The folder for the log and the timeline of a failure; null for none.</summary>
    public string? ReportFolder { get; init; } = FuzzOptions.Default.ReportFolder;

    /// <summary>Whether the child process, <c>Wetware.Testing.Worker</c>, waits up to five minutes for a debugger to attach.</summary>
    public bool WaitsForDebugger { get; init; }

    /// <summary>
    /// The unchecked behaviour (gaps) that does not fail a run, and is only listed in <see cref="ClusterRun.Unchecked"/>.
    /// </summary>
    [JsonIgnore]
    public AcceptedGaps Accepts { get; init; }

    /// <summary>
    /// Whether gaps that could hide a bug fail the test, instead of being listed, and faults also hit hosts that do not use Wetware.
    /// True by default.
    /// </summary>
    public bool Strict { get; init; } = true;

    /// <summary>Called in this process after each run that has passed.</summary>
    [JsonIgnore]
    public Action<ClusterRun>? OnRun { get; init; }

    [SuppressMessage("Usage", "MA0015", Justification = "The message names the option.")]
    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(Runs);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(StepsMax);
        ArgumentOutOfRangeException.ThrowIfNegative(ShrinksMax);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(TimeLimit, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(Watchdog, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Watchdog, TimeSpan.FromDays(1));
        ArgumentNullException.ThrowIfNull(Argument);
    }
}
