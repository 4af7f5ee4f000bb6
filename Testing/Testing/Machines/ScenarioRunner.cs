using Wetware.Linearizability;
using Wetware.Queue.Applications;
using Wetware.Testing.Simulations;

namespace Wetware.Testing.Machines;

/// <summary>Runs scenarios, says what is wrong with one, and shrinks it.</summary>
internal sealed class ScenarioRunner<TInput, TOutput>(
    ISpecification<TInput, TOutput> specification,
    SimulatedMachine<TInput, TOutput> machine,
    ProcessComparison processes,
    CancellationToken cancellationToken
)
{
    /// <summary>
    /// A run's budget of simulation events, for each call and each fault in its scenario. A call takes about a hundred events. When the
    /// budget is spent, all faults end, and the run gets the same budget again. If calls are unfinished even then, the run fails.
    /// </summary>
    private const long EventsPerCallMax = 2_000;

    public Acceptance Acceptance { get; } = new();

    /// <summary>Receives the scenarios that pass, if they are to be recorded.</summary>
    public List<RecordedRun>? Recorded { get; init; }

    /// <summary>Runs a scenario, and adds it to the summary. Returns null if it passes.</summary>
    public Defect? Run(Scenario<TInput> scenario, ref SimulationSummary summary)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using var instances = new Instances();
        var workload = new MachineWorkload<TInput, TOutput>(
            scenario,
            machine with
            {
                Registration = instances.Track(machine.Registration),
            },
            specification.IsQuery
        )
        {
            Acceptance = Acceptance,
        };
        var stopped = Simulate(scenario, workload);
        var wrong = stopped is null ? specification.FindDefect(workload) : null;
        for (var hasTicked = stopped is null; hasTicked; )
        {
            hasTicked = workload.Journal.TryTick();
        }

        if (workload.Journal.Failure is var (entry, thrown))
        {
            var (who, cause) =
                thrown is MachineStoppedException ? ("the machine", thrown.InnerException ?? thrown) : ("the invariant", thrown);
            var text = $"{who} threw at {workload.Describe(entry)}: {cause.GetType().Name}: {cause.Message}";
            return Defect.Of(SimulationProblem.MachineFailed, text, cause);
        }

        // Before reporting a difference from the model, replay the log on other instances, also with other clocks and string hashes.
        // Nondeterminism would otherwise be reported as a wrong output.
        var defect = new Replay<TInput, TOutput>(workload).FindDefect(hasFailed: stopped is not null || wrong is not null);
        if (stopped is null && defect is null or { Problem: SimulationProblem.NondeterministicApply })
        {
            defect = processes.FindDefect(workload.Journal, workload)
                ?? defect
                ?? TimerCheck.FindDefect(workload.Journal, machine.TimersMustEnd == true)
                ?? (machine.TimersMustEnd is null ? TimerLeaks.FindDefect(workload.Journal) : null);
        }

        if (defect is not null)
        {
            return defect;
        }

        if (stopped is not null)
        {
            var problem = stopped is SimulationFailure or Core.InvariantException
                ? SimulationProblem.ClusterFailed
                : SimulationProblem.MachineFailed;
            return Defect.Of(problem, $"the simulation stopped: {stopped.GetType().Name}: {stopped.Message}", stopped);
        }

        summary = Add(summary, workload.World!, workload.Journal) with { Counts = summary.Counts.Plus(CallCounts.Of(workload.History)) };
        Recorded?.Add(RecordedRun.Of(workload.Journal, workload));
        return wrong;
    }

    /// <summary>The simplest scenario that has the same kind of defect.</summary>
    public (Scenario<TInput>, Defect) Shrink(
        Scenario<TInput> scenario,
        Defect defect,
        Func<TInput, IEnumerable<TInput>> simpler,
        int triesMax
    )
    {
        var ignored = new SimulationSummary(0);
        for (var hasShrunk = defect.Finding.Result?.Verdict != Verdict.Undecided; hasShrunk; )
        {
            hasShrunk = false;
            foreach (var candidate in scenario.Shrink(simpler).TakeWhile(_ => triesMax-- > 0))
            {
                // Also accept nondeterminism as the same bug, because it can look like any other defect.
                if (
                    Run(candidate, ref ignored) is { } again
                    && (again.Problem == defect.Problem || again.Problem == SimulationProblem.NondeterministicApply)
                )
                {
                    (scenario, defect, hasShrunk) = (candidate, again, true);
                    break;
                }
            }
        }

        return (scenario, defect);
    }

    private static SimulationSummary Add(SimulationSummary sum, Simulation world, Journal journal) =>
        sum with
        {
            Events = sum.Events + world.Agenda.Events,
            Calls = sum.Calls + world.Answered,
            Elections = sum.Elections + world.Oracles[0].Elections,
            Crashes = sum.Crashes + world.Faults.Crashes,
            MemberChanges = sum.MemberChanges + world.Oracles[0].MemberChanges,
            SnapshotsLoaded = sum.SnapshotsLoaded + journal.SnapshotsLoaded,
            VersionSwitches = sum.VersionSwitches + journal.VersionSwitches,
            Published = sum.Published + journal.Published,
            Hash = (sum.Hash * 31) + world.Agenda.Hash,
        };

    /// <summary>
    /// Runs the scenario in a simulated cluster. Returns the exception that stopped the run; null if all calls have ended.
    /// </summary>
    private static Exception? Simulate(Scenario<TInput> scenario, MachineWorkload<TInput, TOutput> workload)
    {
        try
        {
            var world = workload.World = new Simulation(new(scenario.Seed), scenario.World, () => workload);
            var events = EventsPerCallMax * (scenario.Program.Count + scenario.Faults.Length + 5);
            world.Run(events);
            world.Heal();
            world.Run(events);
            return world.IsQuiet ? null : new SimulationFailure("calls did not end after all faults had\n" + world.Describe());
        }
        catch (Exception failure)
        {
            return failure;
        }
    }
}
