using FsCheck;
using Wetware.Core;
using Wetware.Linearizability;
using Wetware.Protocol.Machines;
using Wetware.Testing.Machines;

namespace Wetware.Testing;

/// <summary>
/// Runs a replicated state machine on the production Raft loop, log and snapshot code, with a simulated network, disks, clocks and
/// operator. One thread runs everything in virtual time, so the same seed gives the same run.
/// </summary>
public static class Simulator
{
    /// <summary>Generates scenarios of calls and faults, runs them, and checks the machine. A failure is shrunk and thrown.</summary>
    /// <param name="model">A sequential model of what the machine should do, as its clients see it.</param>
    /// <param name="calls">Generates and shrinks the calls.</param>
    /// <param name="machine">The machine, and the encoding of its calls.</param>
    /// <param name="options">The number and the size of the scenarios.</param>
    /// <param name="cancellationToken">Cancels the test.</param>
    /// <exception cref="SimulationException">A scenario has failed.</exception>
    /// <exception cref="WetwareOptionsException">The registration is invalid.</exception>
    public static SimulationSummary Simulate<TState, TInput, TOutput>(
        this Model<TState, TInput, TOutput> model,
        Arbitrary<TInput> calls,
        SimulatedMachine<TInput, TOutput> machine,
        SimulatorOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        options ??= SimulatorOptions.Default;
        return Run(
            new HistorySpecification<TState, TInput, TOutput>(model, options.Check, cancellationToken),
            calls,
            machine,
            options,
            cancellationToken
        );
    }

    /// <summary>Like the other overload, but with a model that also sees time, timers and published messages.</summary>
    /// <exception cref="SimulationException">A scenario has failed.</exception>
    /// <exception cref="WetwareOptionsException">The registration is invalid.</exception>
    public static SimulationSummary Simulate<TState, TInput, TOutput>(
        this MachineModel<TState, TInput, TOutput> model,
        Arbitrary<TInput> calls,
        SimulatedMachine<TInput, TOutput> machine,
        SimulatorOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        return Run(
            new LogSpecification<TState, TInput, TOutput>(model),
            calls,
            machine,
            options ?? SimulatorOptions.Default,
            cancellationToken
        );
    }

    private static void RequireCompatible(MachineRegistration build, IEnumerable<string> recordings, bool allowsOtherBytes)
    {
        foreach (var path in recordings)
        {
            if (Recording.Read(path).Compare(build, allowsOtherBytes) is { } difference)
            {
                throw new SimulationException(
                    SimulationProblem.IncompatibleBuild,
                    $"incompatible with the build that recorded {path}: this one {difference}\n"
                        + "Raise the machine's version, and keep the earlier behaviour until MachineContext.Version has it."
                );
            }
        }
    }

    private static SimulationSummary Run<TInput, TOutput>(
        ISpecification<TInput, TOutput> specification,
        Arbitrary<TInput> calls,
        SimulatedMachine<TInput, TOutput> machine,
        SimulatorOptions options,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(calls);
        ArgumentNullException.ThrowIfNull(machine);
        MachineRegistration.Validate([machine.Registration]);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(machine.FirstVersion ?? 1, nameof(machine));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(machine.FirstVersion ?? 1, machine.Registration.Version, nameof(machine));

        options.Validate();
        var seed = FuzzOptions.SeedOr(options.Seed);
        var isRecorded = File.Exists(options.RecordTo);
        RequireCompatible(
            machine.Registration,
            isRecorded ? [.. options.EarlierBuilds, options.RecordTo!] : options.EarlierBuilds,
            options.AllowsOtherSnapshotBytes
        );
        using var processes = new ProcessComparison(machine.Registration);
        var runner = new ScenarioRunner<TInput, TOutput>(specification, machine, processes, cancellationToken)
        {
            Recorded = options.RecordTo is null || isRecorded ? null : [],
        };
        var random = new Prng(seed);
        var summary = new SimulationSummary(seed);
        for (var number = 0; number < options.Scenarios; number++)
        {
            var scenario = Scenario<TInput>.Draw(calls.Generator, random.Fork(), options, (double)number / options.Scenarios);
            if (runner.Run(scenario, ref summary) is { } first)
            {
                var (smallest, defect) = runner.Shrink(scenario, first, calls.Shrinker, options.ShrinksMax);
                var text = $"scenario {number + 1}, shrunk from {scenario.Size} to {smallest.Size}:\n{smallest}";
                var report = defect.Finding.Report(text, seed, options.ReportFolder);
                throw new SimulationException(defect.Problem, report, defect.Finding.Exception)
                {
                    Result = defect.Finding.Result,
                    Seed = seed,
                    Calls = smallest.Program.Count,
                    Faults = smallest.Faults.Length,
                };
            }
        }

        if (runner.Acceptance.Problem is { } problem)
        {
            throw new SimulationException(SimulationProblem.MachineFailed, problem) { Seed = seed };
        }

        if (runner.Recorded is { } runs)
        {
            new Recording(Recording.CurrentFormat, processes.HasStableSnapshots, runs).Write(options.RecordTo!);
        }

        return summary with
        {
            Unchecked = processes.Obstacle,
        };
    }
}
