using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Protocol.Crawls;
using Wetware.Tooling;

namespace Wetware.Bench.Crawls;

/// <summary>One node crawls generated sites, in turns with Scrapy. Each must request each page once. Their starts are not timed.</summary>
internal static class CrawlBench
{
    /// <summary>Scrapy gets a smaller site, because it takes much longer.</summary>
    private const int RivalPagesMax = 2000;

    private const string Spider = """
        import os, sys, time, scrapy
        from scrapy.crawler import CrawlerProcess
        class Site(scrapy.Spider):
            name, start_urls, began = 'site', sys.argv[1:], None
            def parse(self, page):
                self.began = self.began or (time.time(), time.process_time())
                yield {'url': page.url, 'title': page.css('title::text').get()}
                yield from page.follow_all(link for link in page.css('a::attr(href)').getall() if link != '/0')
            def closed(self, reason):
                print(time.time() - self.began[0], time.process_time() - self.began[1])
        process = CrawlerProcess({'LOG_LEVEL': 'ERROR', 'ROBOTSTXT_OBEY': True, 'CONCURRENT_REQUESTS_PER_DOMAIN': 16,
            'TELNETCONSOLE_ENABLED': False, 'HTTPPROXY_ENABLED': False, 'FEEDS': {os.devnull: {'format': 'jsonlines'}}})
        process.crawl(Site)
        process.start()
        """;

    public static Command Command()
    {
        var (pages, hosts) = (new CountOption("--pages", 20_000, "Pages of each host.", 1), new CountOption("--hosts", 1, "Hosts.", 1));
        var (runs, delay) = (new CountOption("--runs", 5, "Crawls.", 1), new CountOption("--delay", 0, "Crawl-delay in milliseconds."));
        var ww = new Option<string>("--ww") { Description = "The program of the node.", DefaultValueFactory = _ => WwProgram.Built };
        var python = new Option<string?>("--scrapy") { Description = "A Python that has Scrapy.", HelpName = "python" };
        var command = new Command("crawl", "Pages per second of one node, and of Scrapy.") { pages, hosts, delay, runs, ww, python };
        command.SetAction(
            async (parsed, stop) =>
            {
                using var folder = new TemporaryFolder();
                await using var node = new WwNode(new WwProgram(parsed.GetValue(ww)!), folder.Take(), join: null, expected: 1);
                await node.ReadyAsync(stop);
                var (count, pause) = (parsed.GetValue(pages), TimeSpan.FromMilliseconds(parsed.GetValue(delay)));
                for (var run = 0; run < parsed.GetValue(runs); run++)
                {
                    await CrawlAsync(
                        node,
                        [.. Enumerable.Range(0, parsed.GetValue(hosts)).Select(_ => new GeneratedHost(count, pause))],
                        stop
                    );
                    if (parsed.GetValue(python) is { } program)
                    {
                        using var host = new GeneratedHost(Math.Min(count, RivalPagesMax), TimeSpan.Zero);
                        using var rival = new Child(program, ["-c", Spider, host.Root + "0"]);
                        var times = Array.ConvertAll((await rival.LineAsync(stop)).Split(' '), text =>
                            double.Parse(text, CultureInfo.InvariantCulture)
                        );
                        await rival.EndedAsync(stop);
                        Report("scrapy", [host], times[0], times[1], "");
                    }
                }
            }
        );
        return command;
    }

    private static async Task CrawlAsync(WwNode node, GeneratedHost[] hosts, CancellationToken stop)
    {
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, stop);
        var request = new CrawlRequest([.. hosts.Select(static host => host.Root + "0")])
        {
            Fetch = new() { AllowedNetworks = ["loopback"] },
        };
        var (clock, before, memory) = (Stopwatch.StartNew(), node.Process.Usage.Processor, 0L);
        var id = await client.Session.Crawls.StartAsync(request, stop);
        while ((await client.Session.Crawls.StatusAsync(id, stop)).State == CrawlState.Running)
        {
            await Task.Delay(100, stop);
            memory = Math.Max(memory, node.Process.Usage.ResidentBytes);
        }

        Report("ww", hosts, clock.Elapsed.TotalSeconds, (node.Process.Usage.Processor - before).TotalSeconds, $"{memory / 1_000_000} MB");
        await client.Session.Crawls.DeleteAsync(id, stop);
        Array.ForEach(hosts, static host => host.Dispose());
    }

    private static void Report(string name, GeneratedHost[] hosts, double seconds, double processor, string memory)
    {
        if (Array.Find(hosts, static host => host.Requests != host.Pages || host.GapMin < host.Delay) is { } wrong)
        {
            throw new InvalidOperationException($"{name} sent {wrong.Requests} requests for {wrong.Pages} pages, {wrong.GapMin} apart");
        }

        var pages = hosts.Sum(static host => host.Pages);
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{name, -6} {pages / seconds, 6:0} pages/s  {1000 * processor / pages:0.000} ms of processor time each  {memory}"
            )
        );
    }
}
