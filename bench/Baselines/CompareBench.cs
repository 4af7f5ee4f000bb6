using System.CommandLine;
using Wetware.Bench.Brokers;
using Wetware.Bench.Embedding;
using Wetware.Bench.Measurements;
using Wetware.Bench.Reports;
using Wetware.Tooling;

namespace Wetware.Bench.Baselines;

/// <summary><c>bench compare</c>: compares this build with other builds in one run. Each build uses its own nodes and client.</summary>
internal static class CompareBench
{
    private const int SmokeItems = 2_000;

    public static Command Command()
    {
        var known = Rows(keys: 0);
        var chosen = new Argument<string[]>("row")
        {
            Description = $"The rows. [default: {string.Join(' ', known.Where(static row => row.IsDefault).Select(static row => row.Id))}]",
            Arity = ArgumentArity.ZeroOrMore,
        };
        chosen.AcceptOnlyFromAmong([.. known.Select(static row => row.Id)]);
        var builds = new BuildsOption();
        var keys = new CountOption("--keys", 3_000_000, "The number of keys at the end of a round of the row 'keys'.", min: SmokeItems);
        var backlog = new CountOption("--backlog", 0, "Also runs each row beside so many idle messages, and times a restart there.");
        var command = new Command("compare", "This build beside other builds of Wetware, with clients and with an embedded node.")
        {
            chosen,
            builds,
            keys,
            backlog,
            PublishingHost.Command(),
        };
        var schedule = new ScheduleOptions(command);
        return command.WithReport(
            (parsed, stop) =>
            {
                var ids = parsed.GetValue(chosen)!;
                var rows = Rows(schedule.IsSmoke(parsed) ? SmokeItems : parsed.GetValue(keys));
                return RunAsync(
                    ids.Length > 0 ? Array.FindAll(rows, row => ids.Contains(row.Id)) : Array.FindAll(rows, static row => row.IsDefault),
                    Array.ConvertAll(builds.Read(parsed), static build => build.Isolate()),
                    parsed.GetValue(backlog),
                    schedule.Read(parsed),
                    stop
                );
            }
        );
    }

    private static Row[] Rows(int keys) =>
        [
            new ClientRow("1", new(1, 1, 256)),
            new ClientRow("64", Load.Standard),
            new ClientRow("8x128", new(8, 128, 256)),
            new ClientRow("end-to-end", new(4, 64, 256, Operation.EndToEnd)),
            new ClientRow("10kb", new(1, 64, 10 << 10)),
            new KeysRow("keys", keys),
            new EmbeddedRow("leader-traced", new(IsLeader: true, HostedCall.TypedAndTraced)),
            new EmbeddedRow("follower-traced", new(IsLeader: false, HostedCall.TypedAndTraced)) { IsDefault = false },
            new EmbeddedRow("leader", new(IsLeader: true, HostedCall.Plain)) { IsDefault = false },
            new EmbeddedRow("follower", new(IsLeader: false, HostedCall.Plain)) { IsDefault = false },
            new EmbeddedRow("leader-batch", new(IsLeader: true, HostedCall.Batch)) { IsDefault = false },
            new EmbeddedRow("follower-batch", new(IsLeader: false, HostedCall.Batch)) { IsDefault = false },
            new ClientRow("batch", Load.Batches) { IsDefault = false },
        ];

    private static async Task RunAsync(Row[] rows, WwBuild[] builds, int backlog, Schedule schedule, CancellationToken stop)
    {
        if (Array.Find(builds, build => build.IsCompiledAhead != builds[0].IsCompiledAhead) is { } other)
        {
            throw new InvalidDataException($"only one of {builds[0].Program} and {other.Program} is compiled ahead of time");
        }

        var comparison = new Comparison(schedule);
        var restarts = new Samples("restart of a follower", " ms");
        int[] backlogs = backlog > 0 ? [0, backlog] : [0];
        try
        {
            foreach (var row in rows)
            {
                // Each row has new servers, so that its figures do not depend on the rows before it.
                await using var owner = new Resources();
                Site[] sites = [.. from idle in backlogs from build in builds select owner.Add(new Site(build, idle))];
                var cells = new List<Comparison.Cell>();
                foreach (var site in sites)
                {
                    cells.Add(await row.PrepareAsync(site, stop) with { Load = site.Describe(row.Name) });
                }

                await comparison.MeasureAsync(cells);
                for (var round = 0; round < schedule.Rounds; round++)
                {
                    foreach (var site in sites.Where(static site => site.Backlog > 0))
                    {
                        restarts.Add(
                            site.Describe($"after {row.Name}"),
                            site.Build.Name,
                            (await site.RestartAsync(stop)).TotalMilliseconds
                        );
                    }
                }
            }
        }
        finally
        {
            // The finished rounds are printed even if a later round fails.
            comparison.Print();
            comparison.PrintSummary();
            comparison.PrintShares(
                "rate beside the backlog, relative to that without",
                rows.Select(row => (Site.Describe(row.Name, backlog), row.Name)).Where(_ => backlog > 0)
            );
            restarts.PrintWithRatios(isMoreBetter: false);
        }
    }
}
