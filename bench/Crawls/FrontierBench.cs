using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Bench.Queue;
using Wetware.Bench.Start;
using Wetware.Host.Platform.Loops;
using Wetware.Tooling;

namespace Wetware.Bench.Crawls;

/// <summary>
/// Time and memory of one replica while a crawl's frontier (its known and waiting URLs) grows. There is no Raft and no HTTP, so that a run
/// takes only minutes.
/// </summary>
internal static class FrontierBench
{
    private const int Reports = 5;

    public static Command Command()
    {
        var urls = new CountOption("--urls", 10_000_000, "URLs at the end.", 1);
        var hosts = new CountOption("--hosts", 100_000, "Hosts.", 1);
        var links = new CountOption("--links", 100, "New links of each fetched page, up to 2,000.", 1);
        var kept = new Option<string?>("--folder") { Description = "Keep the state here, and continue with what is there." };
        var cancel = new Option<bool>("--cancel") { Description = "Remove the frontier at the end." };
        var command = new Command("frontier", "Time and memory for each URL of a growing crawl.") { urls, hosts, links, kept, cancel };
        command.SetAction(
            async (parsed, stop) =>
            {
                using var folder = new TemporaryFolder();
                using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
                var (watch, clock) = (
                    new Heap(isTrimmed: true, Core.Threading.Guard.Unowned).WatchAsync(
                        TimeProvider.System,
                        new(TimeProvider.System, Core.Threading.Guard.Unowned),
                        end.Token
                    ),
                    Stopwatch.StartNew()
                );
                using var replica = new DiskReplica(parsed.GetValue(kept) ?? folder.Take());
                var crawl = new GeneratedCrawl(replica, parsed.GetValue(hosts), parsed.GetValue(links));
                Say($"loaded {crawl.Found:N0} URLs in {clock.Elapsed.TotalSeconds:0.0} s");
                for (var left = Reports; left > 0 && crawl.Found < parsed.GetValue(urls); left--)
                {
                    Grow(crawl, replica, crawl.Found + Math.Max(1, (parsed.GetValue(urls) - crawl.Found) / left), stop);
                }

                if (parsed.GetValue(cancel))
                {
                    clock.Restart();
                    crawl.Cancel();
                    Say($"removed in {clock.Elapsed.TotalSeconds:0.0} s, heap {GC.GetTotalMemory(forceFullCollection: true) / 1e6:0} MB");
                }

                await end.CancelAsync();
                await watch;
            }
        );
        return command;
    }

    private static void Grow(GeneratedCrawl crawl, DiskReplica replica, long until, CancellationToken stop)
    {
        var (before, clock, processor) = (crawl.Found, Stopwatch.StartNew(), Environment.CpuUsage.TotalTime);
        while (crawl.Found < until)
        {
            stop.ThrowIfCancellationRequested();
            crawl.Step();
        }

        var each = (Environment.CpuUsage.TotalTime - processor).TotalMicroseconds / (crawl.Found - before);
        var rate = (crawl.Found - before) / clock.Elapsed.TotalSeconds;
        clock.Restart();
        replica.Store();
        var (size, seconds) = (replica.Machine.SnapshotBytes / 1e6, clock.Elapsed.TotalSeconds);
        Say($"{crawl.Found:N0} URLs, {rate:N0}/s, {each:0.0} us of processor time each, state {size:0} MB, snapshot {seconds:0.0} s");
    }

    private static void Say(FormattableString text)
    {
        using var process = Process.GetCurrentProcess();
        Console.WriteLine($"{text.ToString(CultureInfo.InvariantCulture)}, peak memory {process.PeakWorkingSet64 / 1_000_000} MB");
    }
}
