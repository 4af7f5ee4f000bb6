using System.Globalization;
using System.Text;
using Wetware.Testing;

namespace Wetware.Crawler.Tests.Programs;

/// <summary>A small web site: the links of each page, and how often it fails before it is served.</summary>
internal sealed record Site(int[][] Links, int[] Failures)
{
    public static CanonicalUrl Url(int page)
    {
        Assert.True(CanonicalUrl.TryParse($"http://site.example/{page}", out var url));
        return url;
    }

    public static int Page(string url) => int.Parse(url.AsSpan(url.LastIndexOf('/') + 1), CultureInfo.InvariantCulture);

    /// <summary>Fewer pages, fewer links, fewer failures.</summary>
    public IEnumerable<Site> Simpler()
    {
        for (var page = 0; page < Links.Length; page++)
        {
            foreach (var links in Shrinking.List(Links[page]))
            {
                yield return this with
                {
                    Links = [.. Links[..page], links, .. Links[(page + 1)..]],
                };
            }

            foreach (var failures in Shrinking.Number(Failures[page]))
            {
                yield return this with
                {
                    Failures = [.. Failures[..page], failures, .. Failures[(page + 1)..]],
                };
            }
        }
    }

    /// <summary>The result of a visit to a page that was visited <c>earlier</c> times before.</summary>
    public Visit Visit(int page, int earlier) =>
        new()
        {
            FinalUrl = Url(page),
            Status = earlier < Failures[page] ? 503 : 200,
            ContentType = "text/html",
            Body = Encoding.ASCII.GetBytes(string.Concat(Links[page].Select(link => $"<a href={link}>"))),
        };

    public override string ToString() =>
        "a site: "
        + string.Join(
            "; ",
            Links.Select(
                (links, page) =>
                    $"{page} links to [{string.Join(' ', links)}]" + (Failures[page] == 0 ? "" : $" and fails {Failures[page]} times")
            )
        );
}
