using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Finds walls (block, login or waiting pages served in place of the content) that no status or header declares. It needs no output of an
/// earlier run: it compares each page with its siblings, the pages of the same kind on the same host. A real page can lack extracted
/// values, such as a sold-out product or an empty category. But it still has the site's navigation links and a unique body. A wall is
/// missing one of the two.
/// </summary>
internal sealed class Walls(CrawlRequest request, MissingRows missing)
{
    /// <summary>The fewest URLs with the same response for that to count as a sign of a wall.</summary>
    private const int AlikeMin = 3;

    /// <summary>The minimum number of pages with links that is needed to conclude that similar pages normally have links.</summary>
    private const int LinkedMin = 2;

    /// <summary>The smallest size, in bytes, of a page that is assumed to be made from the site's template.</summary>
    private const ulong TemplateBytesMin = 2048;

    /// <summary>
    /// The most scripts and style sheets that a wall is expected to load. They count as links if the crawl follows assets.
    /// </summary>
    private const uint AssetsMax = 2;

    private readonly int _fields = request.Extract.Names.Count;
    private readonly bool _hasOneRowEach = request.Extract.Each.Length == 0;
    private readonly Dictionary<string, Site> _sites = [with(StringComparer.Ordinal)];
    private readonly Dictionary<string, Family> _families = [with(StringComparer.Ordinal)];
    private readonly List<Suspect> _suspects = [];

    // A series is the URLs that differ only in their digits, such as the pages of a list. These are the series that have a page with links,
    // and the URLs that are temporarily redirected out of the crawl's scope, each with its series.
    private readonly HashSet<long> _linkedSeries = [];
    private readonly List<(long Series, MissingUrl Lost, MissingUrl Otherwise)> _diverted = [];
    private bool _hasValues;

    /// <summary>
    /// The URLs that a retry should fetch again. Their pages lack links and values, which is suspicious but does not prove a wall.
    /// </summary>
    public IEnumerable<string> Doubted =>
        _suspects
            .Where(one => _fields > 0 && one.IsBare && one.Values < Math.Max(1, one.Family.ValuesMax))
            .Select(static one => one.Page.Url);

    /// <summary>
    /// Takes a result with its entry for the list of missing URLs. Returns whether the entry is held back until <see cref="Finish"/>.
    /// </summary>
    public bool Holds(PageItem item, PageRows rows, MissingUrl? entry)
    {
        _hasValues |= rows.Values > 0;
        if (_fields > 0 && HoldsDiverted(item, entry))
        {
            return true;
        }

        if (entry is { IsLost: true } || item.Outcome != PageOutcome.Page || !CanonicalUrl.TryParse(item.FinalUrl, out var url))
        {
            return false;
        }

        var (isBare, isNamed) = (IsBare(item), missing.IsNamed(item.FinalUrl));
        if (!isBare && !ContentType.IsHtml(item.ContentType) && item.Items.Count == 0)
        {
            return false;
        }

        var site = Get(_sites, url.Authority);
        var family = Get(_families, isNamed ? url.Authority : UrlShape.Of(url));
        var isFull = _hasOneRowEach ? rows.Values >= _fields : rows.Values > 0;
        var isLinked = !isBare && ContentType.IsHtml(item.ContentType);
        site.Take(isLinked && rows.Values > 0, isBare && isFull);
        family.Take(isLinked, rows.Values, item.Length);

        // A page with links is suspect only if it should give one row and lacks values. With --each, a page with links and without items is
        // just an empty list.
        if (!isBare && (isFull || !_hasOneRowEach || !missing.Extracts(item.FinalUrl)))
        {
            return false;
        }

        _suspects.Add(
            new(new(item, MissingKind.Wall, ""), entry, site, family, rows.Values)
            {
                IsBare = isBare,
                IsFile = item.LastModified.Length > 0,
                IsAsked = isNamed || item.Depth == 0,
                IsExtracted = _fields > 0 && missing.Extracts(item.FinalUrl),
                Name = Row.DigestOf(NameOf(url)),
                Body = item.ContentHash.Length >= sizeof(long) ? BitConverter.ToInt64(item.ContentHash.Span) : 0,
                Look = Row.DigestOf($"{item.Title}\0{rows.Digest}\0{(isBare ? 0 : item.Length)}"),
            }
        );
        return true;
    }

    /// <summary>Returns the deferred entries for the list of missing URLs, including one for each wall.</summary>
    public IEnumerable<MissingUrl> Finish()
    {
        var (bodies, looks) = (Repeated(static one => one.Body), Repeated(static one => one.Look));
        return _suspects
            .Select(one =>
                Judge(one, bodies.Contains((one.Family, one.Body)), looks.Contains((one.Family, one.Look))) is { } reason
                    ? one.Page with
                    {
                        Reason = reason,
                    }
                    : one.Otherwise
            )
            .OfType<MissingUrl>()
            .Concat(_diverted.Select(one => _linkedSeries.Contains(one.Series) ? one.Lost : one.Otherwise));
    }

    private static T Get<T>(Dictionary<string, T> all, string key)
        where T : new() => all.TryGetValue(key, out var one) ? one : all[key] = new();

    /// <summary>
    /// A key that is equal for URLs that are probably aliases of one page: "/p/mug", "/sale/mug" and "/p/mug?colour=red", but not "/p?id=1"
    /// and "/p?id=2".
    /// </summary>
    private static string NameOf(CanonicalUrl url)
    {
        var path = url.Path.TrimEnd('/');
        var query = url.PathAndQuery[url.Path.Length..].ToString();
        return $"{path[(path.LastIndexOf('/') + 1)..]}?{string.Concat(query.Where(char.IsAsciiDigit))}";
    }

    /// <summary>
    /// Looks for a waiting room on another site. If "/list/6" is a page with links and "/list/7" is temporarily redirected out of scope,
    /// the rest of the list is missing. If "/out/6" and "/out/7" are both redirected, they are just links to other sites.
    /// </summary>
    private bool HoldsDiverted(PageItem item, MissingUrl? entry)
    {
        if (!CanonicalUrl.TryParse(item.Url, out var url) || !url.PathAndQuery.ContainsAnyInRange('0', '9'))
        {
            return false;
        }

        var series = Row.DigestOf(url.Authority + string.Concat(url.PathAndQuery.ToString().Where(static one => !char.IsAsciiDigit(one))));
        if (item is { Outcome: PageOutcome.Page, Links: > 0 } && !item.IsRedirectTemporary)
        {
            _linkedSeries.Add(series);
        }

        if (entry is not { IsLost: false } || !item.IsRedirectTemporary || PageReport.ProblemOf(item) != FetchProblem.OutOfScope)
        {
            return false;
        }

        _diverted.Add((series, new(item, MissingKind.Wall, $"it is redirected for now to {item.FinalUrl}, unlike similar URLs"), entry));
        return true;
    }

    private bool IsBare(PageItem item)
    {
        // A short JSON response without items is not judged here, because the scraper already distinguishes an empty list from an error
        // message.
        var isList = request.Extract.Each.StartsWith('$') && item.Title.Length == 0 && item.Length <= WaitingRooms.MessageBytesMax;
        var isText = ContentType.IsHtml(item.ContentType) || ContentType.IsJson(item.ContentType) || item.ContentType == "text/plain";
        var hasOnlyAssets = _fields == 0 && item.Links <= AssetsMax && (request.Fetch.Follow & LinkKinds.Assets) != 0;
        return isText
            && !(isList && item.Items.Count == 0)
            && item.ExtractError.Length == 0
            && WaitingRooms.HasNoLinks(hasOnlyAssets ? item with { Links = 0 } : item);
    }

    private HashSet<(Family, long)> Repeated(Func<Suspect, long> mark) =>
        [
            .. from one in _suspects
            group one.Name by (one.Family, mark(one)) into names
            where names.Distinct().Skip(AlikeMin - 1).Any()
            select names.Key,
        ];

    /// <summary>Says why a page is a wall; null if it is not a wall.</summary>
    /// <param name="page">The page.</param>
    /// <param name="sharesBody">Whether other URLs have the same bytes.</param>
    /// <param name="sharesLook">
    /// Whether other URLs have the same title and values. Walls whose bytes differ only by a reference number do.
    /// </param>
    private string? Judge(Suspect page, bool sharesBody, bool sharesLook)
    {
        var (family, isEmpty) = (page.Family, _fields > 0 && page.Values == 0);
        var hasLess = _fields > 0 && page.Values < family.ValuesMax && (_hasOneRowEach || isEmpty);
        if (hasLess && (sharesBody || (sharesLook && isEmpty)))
        {
            return "other URLs have the same answer, with fewer values than their siblings";
        }

        // A response with Last-Modified is taken for a static file of the site, and not for a wall.
        if (!page.IsBare || page.IsFile)
        {
            return null;
        }

        if (isEmpty && ((page.IsAsked && !_hasValues) || (page.IsExtracted && sharesBody)))
        {
            return "it has neither values nor links";
        }

        var fallsShort = isEmpty ? page.IsAsked || family.Linked > 0 : hasLess && page.Values < family.LinkedValuesMin;

        // A ban can begin after the first product. That one page with links is enough if the bare ones all look alike.
        if (fallsShort && page.Site.HasNavigation(linkedMin: hasLess && sharesLook ? 1 : LinkedMin))
        {
            return "it lacks the links and the values that the other pages have";
        }

        return sharesLook && family is { Linked: >= LinkedMin, LinkedBytesMin: >= TemplateBytesMin }
            ? "other URLs have the same answer, without the links that their siblings have"
            : null;
    }

    /// <summary>The pages of a host.</summary>
    private sealed class Site
    {
        private long _linked;
        private long _bare;

        /// <summary>
        /// Whether the site's pages normally have navigation links: at least nine in ten of the pages with extracted values have links.
        /// </summary>
        public bool HasNavigation(int linkedMin) => _linked >= linkedMin && 9 * _bare <= _linked;

        public void Take(bool isLinked, bool isBare)
        {
            _linked += isLinked ? 1 : 0;
            _bare += isBare ? 1 : 0;
        }
    }

    /// <summary>Siblings: the pages of a host that match <c>--extract-on</c>, or else those whose URLs have one shape.</summary>
    private sealed class Family
    {
        public int ValuesMax { get; private set; }

        /// <summary>The number of pages that have links.</summary>
        public long Linked { get; private set; }

        /// <summary>The fewest extracted values on a page that has both links and values; 0 if there is no such page.</summary>
        public int LinkedValuesMin { get; private set; }

        public ulong LinkedBytesMin { get; private set; } = ulong.MaxValue;

        public void Take(bool isLinked, int values, ulong bytes)
        {
            ValuesMax = Math.Max(ValuesMax, values);
            if (isLinked)
            {
                Linked++;
                LinkedBytesMin = Math.Min(LinkedBytesMin, bytes);
                LinkedValuesMin = values > 0 && (LinkedValuesMin == 0 || values < LinkedValuesMin) ? values : LinkedValuesMin;
            }
        }
    }

    /// <summary>
    /// A page without links or with too few values. <c>Page</c> is its entry in the list of missing URLs if it is a wall, and
    /// <c>Otherwise</c> its entry if it is not.
    /// </summary>
    private sealed record Suspect(MissingUrl Page, MissingUrl? Otherwise, Site Site, Family Family, int Values)
    {
        /// <summary>Whether it has no links.</summary>
        public bool IsBare { get; init; }

        public bool IsFile { get; init; }

        /// <summary>Whether it is a start URL, or matches <c>--extract-on</c>.</summary>
        public bool IsAsked { get; init; }

        public bool IsExtracted { get; init; }

        public long Name { get; init; }

        public long Body { get; init; }

        public long Look { get; init; }
    }
}
