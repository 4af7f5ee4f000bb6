using System.Globalization;
using System.Text.Json;
using Wetware.Cli.ConsoleIO;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>Formats the progress of a crawl as text or as JSON.</summary>
internal static class CrawlText
{
    public static string Line(CrawlStatus status) =>
        $"{status.Id, 4}  {status.State, -9}  {status.Results} of {status.Found}  {string.Join(' ', status.Seeds)}"
        + (status is { HasEnded: false, Reason.Length: > 0 } ? $"  ({Printable.Of(status.Reason)})" : "");

    public static string Summary(CrawlStatus status) =>
        $"crawl {status.Id} {status.State}: {status.Results} results of {status.Found} URLs, {status.Retries} retries, "
        + $"{status.Duplicates} known links refused"
        + (status.Failed > 0 ? $", {status.Failed} URLs failed" : "")
        + (status.Traps > 0 ? $", {status.Traps} traps" : "")
        + (status.OverBudget > 0 ? $", {status.OverBudget} links over the limit of pages" : "");

    public static IEnumerable<string> Describe(CrawlStatus status, CrawlGaps? gaps) =>
        [
            Summary(status),
            .. status.Reason.Length > 0 ? [status.Reason] : Array.Empty<string>(),
            $"{status.Pages} pages with {status.Bytes >> 10} KiB from {string.Join(' ', status.Seeds)}",
            .. Hosts(status),
            .. gaps?.Lines ?? [],
        ];

    public static IEnumerable<string> Hosts(CrawlStatus status)
    {
        if (status.Hosts.Count == 0)
        {
            yield break;
        }

        yield return " waiting active    pages refused failed retries   delay next in  host";
        foreach (var host in status.Hosts)
        {
            yield return $"{host.Waiting, 8} {host.Leased, 6} {host.Pages, 8} {host.Refused, 7} {host.Failed, 6} {host.Retries, 7} "
                + $"{Seconds(host.Delay), 7} {Seconds(host.Rest), 7}  {(host.Name.Length > 0 ? host.Name : "(target of redirects)")}";
        }

        if (status.HostCount > status.Hosts.Count)
        {
            yield return $"and {status.HostCount - status.Hosts.Count} more hosts";
        }
    }

    public static string Json(CrawlStatus status, CrawlGaps? gaps = null) =>
        JsonSerializer.Serialize(
            new
            {
                crawl = status.Id,
                state = status.State.ToString(),
                reason = status.Reason,
                seeds = status.Seeds,
                found = status.Found,
                waiting = status.Waiting,
                leased = status.Leased,
                results = status.Results,
                pages = status.Pages,
                refused = status.Refused,
                failed = status.Failed,
                traps = status.Traps,
                bytes = status.Bytes,
                retries = status.Retries,
                duplicates = status.Duplicates,
                overBudget = status.OverBudget,
                skipped = gaps?.All.Select(static one => new
                {
                    count = one.Count,
                    reason = one.Reason,
                    option = one.Option,
                }),
                rows = gaps?.Fields.Rows,
                fields = gaps?.Fields.Values,
                emptyRows = gaps?.Fields.EmptyRows,
                emptyRowUrls = gaps?.Fields.EmptyUrls,
                hostCount = status.HostCount,
                hosts = status.Hosts.Select(static host => new
                {
                    name = host.Name,
                    waiting = host.Waiting,
                    leased = host.Leased,
                    pages = host.Pages,
                    refused = host.Refused,
                    failed = host.Failed,
                    retries = host.Retries,
                    delayMilliseconds = host.Delay.TotalMilliseconds,
                    restMilliseconds = host.Rest.TotalMilliseconds,
                }),
            }
        );

    private static string Seconds(TimeSpan time) =>
        time == TimeSpan.Zero ? "-" : string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:G4}s");
}
