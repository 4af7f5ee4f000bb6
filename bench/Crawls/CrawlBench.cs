using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using Wetware.Bench.Brokers;
using Wetware.Bench.Measurements;
using Wetware.Bench.Start;
using Wetware.Client;
using Wetware.Measuring.Reports;
using Wetware.Protocol.Crawls;
using Wetware.Tooling;

namespace Wetware.Bench.Crawls;

/// <summary>
/// One node crawls a generated site, taking turns with rival crawlers. Each crawl runs in a new process, whose start is not timed. A
/// crawler must request each page once, and store its title and links, which it selects from the page's tree.
/// </summary>
internal static class CrawlBench
{
    private const string Spider = """
        import sys, time, scrapy
        from scrapy.crawler import CrawlerProcess
        class Site(scrapy.Spider):
            name, start_urls, began = 'site', sys.argv[2:], None
            def parse(self, page):
                self.began = self.began or (time.time(), time.process_time())
                links = page.css('a::attr(href)').getall()
                yield {'url': page.url, 'title': page.css('title::text').get(), 'links': links}
                yield from page.follow_all(link for link in links if link != '/0')
            def closed(self, reason):
                print(time.time() - self.began[0], time.process_time() - self.began[1], scrapy.__version__)
        process = CrawlerProcess({'LOG_LEVEL': 'ERROR', 'ROBOTSTXT_OBEY': True, 'CONCURRENT_REQUESTS_PER_DOMAIN': 16,
            'TELNETCONSOLE_ENABLED': False, 'HTTPPROXY_ENABLED': False, 'FEEDS': {sys.argv[1]: {'format': 'jsonlines'}}})
        process.crawl(Site)
        process.start()
        """;

    private const string Crawlee = """
        const { CheerioCrawler, Configuration, log } = require(require('path').resolve(process.argv[1], 'node_modules/@crawlee/cheerio'));
        const now = () => [Date.now() / 1e3, (process.cpuUsage().user + process.cpuUsage().system) / 1e6];
        const items = require('fs').createWriteStream(process.argv[2]);
        let began, ended;
        log.setLevel(log.LEVELS.ERROR);
        new CheerioCrawler({ minConcurrency: 16, maxConcurrency: 16, respectRobotsTxtFile: true, async requestHandler(page) {
            began ??= now();
            const links = page.$('a').toArray().map(a => a.attribs.href);
            items.write(JSON.stringify({ url: page.request.url, title: page.$('title').text(), links }) + '\n');
            await page.enqueueLinks();
            ended = now();
        } }, new Configuration({ persistStorage: false })).run([process.argv[3]])
            .then(() => console.log(`${ended[0] - began[0]} ${ended[1] - began[1]}`));
        """;

    public static Command Command()
    {
        var (pages, hosts) = (new CountOption("--pages", 10_000, "Pages of each host.", 1), new CountOption("--hosts", 1, "Hosts.", 1));
        var (runs, delay) = (new CountOption("--runs", 3, "Crawls.", 1), new CountOption("--delay", 0, "Crawl-delay in milliseconds."));
        var ww = new Option<string>("--ww") { Description = "The program of the node.", DefaultValueFactory = _ => WwProgram.Built };
        var python = new Option<string?>("--scrapy")
        {
            Description = "A Python that has Scrapy. [default: that of the scrapy on the PATH]",
            HelpName = "python",
        };
        var npm = new Option<string?>("--crawlee") { Description = "Where npm has installed @crawlee/cheerio.", HelpName = "folder" };
        var all = new Option<bool>("--all") { Description = "Also archive, follow all kinds of links, normalize, and match patterns." };
        var scan = new Option<bool>("--scan") { Description = "Select no fields, so that no tree is built." };
        var command = new Command(
            "crawl",
            "Pages per second of one node, and of Scrapy and Crawlee unless --hosts, --delay, --all or --scan change the work."
        )
        {
            pages,
            hosts,
            delay,
            runs,
            all,
            scan,
            ww,
            python,
            npm,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var (count, pause) = (parsed.GetValue(pages), TimeSpan.FromMilliseconds(parsed.GetValue(delay)));
                var rounds = new List<Round>();
                for (var run = 0; run < parsed.GetValue(runs); run++)
                {
                    var sites = Sites(parsed.GetValue(hosts), count, pause);
                    rounds.Add(await CrawlAsync(parsed.GetValue(ww)!, [.. sites], parsed.GetValue(all), parsed.GetValue(scan), stop));
                    if (parsed.GetValue(hosts) > 1 || pause > TimeSpan.Zero || parsed.GetValue(all) || parsed.GetValue(scan))
                    {
                        continue;
                    }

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

    /// <summary>
    /// On Linux, all sites use the same port on different loopback addresses, because the kernel's search for a free port takes
    /// milliseconds once thousands are taken.
    /// </summary>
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
        using var folder = new TemporaryFolder();
        var items = folder.Take();
        using var host = new GeneratedHost(pages, TimeSpan.Zero);
        using var rival = new Child(program, [.. arguments, items, host.Root + "0"]);
        var words = (await rival.LineAsync(stop)).Split(' ');
        var times = Array.ConvertAll(words[..2], static text => double.Parse(text, CultureInfo.InvariantCulture));
        await rival.EndedAsync(stop);
        return Report(string.Join(' ', words[2..].Prepend(name)), [host], File.ReadLines(items).Count(), times[0], times[1], 0);
    }

    private static async Task<Round> CrawlAsync(string ww, GeneratedHost[] hosts, bool hasAll, bool isScan, CancellationToken stop)
    {
        using var folder = new TemporaryFolder();
        await using var node = new WwNode(new WwProgram(ww), folder.Take(), join: null, expected: 1);
        await node.ReadyAsync(stop);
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
            Extract = isScan
                ? ExtractSettings.None
                : new() { Fields = [new("heading", "title::text"), new("targets", "a::attr(href)") { IsList = true }] },
            Exclude = hasAll ? ["*.pdf", "re:/print/[0-9]+"] : [],
        };
        var (clock, before, memory) = (Stopwatch.StartNew(), node.Process.Usage.Processor, 0L);
        var id = await client.Session.Crawls.StartAsync(request, stop);
        while ((await client.Session.Crawls.StatusAsync(id, stop)).State == CrawlState.Running)
        {
            await Task.Delay(100, stop);
            memory = Math.Max(memory, node.Process.Usage.ResidentBytes);
        }

        var seconds = clock.Elapsed.TotalSeconds;
        var processor = node.Process.Usage.Processor - before;
        var stored = await client
            .Session.Crawls.ResultsAsync(id, cancellationToken: stop)
            .CountAsync(result => isScan || result.Item.Items.Count > 0, stop);
        Array.ForEach(hosts, static host => host.Dispose());
        return Report("Wetware", hosts, stored, seconds, processor.TotalSeconds, memory);
    }

    private static Round Report(string name, GeneratedHost[] hosts, int stored, double seconds, double processor, long memory)
    {
        if (Array.Find(hosts, static host => host.Requests != host.Pages || host.GapMin < host.Delay) is { } wrong)
        {
            throw new InvalidOperationException($"{name} sent {wrong.Requests} requests for {wrong.Pages} pages, {wrong.GapMin} apart");
        }

        var pages = hosts.Sum(static host => host.Pages);
        return stored == pages
            ? new Round(name, pages / seconds, 1000 * processor / pages, memory)
            : throw new InvalidOperationException($"{name} stored {stored} items of {pages} pages");
    }

    private static void ReportMedians(List<Round> rounds)
    {
        var rates = new Samples("throughput", "/s");
        rounds.ForEach(round => rates.Add("pages", round.Name, round.Rate));
        rates.PrintWithRatios(isMoreBetter: true);
        Table.Print(["crawler", "processor time for a page", "peak memory"], rounds.GroupBy(static round => round.Name).Select(Costs));

        static string[] Costs(IGrouping<string, Round> own) =>
            [
                own.Key,
                Spread.Of(own.Select(static round => (double?)round.Milliseconds))!.Value.Describe(" ms"),
                own.Max(static round => round.ResidentBytes) is > 0 and var bytes ? $"{bytes / 1_000_000} MB" : "-",
            ];
    }

    private sealed record Round(string Name, double Rate, double Milliseconds, long ResidentBytes);
}
