using System.CommandLine;
using System.Diagnostics;
using System.Text;
using AngleSharp.Html.Parser;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Bench.Pages;

/// <summary>Compares the crawler's scanner with AngleSharp's parser, from bytes to resolved links. Fails if their links differ.</summary>
internal static class LinkBench
{
    private const int Rounds = 5;

    private static readonly FetchSettings s_settings = new() { Follow = LinkKinds.Pages };

    public static Command Command()
    {
        var folder = new Option<DirectoryInfo>("--folder")
        {
            Description = "Read the .html files below this folder. [default: a generated page]",
        }.AcceptExistingOnly();
        var smoke = new Option<bool>("--smoke") { Description = "Read each page only a few times." };
        var command = new Command("links", "Link extraction from HTML, compared with AngleSharp.") { folder, smoke };
        command.SetAction(parsed => Run(parsed.GetValue(folder), TimeSpan.FromSeconds(parsed.GetValue(smoke) ? 0 : 1)));
        return command;
    }

    private static int Run(DirectoryInfo? folder, TimeSpan round)
    {
        var url = CanonicalUrl.TryParse("http://site.example/a/b/page", out var parsed) ? parsed : throw new UnreachableException();
        var generated = string.Concat(
            Enumerable
                .Range(0, 100)
                .Select(n => $"<div class=row><p>Some <b>text</b> &amp; a <a href=\"../{n}.html\">link</a>.</p></div>\n")
        );
        var bodies = folder?.EnumerateFiles("*.html", SearchOption.AllDirectories).Select(file => File.ReadAllBytes(file.FullName))
            ?? [Encoding.UTF8.GetBytes(generated)];
        var pages = bodies
            .Select(body => new Visit
            {
                FinalUrl = url,
                Status = 200,
                ContentType = "text/html; charset=utf-8",
                Body = body,
            })
            .ToArray();
        var different = pages.Count(page => !Rival(page).SetEquals(Own(page)));
        var rates = Enumerable.Range(0, Rounds).Select(_ => (Own: Rate(pages, Own, round), Rival: Rate(pages, Rival, round))).ToArray();
        var (own, rival) = (
            rates.Select(one => one.Own).Order().ElementAt(Rounds / 2),
            rates.Select(one => one.Rival).Order().ElementAt(Rounds / 2)
        );
        Console.WriteLine($"{pages.Length} pages, {pages.Sum(page => Own(page).Count)} links, {different} pages with different links");
        Console.WriteLine($"scanner {own:0} MB/s, AngleSharp {rival:0} MB/s: {own / rival:0.0} times (medians of {Rounds})");
        return different == 0 && pages.Length > 0 ? 0 : 1;
    }

    private static double Rate(Visit[] pages, Func<Visit, IEnumerable<CanonicalUrl>> read, TimeSpan round)
    {
        var (clock, bytes) = (Stopwatch.StartNew(), 0L);
        do
        {
            Array.ForEach(pages, page => read(page));
            bytes += pages.Sum(page => (long)page.Body.Length);
        } while (clock.Elapsed < round);
        return bytes / clock.Elapsed.TotalMicroseconds;
    }

    private static IReadOnlyList<CanonicalUrl> Own(Visit page) => PageReader.Read(page, s_settings).Links;

    /// <summary>
    /// Finds the links with AngleSharp. It resolves them with the crawler's URL parser, and ignores <c>base</c> and <c>meta</c> elements.
    /// </summary>
    private static HashSet<CanonicalUrl> Rival(Visit page)
    {
        using var document = new HtmlParser().ParseDocument(Encoding.UTF8.GetString(page.Body.Span));
        var references = document
            .All.Where(element => element.LocalName is "a" or "area" or "link" or "frame" or "iframe")
            .Select(ReferenceOf);
        return
        [
            .. references
                .Select(reference => CanonicalUrl.TryResolve(page.FinalUrl, reference, out var link) ? link : null)
                .OfType<CanonicalUrl>(),
        ];
    }

    private static string? ReferenceOf(AngleSharp.Dom.IElement element)
    {
        var relations = element.GetAttribute("rel")?.ToLowerInvariant().Split(' ') ?? [];
        return
            relations.Contains("nofollow")
            || (element.LocalName == "link" && !relations.Any(one => one is "canonical" or "next" or "prev" or "previous"))
            ? null
            : element.GetAttribute(element.LocalName is "frame" or "iframe" ? "src" : "href");
    }
}
