using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Protocol.Crawls;
using Wetware.Tooling;

namespace Wetware.Bench.Crawls;

/// <summary>
/// The time from the call that starts a crawl to the request for the page of a fast host. That page is the crawl's last start URL, behind
/// those of slow hosts.
/// </summary>
internal static class FirstPageBench
{
    private const int WaitingUrls = 20;
    private static readonly TimeSpan s_delay = TimeSpan.FromSeconds(3);

    public static Command Command()
    {
        var delayed = new CountOption("--delayed", 20, "Hosts with 20 start URLs and a Crawl-delay of 3 s.");
        var silent = new CountOption("--silent", 20, "Hosts with 20 start URLs that take connections and never answer.");
        var runs = new CountOption("--runs", 5, "Crawls, after one that warms the node up.", 1);
        var ww = new Option<string>("--ww") { Description = "The program of the node.", DefaultValueFactory = _ => WwProgram.Built };
        var command = new Command("first-page", "How long a fast host waits behind slow ones.") { delayed, silent, runs, ww };
        command.SetAction(
            async (parsed, stop) =>
            {
                // The first node only warms this process up, so that the second one alone is cold.
                var program = new WwProgram(parsed.GetValue(ww)!);
                await RunAsync(program, parsed.GetValue(delayed), parsed.GetValue(silent), crawls: 1, stop);
                var times = await RunAsync(program, parsed.GetValue(delayed), parsed.GetValue(silent), 1 + parsed.GetValue(runs), stop);
                Report.Row("first page of a fast host, cold node", FormattableString.Invariant($"{times[0].Page:0} ms"));
                Report.Row("first page of a fast host, median / worst", times.Skip(1).Select(static time => time.Page), "ms");
                Report.Row("of that, storing the start URLs", times.Skip(1).Select(static time => time.Stored), "ms");
            }
        );
        return command;
    }

    private static async Task<List<(double Stored, double Page)>> RunAsync(
        WwProgram program,
        int delayed,
        int silent,
        int crawls,
        CancellationToken stop
    )
    {
        using var folder = new TemporaryFolder();
        await using var node = new WwNode(program, folder.Take(), join: null, expected: 1);
        await node.ReadyAsync(stop);
        await node.FullAsync(stop);
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, stop);
        var times = new List<(double, double)>();
        while (times.Count < crawls)
        {
            times.Add(await TimeAsync(client.Session.Crawls, delayed, silent, stop));
        }

        return times;
    }

    private static async Task<(double Stored, double Page)> TimeAsync(CrawlClient crawls, int delayed, int silent, CancellationToken stop)
    {
        using var fast = new GeneratedHost(1, TimeSpan.Zero);
        var slow = Enumerable.Range(0, delayed).Select(static _ => new GeneratedHost(WaitingUrls, s_delay)).ToList();
        var mute = Enumerable.Range(0, silent).Select(static _ => new TcpListener(IPAddress.Loopback, 0)).ToList();
        mute.ForEach(static listener => listener.Start());
        var waiting =
            from root in slow.Select(static host => host.Root).Concat(mute.Select(static listener => $"http://{listener.LocalEndpoint}/"))
            from page in Enumerable.Range(0, WaitingUrls)
            select $"{root}{page}";
        var request = new CrawlRequest([.. waiting, fast.Root + "0"]) { Fetch = new() { AllowedNetworks = ["loopback"] } };
        var clock = Stopwatch.StartNew();
        var id = await crawls.StartAsync(request, stop);
        var stored = clock.Elapsed.TotalMilliseconds;
        while (fast.Requests == 0)
        {
            await Task.Delay(1, stop);
        }

        clock.Stop();
        await crawls.DeleteAsync(id, stop);
        slow.ForEach(static host => host.Dispose());
        mute.ForEach(static listener => listener.Dispose());
        return (stored, clock.Elapsed.TotalMilliseconds);
    }
}
