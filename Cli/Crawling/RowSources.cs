using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>Finds the pages of a run that give rows, and those through which the crawl has found them. It holds digests, and no URL.</summary>
internal sealed class RowSources(CrawlRequest request)
{
    private readonly bool _hasFields = request.Extract.Names.Count > 0;
    private readonly bool _hasOneRowEach = request.Extract.Each.Length == 0;
    private readonly Dictionary<long, Page> _pages = [];
    private readonly Dictionary<long, long> _indexes = [];

    /// <summary>Each page with the shapes of the URLs that the crawl has found on it, except further pages of a list.</summary>
    private readonly HashSet<(long Page, long Shape)> _links = [];

    /// <summary>The pages that link to a URL with the shape of one that gives rows, whatever that URL has answered.</summary>
    private readonly HashSet<long> _lists = [];
    private int _valuesMax;

    /// <summary>The fewest links on a page that gives rows: an estimate of the site's navigation.</summary>
    public long LinksMin { get; private set; } = long.MaxValue;

    public IndexPages Indexes => new(_indexes);

    public void Take(PageItem item, PageRows rows)
    {
        if (!(UrlShape.IsPageOf(item.Url, item.Referrer) && UrlShape.IsSameList(item.Url, item.Referrer)))
        {
            _links.Add((Row.DigestOf(item.Referrer), Row.DigestOf(UrlShape.Narrow(item.Url))));
        }

        if (item.Outcome is not (PageOutcome.Page or PageOutcome.Unchanged))
        {
            return;
        }

        var page = new Page(
            Row.DigestOf(item.Url),
            Row.DigestOf(item.FinalUrl),
            Row.DigestOf(item.Referrer),
            IndexPages.DigestOfTitle(item.Title)
        )
        {
            Shape = Row.DigestOf(UrlShape.Narrow(item.FinalUrl)),
            Values = rows.Values,
            Links = MissingUrl.LinksOf(item),
        };
        _pages[page.Url] = page;
        _pages[page.FinalUrl] = page;
        _valuesMax = Math.Max(_valuesMax, rows.Values);
    }

    /// <summary>Follows the referrers from each page with rows to a start URL. Call it after the last result, and before any question.</summary>
    public void Finish()
    {
        var rowShapes = _pages.Values.Where(GivesRows).Select(static page => page.Shape).ToHashSet();
        _lists.UnionWith(_links.Where(link => rowShapes.Contains(link.Shape)).Select(static link => link.Page));
        foreach (var (_, page) in _pages.Where(one => one.Key == one.Value.Url && GivesRows(one.Value)))
        {
            LinksMin = Math.Min(LinksMin, page.Links);

            // A page with several rows is a list itself.
            var index = _hasOneRowEach || page.Values <= request.Extract.Names.Count ? _pages.GetValueOrDefault(page.Referrer) : page;
            while (index is not null && _indexes.TryAdd(index.Url, index.Title))
            {
                _indexes[index.FinalUrl] = index.Title;
                index = _pages.GetValueOrDefault(index.Referrer);
            }
        }
    }

    public bool GivesRows(string url) => _pages.TryGetValue(Row.DigestOf(url), out var page) && GivesRows(page);

    /// <summary>
    /// Whether a page gives no rows, has led to none, and has hardly more links than the site's navigation. A list whose only product is
    /// sold out is no dead end, because a wall does not link to products.
    /// </summary>
    public bool IsDeadEnd(MissingUrl page) =>
        !GivesRows(page.Url)
        && !Indexes.Contains(page.Url)
        && !_lists.Contains(Row.DigestOf(page.Url))
        && page.Links - PageChanges.WallLinksMax <= LinksMin;

    /// <summary>Whether each of these pages has answered in this run.</summary>
    public bool HasAll(IndexPages pages) => pages.Urls.All(_pages.ContainsKey);

    /// <summary>
    /// A row counts if it has over half as many values as the fullest one. With the fields name=h1 and price, the contact page has a name
    /// too, but is not what the user is after.
    /// </summary>
    private bool GivesRows(Page page) => !_hasFields || 2 * page.Values > (_hasOneRowEach ? _valuesMax : 0);

    private sealed record Page(long Url, long FinalUrl, long Referrer, long Title)
    {
        public long Shape { get; init; }

        public long Links { get; init; }

        public int Values { get; init; }
    }
}
