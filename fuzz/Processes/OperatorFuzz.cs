using System.CommandLine;
using System.Globalization;
using Wetware.Core;
using Wetware.Tooling;

namespace Wetware.Fuzz.Processes;

/// <summary>
/// A cluster of real nodes (<c>ww start</c>). An operator kills, pauses, wipes, damages, restores, replaces, disconnects and fills
/// hosts, while clients publish, lease and ack. No client may lose a message, receive one twice, or wait longer than its timeout.
/// </summary>
internal static class OperatorFuzz
{
    public static Command Command(Command deploy, Command restarts)
    {
        var (seed, minutes) = (new SeedOption(), new MinutesOption(10));
        var groups = Groups();
        var damage = new Option<bool>("--damage") { Description = "Only damages disks, one host at a time." };
        var command = new Command("operator", "Real nodes, whose hosts fail and are replaced while clients publish, lease and ack.")
        {
            seed,
            minutes,
            groups,
            damage,
            deploy,
            restarts,
            CrawlChaos.Command(ReportAsync),
            RollingUpgrade.Command(ReportAsync),
            MixedMachines.Command(ReportAsync),
            MixedModules.Command(ReportAsync),
            ResumedStreams.Command(),
            RestoreStory.Command(ReportAsync),
            Story(
                "growth",
                7,
                "The cluster grows from one member in steps of two, and shrinks to one, which is the newest.",
                static (stories, members) => stories.GrowAndShrinkAsync(members)
            ),
            Story(
                "replacement",
                3,
                "New hosts replace all members, one at a time. Every other old host fails before it is replaced.",
                static (stories, members) => stories.ReplaceAllAsync(members)
            ),
        };
        command.SetAction(
            (parsed, stop) => RunAsync(seed.Of(parsed), parsed.GetValue(minutes), parsed.GetValue(groups), parsed.GetValue(damage), stop)
        );
        return command;
    }

    private static CountOption Groups() => new("--groups", 1, "The number of groups. The two queues are in the last two.", min: 1);

    private static Command Story(string name, int members, string description, Func<MemberStories, int, Task<int>> tell)
    {
        var (seed, count) = (new SeedOption(), new CountOption("--members", members, "The number of members: 3, 5 or 7.", min: 3));
        var groups = Groups();
        var command = new Command(name, description) { seed, count, groups };
        command.SetAction(
            async (parsed, stop) =>
            {
                var (chosen, size) = (seed.Of(parsed), parsed.GetValue(count));
                var again = string.Create(
                    CultureInfo.InvariantCulture,
                    $"{name} --members {size} --seed {chosen} --groups {parsed.GetValue(groups)}"
                );
                Console.WriteLine(again);
                using var cluster = new Cluster([]);
                return await ReportAsync(cluster, again, () =>
                        new Load(cluster, new Prng(chosen)) { Groups = parsed.GetValue(groups) }.RunAsync(
                            name == "growth" ? 1 : size,
                            (gaps, end) => tell(new MemberStories(cluster, gaps, end), size),
                            stop
                        )
                    )
                    .ConfigureAwait(false);
            }
        );
        return command;
    }

    private static async Task<int> RunAsync(ulong seed, double minutes, int groups, bool isOnlyDamage, CancellationToken stop)
    {
        var random = new Prng(seed);
        var hosts = random.Between(3, 5);
        // With frequent snapshots, the log keeps few entries, so returning nodes need snapshots.
        string[] options = random.Chance(0.5) ? ["--snapshot-entries", "500"] : [];
        Console.WriteLine(
            string.Create(CultureInfo.InvariantCulture, $"seed {seed}, {minutes} minutes, {hosts} hosts {string.Join(' ', options)}")
        );
        Console.WriteLine(
            $"hosts can{(Lan.IsPossible ? "" : "not")} be cut off and filled up (root); "
                + $"clocks can{(RealHost.HasClocks ? "" : "not")} be set (faketime)"
        );
        using var cluster = new Cluster(options);
        return await ReportAsync(
                cluster,
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"--seed {seed} --minutes {minutes} --groups {groups}{(isOnlyDamage ? " --damage" : "")}"
                ),
                () =>
                    new Load(cluster, random) { Groups = groups }.RunAsync(
                        hosts,
                        (gaps, end) =>
                            new Operations(cluster, gaps, random.Next(), end).RunAsync(TimeSpan.FromMinutes(minutes), isOnlyDamage),
                        stop
                    )
            )
            .ConfigureAwait(false);
    }

    private static async Task<int> ReportAsync(Cluster cluster, string again, Func<Task> run)
    {
        try
        {
            await run().ConfigureAwait(false);
            return 0;
        }
        catch (ProcessFailure failure)
        {
            Console.WriteLine($"FAILED: {failure.Message}\n{cluster.LastWords()}");
            Console.WriteLine(
                $"the same operations, though not the same moments: dotnet run -c Release --project fuzz -- operator {again}"
            );
            return 1;
        }
    }
}
