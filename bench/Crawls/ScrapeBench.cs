using System.CommandLine;
using System.Diagnostics;
using Wetware.Bench.Start;
using Wetware.Tooling;

namespace Wetware.Bench.Crawls;

/// <summary>
/// One command crawls a real site on loopback, and writes three fields of each page into a CSV file. So does a Scrapy spider, and their
/// rows must be equal. Neither follows a link to another host.
/// </summary>
internal static class ScrapeBench
{
    public const string Manual = "/usr/share/doc/python3-doc/html";

    private const string Spider = """
        import sys, scrapy
        from scrapy.crawler import CrawlerProcess
        from scrapy.linkextractors import LinkExtractor
        root, starts, follows, output, *fields = sys.argv[1:]
        links = LinkExtractor(allow='^' + root + r'[^?#]*\.html(#|$)')
        class Site(scrapy.Spider):
            name = 'site'
            async def start(self):
                for url in open(starts).read().split():
                    yield scrapy.Request(url)
            def parse(self, page):
                yield {'url': page.url} | {name: page.css(css).get() for name, css in (field.split('=') for field in fields)}
                if follows == 'True':
                    yield from page.follow_all({link.url.partition('#')[0] for link in links.extract_links(page)})
        process = CrawlerProcess({'LOG_LEVEL': 'ERROR', 'ROBOTSTXT_OBEY': True, 'CONCURRENT_REQUESTS_PER_DOMAIN': 16,
            'TELNETCONSOLE_ENABLED': False, 'HTTPPROXY_ENABLED': False, 'METAREFRESH_ENABLED': False, 'FEEDS': {output: {'format': 'csv'}}})
        process.crawl(Site)
        process.start()
        """;

    private static readonly string[] s_fields = ["title=title::text", "heading=h1 ::text, h2 ::text", "link=li > a::attr(href)"];

    public static Command Command()
    {
        var source = new Option<string>("--site")
        {
            Description = "A folder of pages with an index.html. The default is in Debian's python3-doc.",
            DefaultValueFactory = _ => Manual,
        };
        var pages = new CountOption("--pages", 100_000, "The most pages of the folder to serve.", 1);
        var list = new Option<bool>("--list") { Description = "Fetch a list of all pages, and follow no link." };
        var whole = new Option<bool>("--whole") { Description = "Add a field for which Wetware must parse all of each page." };
        var absent = new Option<bool>("--absent") { Description = "Add a field whose class no page has." };
        var ww = new Option<string>("--ww") { Description = "The program.", DefaultValueFactory = _ => WwProgram.Built };
        var command = new Command("scrape", "Pages per second with three selectors, beside the Scrapy on the PATH.")
        {
            source,
            pages,
            list,
            whole,
            absent,
            ww,
        };
        command.SetAction(
            (parsed, stop) =>
                CompareAsync(
                    parsed.GetValue(ww)!,
                    Load(parsed.GetValue(source)!, parsed.GetValue(pages)),
                    parsed.GetValue(whole) ? [.. s_fields, "price=p > data::text"]
                        : parsed.GetValue(absent) ? [.. s_fields, "price=p.price::text"]
                        : s_fields,
                    follows: !parsed.GetValue(list),
                    stop
                )
        );
        return command;
    }

    private static Dictionary<string, byte[]> Load(string folder, int count) =>
        Directory
            .GetFiles(folder, "*.html", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal)
            .Take(count)
            .ToDictionary(file => Path.GetRelativePath(folder, file).Replace('\\', '/'), File.ReadAllBytes, StringComparer.Ordinal);

    private static async Task CompareAsync(
        string ww,
        Dictionary<string, byte[]> files,
        string[] selectors,
        bool follows,
        CancellationToken stop
    )
    {
        using var folder = new TemporaryFolder();
        using var site = new GeneratedHost(files.Count, TimeSpan.Zero) { Files = files };
        var (starts, own, rival) = (folder.Take() + ".txt", folder.Take() + ".csv", folder.Take() + ".csv");
        await File.WriteAllLinesAsync(starts, follows ? [site.Root + "index.html"] : files.Keys.Select(path => site.Root + path), stop);
        Console.WriteLine("| scraper | rows | whole command | pages/s from the first request to the exit |\n| --- | --- | --- | --- |");
        string[] scope = ["--urls", starts, "--allow-network", new Uri(site.Root).Authority, follows ? "--include=*.html" : "--depth=0"];
        var fields = selectors.Select(static field => "--extract=" + field);
        var rows = await RunAsync(
            "Wetware",
            [ww, "crawl", .. scope, "--data", folder.Take(), "--out", own, "--csv=raw", .. fields],
            own,
            site,
            stop
        );
        if (CrawlBench.ScrapyPython() is { } python)
        {
            rows.SymmetricExceptWith(
                await RunAsync("Scrapy", [python, "-c", Spider, site.Root, starts, $"{follows}", rival, .. selectors], rival, site, stop)
            );
            if (rows.Count > 0)
            {
                throw new InvalidOperationException($"Wetware and Scrapy differ in {rows.Count} rows, such as {rows.First()}");
            }
        }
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
        var crawling = Stopwatch.GetElapsedTime(site.RobotsAt).TotalSeconds;
        using var csv = new Microsoft.VisualBasic.FileIO.TextFieldParser(
            code == 0 ? file : throw new InvalidOperationException(child.ExitReport)
        )
        {
            Delimiters = [","],
            TrimWhiteSpace = false,
        };
        var rows = new HashSet<string>(StringComparer.Ordinal);
        while (csv.ReadFields() is { } cells)
        {
            rows.Add(string.Join('\t', cells));
        }

        Console.WriteLine(
            FormattableString.Invariant($"| {name} | {rows.Count - 1:N0} | {seconds:0.0} s | {(rows.Count - 1) / crawling:N0} |")
        );
        return rows;
    }
}
