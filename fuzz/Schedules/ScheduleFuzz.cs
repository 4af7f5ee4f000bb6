using System.CommandLine;
using System.Diagnostics;
using Wetware.Fuzz.Mutants;
using Wetware.Linearizability;
using Wetware.Tooling;

namespace Wetware.Fuzz.Schedules;

/// <summary>Runs scenarios of Wetware's own concurrent code under controlled schedules.</summary>
internal static class ScheduleFuzz
{
    private const int SchedulesDefault = 2_000;

    private static readonly Dictionary<string, Func<Task>> s_scenarios = new(RpcScenarios.All)
    {
        ["pool"] = CoreScenarios.PoolAsync,
        ["batcher"] = CoreScenarios.BatcherAsync,
        ["semaphore"] = CoreScenarios.SemaphoreAsync,
        ["handlers"] = ConsumerScenarios.HandlersAsync,
        ["stop"] = ConsumerScenarios.StopAsync,
        ["loop"] = ConsumerScenarios.LoopAsync,
    };

    /// <summary>The races that a canary run plants, each with the scenario that must find it.</summary>
    private static readonly (string Scenario, Mutant Fault)[] s_planted =
    [
        (
            "pipelined",
            new(
                "looks-into-another-call",
                "Rpc/Rpc/CallContext.cs",
                "return Version == version ? Pipeline(path).Hook.AddReference() : null;",
                "return Pipeline(path).Hook.AddReference();"
            )
        ),
        (
            "reused",
            new(
                "cancels-without-owning",
                "Rpc/Rpc/Hooks/OutgoingCall.cs",
                "Interlocked.Increment(ref _owners); link = _link; } Cancel(); "
                    + "var isOurs = link is not null && link.Abandon(this, version);"
                    + " DropOwner(); return isOurs;",
                "link = _link; } Cancel(); return link is not null && link.Abandon(this, version);"
            )
        ),
        (
            "ordered",
            new(
                "returns-before-pipelined",
                "Rpc/Rpc/Hooks/IncomingCall.cs",
                "SettleAll(waiting, results, kept); _link!.Return(this, results, error);",
                "_link!.Return(this, results, error); SettleAll(waiting, results, kept);"
            )
        ),
        (
            "started",
            new(
                "watches-before-the-start",
                "Rpc/Rpc/RpcConnection.cs",
                "transport.Start(new FrameSink(connection._core)); connection.Silence?.Start();",
                "connection.Silence?.Start(); transport.Start(new FrameSink(connection._core));"
            )
        ),
        ("pool", new("refills-without-lock", "Core/Threading/ObjectPool.cs", "lock (_gate) { while (_count > 0", "{ while (_count > 0")),
        (
            "batcher",
            new(
                "ends-anothers-start",
                "Core/Threading/Batcher.cs",
                "_isStarting &= !hasStarted;",
                "_isStarting &= !hasStarted && !hasCompleted;"
            )
        ),
        (
            "semaphore",
            new(
                "cancels-served-waiter",
                "Core/Threading/FairSemaphore.cs",
                "Withdraw(key, waiter) && waiter.Value.TrySetCanceled(cancellationToken)",
                "waiter.Value.TrySetCanceled(cancellationToken) && Withdraw(key, waiter)"
            )
        ),
    ];

    public static IEnumerable<Mutant> Planted => s_planted.Select(static one => one.Fault);

    public static Command Command()
    {
        var (seed, canary) = (new SeedOption(), new CanaryOption());
        var schedules = new CountOption("--schedules", SchedulesDefault, "The most schedules of each scenario.", min: 1);
        var scenario = new Option<string>("--scenario") { Description = "Only this one." }.AcceptOnlyFromAmong([.. s_scenarios.Keys]);
        var command = new Command(
            "schedules",
            "RPC calls and connections, the pool, the batcher, the semaphore and consumers under controlled schedules."
        )
        {
            seed,
            schedules,
            scenario,
            canary,
        };
        command.SetAction(parsed => Run(parsed.GetValue(scenario), parsed.GetValue(schedules), seed.Of(parsed), parsed.GetValue(canary)));
        return command;
    }

    /// <summary>Returns the report of a failure, or else the summary.</summary>
    public static (bool HasFailed, string Text) Explore(string scenario, int schedules, ulong seed, bool shrinks)
    {
        var options = new ExploreOptions
        {
            Seed = seed,
            Programs = 1,
            Schedules = schedules,

            // The connections of RPC read a gauge of their memory without a barrier, so their gaps are printed instead.
            Strict = false,
            Rejects = RpcScenarios.All.ContainsKey(scenario) ? GapKinds.None : GapKinds.MissingBarrier,
        };
        try
        {
            var summary = Explorer.ExploreScenario(
                s_scenarios[scenario],
                shrinks ? options : options with { ShrinkSchedules = 0, ReportFolder = null }
            );
            return (
                false,
                $"{summary.Runs} schedules"
                    + string.Concat(
                        summary.Unchecked.Where(static gap => gap.Kind == GapKinds.MissingBarrier).Select(static gap => $"\n  {gap}")
                    )
            );
        }
        catch (LinearizabilityException failure)
        {
            return (true, $"{failure.Message}\n{failure.InnerException}");
        }
    }

    private static int Run(string? only, int schedules, ulong seed, bool isCanary)
    {
        var all = isCanary
            ? s_planted.Select(static one => (one.Scenario, (Mutant?)one.Fault))
            : s_scenarios.Keys.Select(static name => (Scenario: name, default(Mutant)));
        var (chosen, wrong) = (all.Where(one => only is null || one.Scenario == only).ToArray(), 0);
        if (chosen.Length == 0)
        {
            Console.Error.WriteLine($"no fault is planted for the scenario '{only}'");
            return 2;
        }

        Console.WriteLine($"seed {seed}");
        foreach (var (scenario, fault) in chosen)
        {
            var clock = Stopwatch.StartNew();
            var (hasFailed, text) = fault is null
                ? Explore(scenario, schedules, seed, shrinks: true)
                : Hunt(fault, scenario, schedules, seed);
            var outcome = (isCanary, hasFailed) switch
            {
                (true, true) => string.Join(
                    "; ",
                    text.Split('\n').Where(static (line, at) => at == 0 || line.StartsWith("schedule ", StringComparison.Ordinal))
                ),
                (true, false) => $"NOT FOUND in {text}",
                (false, true) => $"FAILED: {text}\nreplay: fuzz schedules --scenario {scenario} --schedules {schedules} --seed {seed}",
                _ => text,
            };
            Console.WriteLine($"{fault?.Name ?? scenario}, {clock.Elapsed.TotalSeconds:0.0} s: {outcome}");
            wrong += hasFailed == isCanary ? 0 : 1;
        }

        return Math.Sign(wrong);
    }

    private static (bool, string) Hunt(Mutant fault, string scenario, int schedules, ulong seed)
    {
        // The controlled scheduler rewrites assemblies, and can do so only if they are loaded from a file.
        var path = Path.Combine(Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "mutants")).FullName, $"{fault.Name}.dll");
        File.WriteAllBytes(path, MutantCompiler.Compile(fault));
        var context = new MutantContext("Wetware." + fault.Project, []);
        context.LoadFromAssemblyPath(path);
        var copy = context.LoadFromAssemblyPath(typeof(ScheduleFuzz).Assembly.Location).GetType(typeof(ScheduleFuzz).FullName!)!;
        return ((bool, string))copy.GetMethod(nameof(Explore))!.Invoke(null, [scenario, schedules, seed, false])!;
    }
}
