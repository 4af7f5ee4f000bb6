using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>The versions of the pages of an earlier crawl, so that a recrawl that fetches each page in full still says which have changed.</summary>
internal sealed class EarlierPages
{
    private readonly Dictionary<string, (byte[] Hash, string ETag, string LastModified, ulong Since)> _pages =
    [
        with(StringComparer.Ordinal),
    ];

    public void Add(PageItem item)
    {
        if (
            item is { Outcome: PageOutcome.Page or PageOutcome.Unchanged, IsBodyCut: false }
            && (item.ETag, item.LastModified) is not ("", "")
        )
        {
            var since = item.UnchangedSince > 0 ? item.UnchangedSince : item.FetchedAt;
            _pages[item.FinalUrl] = (item.ContentHash.ToArray(), item.ETag, item.LastModified, since);
        }
    }

    /// <summary>
    /// Marks a page as Unchanged if its ETag, Last-Modified and hash equal the earlier ones, as a conditional request would have. An
    /// earlier result without a hash, as from a conditional request, is compared by the two headers alone.
    /// </summary>
    public PageItem Mark(PageItem item) =>
        item.Outcome == PageOutcome.Page
        && _pages.TryGetValue(item.FinalUrl, out var earlier)
        && (item.ETag, item.LastModified) == (earlier.ETag, earlier.LastModified)
        && (earlier.Hash is [] || item.ContentHash.Span.SequenceEqual(earlier.Hash))
            ? item with
            {
                Outcome = PageOutcome.Unchanged,
                UnchangedSince = earlier.Since,
            }
            : item;
}
