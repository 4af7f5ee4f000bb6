using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Protocol.Crawls;
using Wetware.Tooling;

namespace Wetware.Bench.Crawls;

/// <summary>The time from the call that starts a crawl to the request for the page of a fast host, which is its last start URL.</summary>
internal static class FirstPageBench
{
    private const int WaitingUrls = 20;
    private static readonly TimeSpan s_delay = TimeSpan.FromSeconds(3);

    public static Command Command()
    {
        var delayed = new CountOption("--delayed", 20, "Hosts with 20 start URLs and a Crawl-delay of 3 s.");
        var silent = new CountOption("--silent", 20, "Hosts with 20 start URLs that take connections and never answer.");
        var runs = new CountOption("--runs", 5, "Crawls, after one that warms the node up.", 1);
        var command = new Command("first-page", "How long a fast host waits behind slow ones.") { delayed, silent, runs };
        command.SetAction(
            async (parsed, stop) =>
            {
                using var folder = new TemporaryFolder();
                await using var node = new WwNode(new WwProgram(WwProgram.Built), folder.Take(), join: null, expected: 1);
                await node.ReadyAsync(stop);
                await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, stop);
                var times = new List<double>();
                while (times.Count <= parsed.GetValue(runs))
                {
                    times.Add(await TimeAsync(client.Session.Crawls, parsed.GetValue(delayed), parsed.GetValue(silent), stop));
                }

                Report.Row("first page of a fast host, cold node", FormattableString.Invariant($"{times[0]:0} ms"), "300 ms");
                Report.Row("first page of a fast host, median / worst", times.Skip(1), "300 ms");
            }
        );
        return command;
    }

    private static async Task<double> TimeAsync(CrawlClient crawls, int delayed, int silent, CancellationToken stop)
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
        while (fast.Requests == 0)
        {
            await Task.Delay(1, stop);
        }

        clock.Stop();
        await crawls.DeleteAsync(id, stop);
        slow.ForEach(static host => host.Dispose());
        mute.ForEach(static listener => listener.Dispose());
        return clock.Elapsed.TotalMilliseconds;
    }
}
