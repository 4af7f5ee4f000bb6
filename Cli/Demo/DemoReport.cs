using System.Globalization;
using System.Text.Json;
using Wetware.Cli.ConsoleIO;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Demo;

/// <summary>The measurements of the demo, and whether the crawl was complete.</summary>
internal sealed record DemoReport
{
    public required int Expected { get; init; }

    public required int Results { get; init; }

    public required int Pages { get; init; }

    public required ulong Bytes { get; init; }

    public required TimeSpan Elapsed { get; init; }

    public required ulong Retries { get; init; }

    public required int LeaderChanges { get; init; }

    public required int Lost { get; init; }

    public required int Duplicates { get; init; }

    public required int Unexpected { get; init; }

    public required ulong Digest { get; init; }

    /// <summary>Whether every reachable URL has exactly one result, and there are no others.</summary>
    public bool IsComplete => Lost == 0 && Duplicates == 0 && Unexpected == 0;

    public static async Task<DemoReport> MakeAsync(
        DemoCluster cluster,
        ulong id,
        CrawlStatus status,
        IReadOnlySet<string> expected,
        ulong pages,
        TimeSpan elapsed,
        CancellationToken cancellationToken
    )
    {
        var digest = await cluster.AgreeAsync(cancellationToken).ConfigureAwait(false);
        await using var client = await cluster.ConnectAsync(cancellationToken).ConfigureAwait(false);
        var results = client.Session.Crawls.ResultsAsync(id, 0, cancellationToken);
        var items = await results.Select(result => result.Item).ToListAsync(cancellationToken).ConfigureAwait(false);

        var found = items.Select(item => item.Url).ToHashSet(StringComparer.Ordinal);

        // If the crawl reaches its limit of pages, the order of the responses decides which URLs it gets. Then compare only their number.
        var matched = (ulong)expected.Count < pages ? found.Count(expected.Contains) : Math.Min(found.Count, expected.Count);
        return new DemoReport
        {
            Expected = expected.Count,
            Results = items.Count,
            Pages = items.Count(item => item.Outcome == PageOutcome.Page),
            Bytes = items.Aggregate(0UL, (sum, item) => sum + item.Length),
            Elapsed = elapsed,
            Retries = status.Retries,
            LeaderChanges = LeaderLog.Changes(cluster),
            Lost = expected.Count - matched,
            Duplicates = items.Count - found.Count,
            Unexpected = found.Count - matched,
            Digest = digest,
        };
    }

    public void Print(bool json)
    {
        var seconds = Math.Max(Elapsed.TotalSeconds, 0.001);
        if (json)
        {
            Console.WriteLine(
                JsonSerializer.Serialize(
                    new
                    {
                        complete = IsComplete,
                        reachable = Expected,
                        results = Results,
                        pages = Pages,
                        bytes = Bytes,
                        seconds,
                        pagesPerSecond = Results / seconds,
                        retries = Retries,
                        leaderChanges = LeaderChanges,
                        lost = Lost,
                        duplicates = Duplicates,
                        unexpected = Unexpected,
                        digest = Digest.ToString("x16", CultureInfo.InvariantCulture),
                    }
                )
            );
            return;
        }

        string[][] rows =
        [
            Row("reachable URLs", $"{Expected}"),
            Row("results", $"{Results}"),
            Row("pages read", $"{Pages}"),
            Row("bytes", $"{Bytes}"),
            Row("seconds", $"{Elapsed.TotalSeconds:0.00}"),
            Row("results per second", $"{Results / seconds:0}"),
            Row("retries", $"{Retries}"),
            Row("leader changes", $"{LeaderChanges}"),
            Row("lost", $"{Lost}"),
            Row("duplicates", $"{Duplicates}"),
            Row("not expected", $"{Unexpected}"),
            Row("digest of all three replicas", $"{Digest:x16}"),
        ];
        Console.WriteLine(string.Join(Environment.NewLine, TextTable.Lines(rows)));
        Console.WriteLine(IsComplete ? "complete: every reachable URL is in the results exactly once" : "NOT complete");
    }

    private static string[] Row(string name, FormattableString value) => [name, value.ToString(CultureInfo.InvariantCulture)];
}
