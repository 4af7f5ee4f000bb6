using System.CommandLine;
using Wetware.Fuzz.EndToEnd;
using Wetware.Testing.Deterministic.Runs;
using Wetware.Tooling;

namespace Wetware.Fuzz.Mutants;

/// <summary>
/// Bugs in a node's runtime and in its clients, which the default mix of <c>fuzz cluster</c> must find. Changes with the same name are
/// planted together.
/// </summary>
internal static class ClusterMutants
{
    private static readonly Mutant[] s_all =
    [
        new(
            "time-moves-in-a-turn",
            "Node/Runtime/Platform/Loops/EventLoop.cs",
            "_turnThread == Environment.CurrentManagedThreadId ? _turnTime : ReadClock()",
            "ReadClock()"
        ),
        new("ready-without-replicas", "Node/Runtime/Health/HealthReport.cs", "|| Blocks(one)", ""),
        new(
            "stop-keeps-votes",
            "Node/Runtime/Control/Groups/VoteHandover.cs",
            "Departure.Leaving : Departure.Stopping",
            "Departure.Leaving : Departure.None"
        ),
        new(
            "silent-watch",
            "Client/Client/Queues/Keys/KeyClient.cs",
            "_isStale || local is not { Status: QueueStatus.Ok, Keys.Count: 0 }",
            "true"
        ),
        new("silent-watch", "Node/Runtime.AspNetCore/Api/Pipeline/EventStream.cs", "response.HasStarted && group is not null", "false"),
    ];

    public static IEnumerable<Mutant> All => s_all;

    public static Command Command()
    {
        var names = new Argument<string[]>("name") { Description = "The bugs to plant; by default all." };
        names.AcceptOnlyFromAmong([.. s_all.Select(static mutant => mutant.Name).Distinct()]);
        var first = new CountOption("--seed", 1, "The first seed.");
        var seeds = new CountOption("--seeds", DefaultMix.SeedsForAllDrills, "The maximum number of seeds for each bug.", min: 1);
        var command = new Command("cluster", "Planted bugs in nodes and clients, which 'fuzz cluster' must find.") { names, first, seeds };
        command.SetAction(
            async (parsed, stop) =>
            {
                var survivors = 0;
                foreach (var name in parsed.GetValue(names) is [_, ..] chosen ? chosen : s_all.Select(static one => one.Name).Distinct())
                {
                    var found = await HuntAsync(name, (ulong)parsed.GetValue(first), (ulong)parsed.GetValue(seeds), stop);
                    Console.WriteLine($"{name}: {found ?? "NOT FOUND"}");
                    survivors += found is null ? 1 : 0;
                }

                return survivors;
            }
        );
        return command;
    }

    public static string Plant(Mutant mutant)
    {
        var folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "planted", mutant.Name));
        var image = Path.Combine(folder.FullName, $"Wetware.{mutant.Project}.dll");
        File.WriteAllBytes(image, MutantCompiler.Compile(mutant));
        return image;
    }

    private static async Task<string?> HuntAsync(string name, ulong first, ulong seeds, CancellationToken stop)
    {
        string[] images = [.. s_all.Where(one => one.Name == name).Select(Plant)];
        using var mutated = new ClusterCampaign(DefaultMix.RunAsync, ClusterScenario.Options, images, stop);
        using var original = new ClusterCampaign(DefaultMix.RunAsync, ClusterScenario.Options, [], stop);
        for (var seed = first; seed < first + seeds; seed++)
        {
            Console.Error.WriteLine($"{name}: trying seed {seed}");
            if (await mutated.RunAsync(new(seed)) is { Problem: not null } failure)
            {
                if ((await original.RunAsync(new(seed))).Problem is null)
                {
                    return $"seed {seed}: {failure.Text}";
                }

                Console.WriteLine($"seed {seed} fails without the bug too: {failure.Text}");
            }
        }

        return null;
    }
}
