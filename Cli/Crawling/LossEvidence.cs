using System.Text.RegularExpressions;
using Wetware.Crawler;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Decides which suspects of a run, the URLs that have failed or look like walls, have cost rows. A suspect is lost if it should have given
/// a row, has led to rows, or resembles URLs that do. So status 403 loses /p/7 and /list/2 of a shop, but not /staff or /wishlist/add/7.
/// </summary>
internal sealed partial class LossEvidence(
    CrawlOutput.Plan plan,
    MissingRows missing,
    RowSources sources,
    EarlierRows? earlier,
    EarlierBodies? bodies
)
{
    /// <summary>The fewest failures with one status in one folder that count as a ban. A site has a few private pages anyway.</summary>
    private const int StreakMin = 5;

    /// <summary>
    /// If its title says nothing, a notice that a product is gone differs from a wall with the site's navigation only by their number. Up
    /// to 5% of the pages can be withdrawn in one run, but at least and at most these many.
    /// </summary>
    private const int WithdrawnMin = 2;
    private const int WithdrawnMax = 20;

    private const RegexOptions Words = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    private readonly bool _hasFields = plan.Request.Extract.Names.Count > 0;
    private readonly bool _hasOneRowEach = plan.Request.Extract.Each.Length == 0;
    private readonly IndexPages? _indexes = earlier?.Indexes;

    [GeneratedRegex(
        @"\b(access denied|blocked|captcha|forbidden|too many requests|rate limit|(just a|one) moment|verify)\b",
        Words,
        Timeout.Infinite
    )]
    private static partial Regex WallTitle { get; }

    [GeneratedRegex(@"\b(no longer (available|sold)|discontinued|sold out|not found)\b", Words, Timeout.Infinite)]
    private static partial Regex NoticeTitle { get; }

    /// <summary>Returns the URLs of the suspects that are lost.</summary>
    /// <param name="suspects">One entry for each suspect.</param>
    /// <param name="lacksField">Whether some field has no value in any row, so that the run may have missed all pages of one kind.</param>
    public HashSet<string> FindLost(IReadOnlyList<MissingUrl> suspects, bool lacksField)
    {
        var byWithdrawal = suspects.ToLookup(LooksWithdrawn);
        var streaks =
            from one in byWithdrawal[false]
            group one by (Folder: UrlShape.Folder(one.Url), one.Status) into same
            where IsStreak(same.Key.Folder, [.. same], lacksField)
            from one in same
            select one;

        var withdrawn = byWithdrawal[true].Where(one => !IsAsBefore(one) && !NoticeTitle.IsMatch(one.Title) && CostsRows(one)).ToList();
        var usual = Math.Clamp((sources.Count + withdrawn.Count) / 20, WithdrawnMin, WithdrawnMax);
        var walls = withdrawn.Count > usual ? withdrawn : withdrawn.FindAll(static one => WallTitle.IsMatch(one.Title));
        return byWithdrawal[false]
            .Where(CostsRows)
            .Concat(streaks)
            .Concat(walls)
            .Select(static one => one.Url)
            .ToHashSet(StringComparer.Ordinal);
    }

    private bool CostsRows(MissingUrl page) =>
        page.Kind is MissingKind.Login or MissingKind.Invalid
        || sources.Count == 0
        || ShouldGiveRow(page)
        || LeadsToRows(page)
        || (Resembles(page) && !(page.Status is 400 or 422 or 500 && UrlShape.IsBeforeFirstPage(page.Url, page.Referrer)));

    private bool ShouldGiveRow(MissingUrl page)
    {
        // --extract-on /p/ also matches what belongs to a product, such as /p/1/review, which may be for members only.
        var isPart =
            _hasFields
            && _hasOneRowEach
            && UrlShape.IsBelow(page.Url, page.Referrer)
            && missing.IsNamed(page.Referrer)
            && sources.GivesRows(page.Referrer);

        // It matches their folder /p/ too, which many servers do not list.
        var isFolder = !UrlShape.IsNumbered(page.Url) && page.Url.EndsWith('/') && sources.HasFolder(UrlShape.Of(page.Url));
        var isUnread =
            page is { Kind: MissingKind.Failed, ContentType: { } type, IsDiverted: false }
            && (plan.NeedsResponses || (missing.Extracts(page.FinalUrl) && (ContentType.IsHtml(type) || ContentType.IsJson(type))));
        return page.IsStart
            || isUnread
            || (!isPart && !isFolder && missing.IsNamed(page.Url))
            || (!_hasFields && page.Kind != MissingKind.Failed)
            || (page.Kind != MissingKind.Wall && (HadRow(page.Url) || HadRow(page.FinalUrl)));
    }

    private bool LeadsToRows(MissingUrl page)
    {
        // Only a complete run shows what is behind a page that is down. Status 500 is a bug of that page, which can stay for years.
        var isUnknown = _indexes is null && page is { Kind: MissingKind.Outage, Status: 0 or 408 or 429 or > 500 };
        var isSitemap =
            MissingRows.IsSitemap(page.Url)
            && (page.Url.Contains("sitemap", StringComparison.OrdinalIgnoreCase) || MissingRows.IsSitemap(page.Referrer));
        return isUnknown || isSitemap || _indexes?.Contains(page.Url) == true || sources.Indexes.Contains(page.Url);
    }

    /// <summary>Without fields, every page gives a row. Then /shop/about says nothing about /shop/staff.</summary>
    private bool Resembles(MissingUrl page) =>
        (sources.Resembles(page.Url) && (_hasFields || UrlShape.IsNumbered(page.Url)))
        || (
            (sources.Indexes.Contains(page.Referrer) || (!_hasOneRowEach && sources.GivesRows(page.Referrer)))
            && UrlShape.IsPageOf(page.Url, page.Referrer)
        );

    private bool IsStreak(string folder, List<MissingUrl> same, bool lacksField)
    {
        // After a complete run, it is known which pages give rows or lead to them.
        if (_hasFields && _indexes is not null)
        {
            return false;
        }

        // The start page links to /admin, /orders and the like. A ban at that point would also have hit the deeper pages.
        if (
            _hasFields
            && !lacksField
            && sources.DepthMax > 1
            && !folder.Contains('/', StringComparison.Ordinal)
            && same.TrueForAll(static one => one is { Depth: 1, Status: 401 or 403 })
        )
        {
            return false;
        }

        // Links such as /cart?add=1 and /cart?add=2 are one page.
        var paths = same.Where(one => !sources.GivesRows(one.Url.Split('?')[0])).DistinctBy(static one => one.Url.Split('?')[0]).Count();

        // A ban can begin between the lists and the first product.
        var mayBeAll =
            _indexes is null && _hasOneRowEach && plan.Request.Extract.Pages.Count == 0 && (lacksField || same.Count > sources.Count);
        return (paths >= StreakMin && sources.HasFolder(folder)) || (same.Count >= StreakMin && mayBeAll);
    }

    /// <summary>Whether the site seems to say that a page's content is gone: on a page with its navigation, or by a redirect to one.</summary>
    private bool LooksWithdrawn(MissingUrl page)
    {
        if (!_hasFields || sources.Count == 0 || page.Kind is MissingKind.Login or MissingKind.Invalid or MissingKind.Outage)
        {
            return false;
        }

        // A wall in place of an index hides more than its own rows.
        var isDetail =
            (_hasOneRowEach && missing.IsNamed(page.Url))
            || (missing.Extracts(page.Url) && !(_indexes?.Contains(page.Url) ?? !_hasOneRowEach));
        if (page.IsDiverted)
        {
            return isDetail
                && !MissingRows.IsSitemap(page.Url)
                && (sources.Indexes.Contains(page.FinalUrl) || sources.GivesRows(page.FinalUrl));
        }

        if (page is not { Kind: MissingKind.Changed or MissingKind.Wall, ContentType: { } type })
        {
            return false;
        }

        var isEmptyList = ContentType.IsJson(type)
            ? plan.Request.Extract.Each.StartsWith('$')
            : (page.Links > 0 || page.Title.Length > 0)
                && (_indexes?.Contains(page.Url) == true ? _indexes.KeepsTitle(page) : page.Links > 0);
        return (isDetail && page.Links > 0 && 2 * page.Links >= sources.LinksMin) || (!_hasOneRowEach && isEmptyList);
    }

    /// <summary>Whether a page gives what it gave in the last complete run.</summary>
    private bool IsAsBefore(MissingUrl page) =>
        _indexes is not null && (earlier!.Of(page.Url)?.Digest ?? 0) == (page.IsDiverted ? 0 : sources.RowsOf(page.Url));

    private bool HadRow(string url) =>
        (earlier?.Of(url) is { } rows && (rows.Values > 0 || !_hasFields)) || bodies?.At(bodies.PlaceOf(url)) is not null;
}
