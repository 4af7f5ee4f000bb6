using System.CommandLine;
using System.CommandLine.Invocation;
using System.Text.Json;
using Wetware.Tooling;

namespace Wetware.Bench.Reports;

/// <summary><c>bench publish</c>: measures the figures that the documentation quotes, stores them, and rewrites its tables.</summary>
internal static class PublishBench
{
    /// <summary>The command lines of the benchmarks that a page can quote, the most important first.</summary>
    private static readonly string[] s_lines =
    [
        "service --warm-up 60 --rounds 5 --seconds 5",
        "machine --warm-up 10 --rounds 5",
        "broker ww valkey rabbitmq etcd secure-floor"
            + """ --load "publish, 1 in" --load "publish, 64 in flight, 256" --load batches --load "90 % reads, 4" """
            + "--warm-up 10 --rounds 5 --checkpoint artifacts/broker.json",
        "latency ww valkey --rate 1000 --rate 50000 --warm-up 10 --rounds 5",
        "checker",
        "core",
        "grpc --warm-up 10 --rounds 5 --seconds 3",
        "idle ww valkey rabbitmq etcd --rounds 5",
        "failover",
        "soak",
        "embed client host",
        "compare leader-traced follower-traced leader follower leader-batch follower-batch",
        "keys ww",
        "cold ww",
        "rpc compare 2",
        "records",
        "http --rounds 5",
        "crawl --pages 5000 --runs 5",
        "locks",
        "footprint",
        "cluster gaps --rounds 5",
        "capnp",
        "membership table",
        "simulator",
        "singleton --kills 5",
        "scrape --whole",
        "grains --rounds 5",
        "wolverine --rounds 5",
    ];

    private static readonly TimeSpan s_areaTimeout = TimeSpan.FromHours(2);

    public static Command Command(Area[] areas)
    {
        var chosen = new Argument<string[]>("area")
        {
            Description = "The areas, by the names of their commands. [default: those that a page quotes]",
            HelpName = "area",
            Arity = ArgumentArity.ZeroOrMore,
        };
        chosen.AcceptOnlyFromAmong([.. s_lines.Select(PublishedResults.AreaOf)]);
        var render = new Option<bool>("--render-only") { Description = "Measure nothing, and rewrite the tables from the stored results." };
        var command = new Command(
            "publish",
            $"Measures the published figures. Writes {PublishedResults.FileName} and the tables in the docs."
        )
        {
            chosen,
            render,
        };
        command.SetAction(
            (parsed, stop) =>
            {
                var lines =
                    from line in parsed.GetValue(render) ? [] : s_lines
                    let name = PublishedResults.AreaOf(line)
                    let area = areas.Single(area => area.Command.Name == name)
                    select (line, area.Command.Parse(line[name.Length..]).Action is AsynchronousCommandLineAction);
                return RunAsync(lines, parsed.GetValue(chosen) ?? [], stop);
            }
        );
        return command;
    }

    private static async Task<int> RunAsync(IEnumerable<(string Line, bool CanCancel)> lines, string[] named, CancellationToken stop)
    {
        try
        {
            var results = new PublishedResults(Root());
            var failed = new List<string>();
            var chosen = named.Length > 0 ? named : results.FindQuotedAreas();
            foreach (var (line, canCancel) in lines.Where(one => chosen.Contains(PublishedResults.AreaOf(one.Line))))
            {
                var run = await AreaProcess.RunAsync(line, canCancel, s_areaTimeout, stop);
                if (run.ExitCode == 0)
                {
                    // Stored after each area, so an interrupted run keeps its results.
                    results.Store(run);
                }
                else
                {
                    failed.Add(PublishedResults.AreaOf(line));
                }
            }

            failed.ForEach(static area => Console.Error.WriteLine($"bench: {area} failed, and keeps its earlier results"));
            foreach (var page in results.Pages)
            {
                await File.WriteAllTextAsync(page, results.Render(await File.ReadAllTextAsync(page, stop)), stop);
                Console.WriteLine($"wrote {page}");
            }

            return failed.Count == 0 ? 0 : 1;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException or InvalidDataException)
        {
            await Console.Error.WriteLineAsync($"bench: {failure.Message}", CancellationToken.None);
            return 1;
        }
    }

    private static string Root()
    {
        var root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(root, PublishedResults.FileName)))
        {
            root = Path.GetDirectoryName(root) ?? throw new FileNotFoundException("publish must run from a checkout of the sources");
        }

        return root;
    }
}
