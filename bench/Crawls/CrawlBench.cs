using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using Wetware.Bench.Brokers;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Protocol.Crawls;
using Wetware.Tooling;

namespace Wetware.Bench.Crawls;

/// <summary>One node crawls generated sites, in turns with rivals. Each must request each page once. Their starts are not timed.</summary>
internal static class CrawlBench
{
    /// <summary>Rivals get a smaller site, because they take much longer.</summary>
    private const int RivalPagesMax = 700;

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
                print(time.time() - self.began[0], time.process_time() - self.began[1], scrapy.__version__)
        process = CrawlerProcess({'LOG_LEVEL': 'ERROR', 'ROBOTSTXT_OBEY': True, 'CONCURRENT_REQUESTS_PER_DOMAIN': 16,
            'TELNETCONSOLE_ENABLED': False, 'HTTPPROXY_ENABLED': False, 'FEEDS': {os.devnull: {'format': 'jsonlines'}}})
        process.crawl(Site)
        process.start()
        """;

    private const string Crawlee = """
        const { CheerioCrawler, Configuration, log } = require(require('path').resolve(process.argv[1], 'node_modules/@crawlee/cheerio'));
        const now = () => [Date.now() / 1e3, (process.cpuUsage().user + process.cpuUsage().system) / 1e6];
        let began, ended;
        log.setLevel(log.LEVELS.ERROR);
        new CheerioCrawler({ minConcurrency: 16, maxConcurrency: 16, respectRobotsTxtFile: true, async requestHandler(page) {
            began ??= now();
            await page.pushData({ url: page.request.url, title: page.$('title').text() });
            await page.enqueueLinks();
            ended = now();
        } }, new Configuration({ persistStorage: false })).run([process.argv[2]])
            .then(() => console.log(`${ended[0] - began[0]} ${ended[1] - began[1]}`));
        """;

    public static Command Command()
    {
        var (pages, hosts) = (new CountOption("--pages", 20_000, "Pages of each host.", 1), new CountOption("--hosts", 1, "Hosts.", 1));
        var (runs, delay) = (new CountOption("--runs", 5, "Crawls.", 1), new CountOption("--delay", 0, "Crawl-delay in milliseconds."));
        var ww = new Option<string>("--ww") { Description = "The program of the node.", DefaultValueFactory = _ => WwProgram.Built };
        var python = new Option<string?>("--scrapy")
        {
            Description = "A Python that has Scrapy. [default: that of the scrapy on the PATH]",
            HelpName = "python",
        };
        var npm = new Option<string?>("--crawlee") { Description = "Where npm has installed @crawlee/cheerio.", HelpName = "folder" };
        var all = new Option<bool>("--all") { Description = "Also archive, follow all kinds of links, normalize, and match patterns." };
        var command = new Command("crawl", "Pages per second of one node, and of Scrapy and Crawlee.")
        {
            pages,
            hosts,
            delay,
            runs,
            all,
            ww,
            python,
            npm,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                using var folder = new TemporaryFolder();
                await using var node = new WwNode(new WwProgram(parsed.GetValue(ww)!), folder.Take(), join: null, expected: 1);
                await node.ReadyAsync(stop);
                var (count, pause) = (parsed.GetValue(pages), TimeSpan.FromMilliseconds(parsed.GetValue(delay)));
                var rounds = new List<Round>();
                for (var run = 0; run < parsed.GetValue(runs); run++)
                {
                    var sites = Sites(parsed.GetValue(hosts), count, pause);
                    rounds.Add(await CrawlAsync(node, [.. sites], parsed.GetValue(all), stop));
                    if ((parsed.GetValue(python) ?? ScrapyPython()) is { } program)
                    {
                        rounds.Add(await RivalAsync("Scrapy", program, ["-c", Spider], count, stop));
                    }

                    if (parsed.GetValue(npm) is { } modules)
                    {
                        rounds.Add(await RivalAsync("Crawlee", "node", ["-e", Crawlee, modules], count, stop));
                    }
                }

                ReportMedians(rounds);
            }
        );
        return command;
    }

    /// <summary>The interpreter in the first line of the script <c>scrapy</c>.</summary>
    public static string? ScrapyPython() =>
        Servers.Find("scrapy") is { } script && File.ReadLines(script).FirstOrDefault() is ['#', '!', .. var python] && File.Exists(python)
            ? python
            : null;

    /// <summary>Sites share a port on Linux. Its search for a free port takes milliseconds once thousands are taken.</summary>
    private static IEnumerable<GeneratedHost> Sites(int count, int pages, TimeSpan delay)
    {
        var first = new GeneratedHost(pages, delay);
        yield return first;
        for (var i = 1; i < count; i++)
        {
            var own = new IPEndPoint(new IPAddress([127, (byte)(1 + (i >> 16)), (byte)(i >> 8), (byte)i]), new Uri(first.Root).Port);
            yield return new GeneratedHost(pages, delay, OperatingSystem.IsLinux() ? own : null);
        }
    }

    private static async Task<Round> RivalAsync(string name, string program, string[] arguments, int pages, CancellationToken stop)
    {
        using var host = new GeneratedHost(Math.Min(pages, RivalPagesMax), TimeSpan.Zero);
        using var rival = new Child(program, [.. arguments, host.Root + "0"]);
        var words = (await rival.LineAsync(stop)).Split(' ');
        var times = Array.ConvertAll(words[..2], static text => double.Parse(text, CultureInfo.InvariantCulture));
        await rival.EndedAsync(stop);
        return Report(string.Join(' ', words[2..].Prepend(name)), [host], times[0], times[1], 0);
    }

    private static async Task<Round> CrawlAsync(WwNode node, GeneratedHost[] hosts, bool hasAll, CancellationToken stop)
    {
        await using var client = await WetwareClient.ConnectAsync([node.Address], WetwareClientOptions.Default, stop);
        var all = new FetchSettings
        {
            Archive = true,
            Follow = LinkKinds.Pages | LinkKinds.Alternates | LinkKinds.Assets | LinkKinds.Forms,
            Normalize = UrlNormalization.Escapes | UrlNormalization.Query | UrlNormalization.Tracking | UrlNormalization.Slash,
        };
        var request = new CrawlRequest([.. hosts.Select(static host => host.Root + "0")])
        {
            Fetch = (hasAll ? all : FetchSettings.Default) with { AllowedNetworks = ["loopback"] },
            Exclude = hasAll ? ["*.pdf", "re:/print/[0-9]+"] : [],
        };
        var (clock, before, memory) = (Stopwatch.StartNew(), node.Process.Usage.Processor, 0L);
        var id = await client.Session.Crawls.StartAsync(request, stop);
        while ((await client.Session.Crawls.StatusAsync(id, stop)).State == CrawlState.Running)
        {
            await Task.Delay(100, stop);
            memory = Math.Max(memory, node.Process.Usage.ResidentBytes);
        }

        var round = Report("Wetware", hosts, clock.Elapsed.TotalSeconds, (node.Process.Usage.Processor - before).TotalSeconds, memory);
        await client.Session.Crawls.DeleteAsync(id, stop);
        Array.ForEach(hosts, static host => host.Dispose());
        return round;
    }

    private static Round Report(string name, GeneratedHost[] hosts, double seconds, double processor, long memory)
    {
        if (Array.Find(hosts, static host => host.Requests != host.Pages || host.GapMin < host.Delay) is { } wrong)
        {
            throw new InvalidOperationException($"{name} sent {wrong.Requests} requests for {wrong.Pages} pages, {wrong.GapMin} apart");
        }

        var pages = hosts.Sum(static host => host.Pages);
        return new Round(name, pages / seconds, 1000 * processor / pages, memory);
    }

    private static void ReportMedians(List<Round> rounds)
    {
        Console.WriteLine("| crawler | pages/s | processor time for a page | peak memory |\n| --- | --- | --- | --- |");
        foreach (var own in rounds.GroupBy(static round => round.Name, StringComparer.Ordinal))
        {
            var memory = own.Max(static round => round.ResidentBytes) is > 0 and var bytes ? $"{bytes / 1_000_000} MB" : "-";
            var (rate, time) = (Median(static round => round.Rate), Median(static round => round.Milliseconds));
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"| {own.Key} | {rate:N0} | {time:0.00} ms | {memory} |"));

            double Median(Func<Round, double> of) => own.Select(of).Order().ElementAt(own.Count() / 2);
        }
    }

    private sealed record Round(string Name, double Rate, double Milliseconds, long ResidentBytes);
}
