using System.CommandLine;
using Wetware.Fuzz.Raft.Deployments;
using Wetware.Tooling;

namespace Wetware.Fuzz;

/// <summary>Runs simulated clusters through deployments.</summary>
internal static class CopiesArea
{
    public static Command Command()
    {
        var (seed, runs) = (new SeedOption(), new CountOption("--runs", 200, "The number of clusters."));
        var command = new Command("copies", "Rolling restarts, new disks, surge deployments and scaling, gated only by readiness.")
        {
            seed,
            runs,
        };
        command.SetAction(parsed => Run(seed.Of(parsed), (ulong)parsed.GetValue(runs)));
        return command;
    }

    private static int Run(ulong seed, ulong runs)
    {
        Console.WriteLine($"fuzz copies --seed {seed} --runs {runs}");
        var (stops, writes) = (0L, 0L);
        for (var run = 0UL; run < runs; run++)
        {
            var orchestrator = new Orchestrator(new(seed + run));
            if (orchestrator.Run() is { } failure)
            {
                Console.WriteLine(
                    $"FAILED: {failure}\nreplay: dotnet run -c Release --project fuzz -- copies --seed {seed + run} --runs 1"
                );
                return 1;
            }

            stops += orchestrator.Stops;
            writes += orchestrator.Writes;
        }

        Console.WriteLine($"{stops} stops, each with a quorum in every group; {writes} acknowledged writes, none lost");
        return 0;
    }
}
