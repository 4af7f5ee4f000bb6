using System.CommandLine;
using Wetware.Fuzz.Raft.Placed;
using Wetware.Tooling;

namespace Wetware.Fuzz;

/// <summary>Runs simulated clusters whose placement groups move.</summary>
internal static class GroupArea
{
    private const long Steps = 100_000;

    public static Command Command()
    {
        var (seed, runs) = (new SeedOption(), new CountOption("--runs", 200, $"The number of runs with {Steps} events each."));
        var command = new Command("groups", "Placement groups that move and split while clients publish across them and nodes fail.")
        {
            seed,
            runs,
        };
        command.SetAction(parsed => Run(seed.Of(parsed), (ulong)parsed.GetValue(runs)));
        return command;
    }

    private static int Run(ulong seed, ulong runs)
    {
        Console.WriteLine($"fuzz groups --seed {seed} --runs {runs}");
        var (moves, splits, messages) = (0L, 0L, 0L);
        var recoveries = 0;
        for (var run = 0UL; run < runs; run++)
        {
            var world = new PlacedWorld(seed + run);
            if (world.Run(Steps) is { } failure)
            {
                Console.WriteLine(
                    $"FAILED: {failure}\nreplay: dotnet run -c Release --project fuzz -- groups --seed {seed + run} --runs 1"
                );
                return 1;
            }

            recoveries += world.Recovered;
            (moves, splits, messages) = (moves + world.Moves, splits + world.Splits.Completed, messages + world.Messages);
        }

        Console.WriteLine(
            $"{moves} moves; {splits} splits; {recoveries} recoveries; {messages} messages across groups, each once and in order"
        );
        return 0;
    }
}
