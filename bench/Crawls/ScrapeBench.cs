using System.CommandLine;
using System.Diagnostics;
using Wetware.Bench.Start;
using Wetware.Tooling;

namespace Wetware.Bench.Crawls;

/// <summary>One command writes three fields of each page into a CSV file, and so does a Scrapy spider. Their rows must be equal.</summary>
internal static class ScrapeBench
{
    private const string Spider = """
        import sys, scrapy
        from scrapy.crawler import CrawlerProcess
        class Shop(scrapy.Spider):
            name, start_urls = 'shop', sys.argv[1:2]
            def parse(self, page):
                yield {'url': page.url} | {name: page.css(css).get() for name, css in (field.split('=') for field in sys.argv[3:])}
                yield from page.follow_all(link for link in page.css('a::attr(href)').getall() if link != '/0')
        process = CrawlerProcess({'LOG_LEVEL': 'ERROR', 'ROBOTSTXT_OBEY': True, 'CONCURRENT_REQUESTS_PER_DOMAIN': 16,
            'TELNETCONSOLE_ENABLED': False, 'HTTPPROXY_ENABLED': False, 'FEEDS': {sys.argv[2]: {'format': 'csv'}}})
        process.crawl(Shop)
        process.start()
        """;

    private static readonly string[] s_fields = ["title=h1::text", "price=.product .price::text", "author=span.author::text"];

    public static Command Command()
    {
        var pages = new CountOption("--pages", 5000, "Pages of the site.", 1);
        var ww = new Option<string>("--ww") { Description = "The program.", DefaultValueFactory = _ => WwProgram.Built };
        var command = new Command("scrape", "Pages per second with three selectors, beside the Scrapy on the PATH.") { pages, ww };
        command.SetAction(
            async (parsed, stop) =>
            {
                using var folder = new TemporaryFolder();
                using var site = new GeneratedHost(parsed.GetValue(pages), TimeSpan.Zero) { HasProducts = true };
                var (start, own, rival) = (site.Root + "0", folder.Take() + ".csv", folder.Take() + ".csv");
                Console.WriteLine("| scraper | whole command | pages/s from the first request to the exit |\n| --- | --- | --- |");
                var fields = s_fields.Select(static field => "--extract=" + field);
                var rows = await RunAsync(
                    "Wetware",
                    [parsed.GetValue(ww)!, "crawl", start, "--data", folder.Take(), "--out", own, .. fields],
                    own,
                    site,
                    stop
                );
                if (
                    CrawlBench.ScrapyPython() is { } python
                    && !rows.SetEquals(await RunAsync("Scrapy", [python, "-c", Spider, start, rival, .. s_fields], rival, site, stop))
                )
                {
                    throw new InvalidOperationException("Wetware and Scrapy have written different rows");
                }
            }
        );
        return command;
    }

    private static async Task<HashSet<string>> RunAsync(
        string name,
        string[] command,
        string file,
        GeneratedHost site,
        CancellationToken stop
    )
    {
        var clock = Stopwatch.StartNew();
        using var child = new Child(command[0], command[1..]);
        var (code, seconds) = (await child.EndedAsync(stop), clock.Elapsed.TotalSeconds);
        var rate = site.Pages / Stopwatch.GetElapsedTime(site.RobotsAt).TotalSeconds;
        var rows = code == 0 ? await File.ReadAllLinesAsync(file, stop) : [];
        if (rows.Length != site.Pages + 1)
        {
            throw new InvalidOperationException($"{name} ended with {code}, and wrote {rows.Length} lines for {site.Pages} pages");
        }

        Console.WriteLine(FormattableString.Invariant($"| {name} | {seconds:0.0} s | {rate:N0} |"));
        return [.. rows];
    }
}
