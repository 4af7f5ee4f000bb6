using System.CommandLine;
using Wetware.Fuzz.Raft;
using Wetware.Testing;
using Wetware.Tooling;

namespace Wetware.Fuzz;

/// <summary>Runs a user's state machine in the public simulator.</summary>
internal static class LedgerArea
{
    public static Command Command()
    {
        var (seed, scenarios) = (new SeedOption(), new CountOption("--scenarios", 2_000, "The number of scenarios.", min: 1));
        var command = new Command("ledger", "A replicated ledger under faults, member changes and a version switch.") { seed, scenarios };
        command.SetAction(parsed => Run(new() { Seed = seed.Of(parsed), Scenarios = parsed.GetValue(scenarios) }));
        return command;
    }

    private static int Run(SimulatorOptions options)
    {
        Console.WriteLine($"fuzz ledger --seed {options.Seed} --scenarios {options.Scenarios}");
        try
        {
            Console.WriteLine(LedgerScenario.Run(options));
            return 0;
        }
        catch (SimulationException failure)
        {
            Console.WriteLine(failure.Message);
            return 1;
        }
    }
}
