using System.Text;
using Wetware.Crawler.Pages;
using Wetware.Crawler.Urls;

namespace Wetware.Crawler;

/// <summary>
/// Finds the ids and anchor names of a page that a URL fragment can refer to, and the page's links that have a fragment (WHATWG HTML,
/// "scrolling to a fragment").
/// </summary>
internal static class PageFragments
{
    public static PageLinks AddTo(PageLinks page, Visit visit)
    {
        if (!visit.IsPage || !ContentType.IsHtml(visit.MediaType))
        {
            return page;
        }

        var (html, markup) = (visit.ReadText(), visit.MediaType == "text/html" ? Markup.Html : Markup.Xml);
        var (anchors, targets) = (new BoundedSet(), new BoundedSet());
        var home = HtmlLinks.BaseOf(html, markup, visit.FinalUrl);
        for (var scanner = new HtmlScanner(html, markup); scanner.MoveNext(); )
        {
            var tag = scanner.Tag;
            anchors.Add(tag["id"]);
            anchors.Add(tag.Is("a") ? tag["name"] : null);
            if (
                (tag.Is("a") || tag.Is("area"))
                && tag["href"] is { Length: <= Limits.ReferenceCharactersMax } reference
                && reference.Contains('#', StringComparison.Ordinal)
                && UrlParser.Parse(reference, home) is { Fragment: { Length: > 0 } fragment } parsed
                && CanonicalUrl.Of(parsed) is { } url
            )
            {
                targets.Add($"{url.Text}#{fragment}");
            }
        }

        return page with
        {
            Anchors = anchors.Cut > 0 || visit.IsCut ? null : [.. anchors.Texts],
            FragmentTargets = [.. targets.Texts],
            LinksCut = page.LinksCut + targets.Cut,
        };
    }

    private sealed class BoundedSet
    {
        private long _room = CrawlLimits.FragmentBytesMax;

        public HashSet<string> Texts { get; } = [with(StringComparer.Ordinal)];

        public int Cut { get; private set; }

        public void Add(string? text)
        {
            if (string.IsNullOrEmpty(text) || Texts.Contains(text))
            {
                return;
            }

            _room -= Encoding.UTF8.GetByteCount(text) + 1;
            if (_room < 0)
            {
                Cut++;
            }
            else
            {
                Texts.Add(text);
            }
        }
    }
}
