using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Linearizability;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Weaving;
using Wetware.Testing.Deterministic.Os;
using Wetware.Testing.Deterministic.Patching;
using Wetware.Testing.Deterministic.Scenarios;

namespace Wetware.Testing.Deterministic.Runs;

/// <summary>
/// The child process that runs simulations. It executes many runs, because JIT-compiling the code costs more than running it. Each run
/// leaves its threads blocked for ever, so the process is replaced when it has too many threads, or uses too much memory.
/// </summary>
internal static class Worker
{
    private const long MemoryBytesMax = 4L << 30;
    private const int ThreadsMax = 8_000;
    public const int DebuggerSecondsMax = 300;

    public static void Serve()
    {
        using var self = Process.GetCurrentProcess();
        using var requests = new BlockingCollection<RunRequest>();
        var input = Console.In;
        var output = Console.Out;
        new Thread(() =>
        {
            while (input.ReadLine() is { } line)
            {
                requests.Add(JsonSerializer.Deserialize<RunRequest>(line)!);
            }

            // The parent process is gone, so kill this one. An orderly exit would wait for the finalizer thread.
            self.Kill();
        }).Start();
        // Rethrow the exceptions that Wetware's Guard catches on its threads and callbacks. The guard alone would fail only one node or
        // connection, and the cluster's recovery would hide the bug.
        Guard.Caught += System.Runtime.ExceptionServices.ExceptionDispatchInfo.Throw;
        Isolation.Apply();
        var setSimulated = Hook.InstallAll();
        var assets = new PackageAssets();
        var statics = new ApplicationStatics();
        var debuggerTimeout = TimeSpan.FromSeconds(DebuggerSecondsMax);
        foreach (var request in requests.GetConsumingEnumerable())
        {
            AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", request.BaseDirectory);
            assets.Folders = [.. request.NativeFolders, request.BaseDirectory];
            SpinWait.SpinUntil(() => !request.Options.WaitsForDebugger || Debugger.IsAttached, debuggerTimeout);
            debuggerTimeout = TimeSpan.Zero;
            var result = Run(request, setSimulated, request.ResetsStatics ? statics.Fields : null);
            var isFull =
                Environment.WorkingSet > Math.Min(MemoryBytesMax, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 5)
                || Directory.GetDirectories("/proc/self/task").Length > ThreadsMax;
            var isLast = result.IsLast || isFull || !statics.TryRestore();
            output.WriteLine($"\n{RunResult.Prefix}{JsonSerializer.Serialize(result with { IsLast = isLast })}");
        }
    }

    private static Func<SimulatedCluster, Task> Find(RunRequest request)
    {
        const BindingFlags Any = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;
        var type = Type.GetType(request.Type, throwOnError: true)!;
        var method = type.GetMethod(request.Method, Any, [typeof(SimulatedCluster)])!;
        return method.CreateDelegate<Func<SimulatedCluster, Task>>(method.IsStatic ? null : RuntimeHelpers.GetUninitializedObject(type));
    }

    private static RunResult Run(RunRequest request, nint setSimulated, StaticFields? statics)
    {
        var options = request.Options with { Accepts = new(request.AcceptedKinds, new(request.AcceptedNames)) };
        var plan = request.Plan;
        var scenario = Find(request);
        RuntimeSwitches.Apply(RuntimeSwitches.Of(scenario.Method.Module.Assembly));
        using var processor = new OneProcessor();
        using var kernel = new Kernel(~plan.Seed ^ ((ulong)plan.Variant << 48), setSimulated, options.Watchdog)
        {
            StepsMax = options.StepsMax,
            Statics = statics,
            Scenario = scenario.Method.Module.Assembly,
        };
        var items = new ItemSource(plan.Seed, plan.Kept);
        var cluster = new SimulatedCluster(kernel, items, plan.Seed, options);
        cluster.Self.Computer.Start().Spawn(() => RunScenarioAsync(kernel, cluster, scenario, options));
        var halt = kernel.Scheduler.Run(patience: long.MaxValue);
        var run = new ClusterRun(plan.Seed, kernel.Schedule, kernel.Steps, kernel.Now)
        {
            Faults = cluster.Faults,
            Responses = [.. kernel.Runtime.Http.Responses],
            Unchecked =
            [
                .. cluster.HostsWithoutFault.Select(static host => new Gap(GapKinds.HostWithoutFault, host.Name)),
                .. kernel.Runtime.Assertions.FindUnexpected(isStrict: true) is { } caught ? [Gap.OfCaught(caught)] : Array.Empty<Gap>(),
                .. kernel.Runtime.NativeLibraries.Select(GapOfLibrary),
                .. options.Accepts.HasFlag(GapKinds.StaticFields) ? [new(GapKinds.StaticFields, "all types")] : Array.Empty<Gap>(),
                .. kernel.Runtime.Discarded.Gaps.Distinct(),
                .. FailedRequests.Describe(kernel.Runtime).Select(static text => new Gap(GapKinds.UnobservedWork, text)),
            ],
        };
        var failure = halt == Halt.Stuck ? Stuck(kernel, options.Watchdog) : kernel.Scheduler.Failure!;
        var result =
            failure is RunAbortedException
                ? new(run, null)
                : Describe(run, failure) with
                {
                    Log = kernel.Log.ToString(),
                    ApplicationLog = kernel.Log.OfApplication,
                    Refusals = kernel.Network.Refusals.Describe(listsClosedPorts: failure is HangException),
                };

        // A thread that was stuck or preempted when the run ended never continues, and might hold a lock in a static field. The worker then
        // cannot take another run.
        var isDirty = halt == Halt.Stuck || kernel.Network.Computers.Exists(static computer => computer.Process is { Preempted: > 0 });
        if (!isDirty)
        {
            kernel.ReleaseMemory();
        }

        return result with
        {
            Output = cluster.Output,
            Exposure = cluster.Exposure,
            Items = [.. items.Used],
            IsLast = isDirty || failure is EscapeException,
        };
    }

    private static async Task RunScenarioAsync(
        Kernel kernel,
        SimulatedCluster cluster,
        Func<SimulatedCluster, Task> scenario,
        ClusterSimulatorOptions options
    )
    {
        var limit = options.TimeLimit;
        kernel.After(limit, () => kernel.Scheduler.Fail(new HangException($"the scenario has not ended after {limit} of virtual time")));
        Exception? failure = null;
        try
        {
            await scenario(cluster).ConfigureAwait(false);
        }
        catch (Exception thrown)
        {
            failure = FailedAssertions.IsPass(thrown) ? null : thrown;
        }

        var end = failure
            ?? FindGap(kernel.Runtime, options.Accepts, options.Strict)
            ?? cluster.Hosts.Select(static host => host.CrashLoop).FirstOrDefault(static loop => loop is not null)
            ?? new RunAbortedException();
        kernel.Call(() => kernel.Network.Computers.ToList().ForEach(static computer => computer.Process?.Pause()));
        kernel.Scheduler.Fail(end);
    }

    /// <summary>
    /// Returns an exception if the run has left something unchecked that could hide a bug, and that the test's options do not accept;
    /// otherwise null.
    /// </summary>
    private static Exception? FindGap(RuntimeState runtime, AcceptedGaps accepted, bool isStrict)
    {
        if (runtime.Assertions.FindUnexpected(isStrict, accepted) is { } caught)
        {
            return new HiddenException($"an assertion failed, and did not reach the scenario; {Gap.OfCaught(caught).Acceptance}", caught);
        }

        if (runtime.Discarded.FindBug(accepted) is var (lost, gap))
        {
            return new HiddenException($"a task that nobody awaits has failed; {gap.Acceptance}", lost);
        }

        return isStrict && runtime.NativeLibraries.Select(GapOfLibrary).FirstOrDefault(one => !accepted.Covers(one)) is { } library
            ? new EscapeException($"the run called {library.Name}, whose files, sockets and clock no fault reaches; {library.Acceptance}")
            : null;
    }

    private static Gap GapOfLibrary(string name) => new(GapKinds.ExternalCall, $"the native library {name}");

    private static EscapeException Stuck(Kernel kernel, TimeSpan watchdog) =>
        new(
            $"{OsProcess.Describe(kernel.Scheduler.Running)} has not returned to the scheduler for {watchdog}: "
                + (kernel.NativeCall is { } call ? $"its last native call was {call}" : "it waits in native code, or loops")
        );

    private static RunResult Describe(ClusterRun run, Exception failure)
    {
        using var page = new StringWriter();
        var hidden = failure as HiddenException;
        failure = hidden?.InnerException ?? failure;
        var check = (failure as LinearizabilityException)?.Result;
        check?.WriteHtml(page);
        var (problem, text) = failure switch
        {
            EscapeException => (SimulationProblem.Escape, failure.Message),
            HangException => (SimulationProblem.Hang, failure.Message),
            LinearizabilityException => (SimulationProblem.NotLinearizable, failure.Message),
            InvariantException => (SimulationProblem.ClusterFailed, failure.Message),
            _ when hidden is not null => (SimulationProblem.ScenarioFailed, $"{hidden.Message}\n{failure}"),
            _ => (SimulationProblem.ScenarioFailed, failure.ToString()),
        };
        return new(run, problem)
        {
            Text = text,
            Cause = failure.GetType().ToString(),
            Timeline = check is null ? null : page.ToString(),
        };
    }

    private sealed class HiddenException(string message, Exception failure) : Exception(message, failure);
}
