using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Protocol.Crawls;
using Wetware.Tooling;

namespace Wetware.Bench.Crawls;

/// <summary>
/// Real nodes with their default settings crawl a web without an end, until they have enough URLs, or time or disk are used up. Then the
/// frontier must have each URL to which a served page has linked, and all nodes must have the same state.
/// </summary>
internal sealed class LargeCrawlBench(Cluster cluster, WideWeb web, CrawlClient crawls, CancellationToken stop)
{
    private const int Nodes = 3;
    private const int TriesMax = 20;
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_report = TimeSpan.FromSeconds(30);
    private (ulong Found, TimeSpan Processor) _reported;

    public static Command Command()
    {
        var urls = new CountOption("--urls", 3_000_000, "Stop at this many URLs.", 1);
        var minutes = new CountOption("--minutes", 60, "Stop after this time.", 1);
        var disk = new CountOption("--gigabytes", 30, "Stop when the files of all nodes together have this size.", 1);
        var hosts = new CountOption("--hosts", 10_000, "Hosts.", 1);
        var links = new CountOption("--links", 1000, "New links of each fetched page.", 1);
        var command = new Command("large-crawl", "Memory of three real nodes while their frontier grows.")
        {
            urls,
            minutes,
            disk,
            hosts,
            links,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                using var cluster = new Cluster(options: [], hasSmallDisks: false, hasLan: false);
                while (cluster.Hosts.Count < Nodes)
                {
                    cluster.Add();
                    await cluster.SettledAsync(stop);
                }

                using var web = new WideWeb(parsed.GetValue(hosts), parsed.GetValue(links));
                await using var client = await WetwareClient.ConnectAsync(cluster.Addresses, WetwareClientOptions.Default, stop);
                var bench = new LargeCrawlBench(cluster, web, client.Session.Crawls, stop);
                await bench.RunAsync(
                    (ulong)parsed.GetValue(urls),
                    TimeSpan.FromMinutes(parsed.GetValue(minutes)),
                    parsed.GetValue(disk) * 1e9
                );
            }
        );
        return command;
    }

    private async Task RunAsync(ulong urls, TimeSpan time, double bytes)
    {
        var request = new CrawlRequest([web.Url(0)])
        {
            Hosts = ["*"],
            PagesMax = 0,
            Fetch = new() { Proxy = web.Proxy.Root },
        };
        _reported = (0, Processor());
        var (id, clock, reports) = (await crawls.StartAsync(request, stop), Stopwatch.StartNew(), 1);
        var status = await NextAsync(id);
        for (
            ;
            status.State == CrawlState.Running && status.Found < urls && clock.Elapsed < time && DiskBytes() < bytes;
            status = await NextAsync(id)
        )
        {
            if (clock.Elapsed > reports * s_report)
            {
                Report(status, clock.Elapsed);
                reports++;
            }
        }

        if (status.State != CrawlState.Running)
        {
            Report(status, clock.Elapsed);
            throw new ProcessFailure($"the crawl is {status.State}: {status.Reason}");
        }

        await crawls.PauseAsync(id, stop);
        do
        {
            status = await NextAsync(id);
        } while (status.Leased > 0);

        await cluster.AgreedAsync(stop);
        Report(status, clock.Elapsed);
        Check(status, (ulong)web.Proxy.Requests - status.Pages);
    }

    /// <summary>
    /// Checks the counts. URLs may be missing from the frontier only for the <c>lost</c> responses, whose results and links were never
    /// stored.
    /// </summary>
    private void Check(CrawlStatus status, ulong lost)
    {
        var missing = web.Urls - (long)status.Found;
        Console.WriteLine(
            $"{missing} of the named URLs are not in the frontier; {lost} responses have no result; {status.Failed} URLs failed"
        );
        if (missing < 0 || missing > (long)lost * ((web.Urls - 1) / web.Proxy.Requests) || status.Found != status.Waiting + status.Results)
        {
            throw new ProcessFailure($"the counts do not add up: {status}");
        }
    }

    private async Task<CrawlStatus> NextAsync(ulong id)
    {
        for (var tries = 1; ; tries++)
        {
            await Task.Delay(s_poll, stop);
            cluster.Hosts.ForEach(static host => host.RequireAlive());
            try
            {
                return await crawls.StatusAsync(id, stop);
            }
            catch (WetwareException failure) when (failure.IsTransient && tries < TriesMax)
            {
                Console.WriteLine($"no status: {failure.Message}");
            }
        }
    }

    /// <summary>A file that a node has just deleted counts as empty.</summary>
    private long DiskBytes() =>
        cluster.Hosts.Sum(static host =>
            new DirectoryInfo(host.Data).EnumerateFiles("*", SearchOption.AllDirectories).Sum(static file => file.Exists ? file.Length : 0)
        );

    private TimeSpan Processor() => TimeSpan.FromTicks(cluster.Hosts.Sum(static host => host.Usage.Processor.Ticks));

    private void Report(CrawlStatus status, TimeSpan elapsed)
    {
        var processor = Processor();
        var each = (processor - _reported.Processor).TotalMicroseconds / Math.Max(1, status.Found - _reported.Found);
        var peaks = string.Join(", ", cluster.Hosts.Select(static host => host.Usage.PeakBytes / 1_000_000));
        _reported = (status.Found, processor);
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{elapsed.TotalSeconds:0} s: {status.Found:N0} URLs, {status.Pages:N0} pages, "
                    + $"{each:0.0} us of all nodes for each new URL, "
                    + $"files {DiskBytes() / 1e9:0.00} GB, peak memory of each node {peaks} MB"
            )
        );
    }
}
