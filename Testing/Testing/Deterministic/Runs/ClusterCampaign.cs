using System.Reflection;
using Wetware.Linearizability;
using Wetware.Testing.Deterministic.Patching;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>
/// Runs one scenario with many seeds, in child processes (workers). It shrinks the first failure, and checks that a fresh process repeats
/// it.
/// </summary>
internal sealed class ClusterCampaign : IDisposable
{
    /// <summary>The number of thread schedules with which a shrunk scenario is tried, to see whether it still fails.</summary>
    private const int Variants = 2;

    private readonly MethodInfo _scenario;
    private readonly ClusterSimulatorOptions _options;
    private readonly CancellationToken _cancellation;
    private readonly PrivateRuntime _runtime;
    private WorkerProcess? _worker;
    private int _shrinks;

    /// <param name="scenario">What each run does.</param>
    /// <param name="options">The seeds and limits.</param>
    /// <param name="replacements">
    /// The paths of assemblies that replace those with the same names, such as builds with a deliberate bug for mutation testing.
    /// </param>
    /// <param name="cancellation">Ends the wait for a run.</param>
    public ClusterCampaign(
        Func<SimulatedCluster, Task> scenario,
        ClusterSimulatorOptions options,
        string[] replacements,
        CancellationToken cancellation
    )
    {
        var captured = scenario.Target?.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic) ?? [];
        if (captured.Length > 0 || !scenario.HasSingleTarget || scenario.Method.IsGenericMethod || scenario.Method.DeclaringType is null)
        {
            throw new ArgumentException(
                "a scenario runs in another process, so it must be one static, non-generic method or static lambda; "
                    + $"pass values as {nameof(ClusterSimulatorOptions.Argument)} in the options",
                nameof(scenario)
            );
        }

        _scenario = scenario.Method;
        _options = options;
        _cancellation = cancellation;
        _runtime = PrivateRuntime.Prepare(_scenario.Module.Assembly, replacements, ((Action)Worker.Serve).Method);
    }

    /// <summary>
    /// Whether the scenario is a user's: its static fields are reset for each run, and the test fails if the program of a host always ends
    /// before any fault begins. Wetware's own fuzzers keep their counters in static fields, and judge their coverage themselves.
    /// </summary>
    public bool IsOfUser { get; init; }

    private bool ResetsStatics => IsOfUser && !_options.Accepts.HasFlag(GapKinds.StaticFields);

    /// <summary>
    /// A gap (a note of unchecked behaviour) for each package whose static fields are not reset. Empty if resetting is off, where one gap
    /// covers all types.
    /// </summary>
    private IEnumerable<Gap> KeptStatics =>
        ResetsStatics ? _runtime.StatefulPackages.Select(static name => new Gap(GapKinds.StaticFields, name)) : [];

    public void Dispose() => EndWorker();

    public async Task<List<ClusterRun>> RunAsync()
    {
        var replay = (_options.Replay ?? Environment.GetEnvironmentVariable("WW_REPLAY")) is { Length: > 0 } text
            ? RunPlan.Parse(text)
            : null;
        var first = FuzzOptions.SeedOr(_options.Seed);
        var runs = new List<ClusterRun>();
        var coverage = new FaultCoverage();
        foreach (
            var plan in replay is null ? Enumerable.Range(0, _options.Runs).Select(number => new RunPlan(first + (ulong)number)) : [replay]
        )
        {
            var result = await RunAsync(plan).ConfigureAwait(false);
            if (result.Problem is not null)
            {
                var failure = new FailedRun(plan, result);
                var isFinal = replay is not null || result.Problem == SimulationProblem.Escape || _options.WaitsForDebugger;
                failure = isFinal ? failure : await RepeatAsync(await ShrinkAsync(failure).ConfigureAwait(false)).ConfigureAwait(false);
                throw failure.ToException(result.Items.Length, _options.ReportFolder);
            }

            if (plan.Kept?.Length > result.Items.Length)
            {
                throw new FormatException(
                    $"the replay '{plan}' names calls or faults that this scenario does not generate; it is from another one"
                );
            }

            var run = result.Run with { Unchecked = [.. result.Run.Unchecked, .. KeptStatics] };
            runs.Add(run);
            coverage.Add(result);
            _options.OnRun?.Invoke(run);
        }

        if (IsOfUser && _options.Strict)
        {
            coverage.Require(first, _options.Accepts);
        }

        return runs;
    }

    public async Task<RunResult> RunAsync(RunPlan plan, string? argument = null)
    {
        if (_worker is null)
        {
            _worker = new(_runtime);
            if (_options.WaitsForDebugger)
            {
                var notice = $"the simulator waits {Worker.DebuggerSecondsMax} s for a debugger: attach to process {_worker.Id}";
                await Console.Error.WriteLineAsync(notice).ConfigureAwait(false);
            }
        }

        var request = new RunRequest(
            _scenario.DeclaringType!.AssemblyQualifiedName!,
            _scenario.Name,
            _options with
            {
                Argument = argument ?? _options.Argument,
                Strict = _options.Strict || !IsOfUser,
            },
            plan
        )
        {
            ResetsStatics = ResetsStatics,
        };
        var result = await _worker.RunAsync(request, _cancellation).ConfigureAwait(false);
        if (result.IsLast)
        {
            EndWorker();
        }

        return result;
    }

    private void EndWorker()
    {
        _worker?.Dispose();
        _worker = null;
    }

    private async Task<FailedRun> RepeatAsync(FailedRun failure)
    {
        EndWorker();
        var second = await RunAsync(failure.Plan).ConfigureAwait(false);
        if (failure.IsRepeatedBy(second))
        {
            return failure with { Repetition = Repetition.Exact };
        }

        EndWorker();
        var third = await RunAsync(failure.Plan).ConfigureAwait(false);
        var fresh = failure with { Result = second, Repetition = Repetition.Exact };
        if (!fresh.IsRepeatedBy(third))
        {
            return failure with { Repetition = Repetition.Nondeterministic };
        }

        return second.Cause == failure.Result.Cause ? fresh : failure with { Repetition = Repetition.OnlyAfterOtherRuns };
    }

    /// <summary>Shrinks a failure. It removes ever smaller chunks of faults, then of calls, and then tries simpler values.</summary>
    private async Task<FailedRun> ShrinkAsync(FailedRun failure)
    {
        failure = await RemoveAsync(failure, faults: true).ConfigureAwait(false);
        failure = await RemoveAsync(failure, faults: false).ConfigureAwait(false);
        for (var at = 0; at < failure.Result.Items.Length; at++)
        {
            for (var choice = 0; choice < failure.Result.Items.ElementAtOrDefault(at)?.Simpler; choice++)
            {
                var kept = failure.Ids;
                kept[at] += $".{choice}";
                if (await TryAsync(failure, kept).ConfigureAwait(false) is { } simpler)
                {
                    failure = simpler;
                    choice = -1;
                }
            }
        }

        return failure;
    }

    private async Task<FailedRun> RemoveAsync(FailedRun failure, bool faults)
    {
        for (var length = Removable().Length; length > 0; length = Math.Min(Removable().Length, length == 1 ? 0 : (length + 1) / 2))
        {
            // Try removing the last items first, because the run stays the same up to the first removed item.
            foreach (var removed in Removable().Chunk(length).Reverse())
            {
                failure = await TryAsync(failure, [.. failure.Ids.Except(removed)]).ConfigureAwait(false) ?? failure;
            }
        }

        return failure;

        string[] Removable() => [.. failure.Result.Items.Where(item => item.IsFault == faults).Select(static item => item.Id)];
    }

    private async Task<FailedRun?> TryAsync(FailedRun failure, string[] kept)
    {
        for (var variant = 0; variant < Variants && _shrinks++ < _options.ShrinksMax; variant++)
        {
            var plan = new RunPlan(failure.Plan.Seed, variant == 0 ? failure.Plan.Variant : _shrinks, kept);
            var result = await RunAsync(plan).ConfigureAwait(false);
            if (result.Problem == failure.Result.Problem && result.Cause == failure.Result.Cause)
            {
                return new(plan, result);
            }
        }

        return null;
    }
}
