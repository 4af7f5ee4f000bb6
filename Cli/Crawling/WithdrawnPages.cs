using System.Text.RegularExpressions;
using Wetware.Crawler;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Finds the pages by which a site says that their content is gone, without status 404: a notice within its navigation, or a redirect to a
/// list. They are the only suspects of a run that are not lost.
/// </summary>
internal sealed partial class WithdrawnPages(CrawlOutput.Plan plan, MissingRows missing, RowSources sources, EarlierRows? earlier)
{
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

    /// <summary>Returns the URLs of the withdrawn ones among the suspects of a run.</summary>
    public HashSet<string> Among(IEnumerable<MissingUrl> suspects)
    {
        var withdrawn = suspects.Where(LooksWithdrawn).ToList();
        var unclear = withdrawn.FindAll(one => !IsAsBefore(one) && !NoticeTitle.IsMatch(one.Title));
        var usual = Math.Clamp((sources.Count + unclear.Count) / 20, WithdrawnMin, WithdrawnMax);
        var walls = unclear.Count > usual ? unclear : unclear.FindAll(static one => WallTitle.IsMatch(one.Title));
        return withdrawn.Except(walls).Select(static one => one.Url).ToHashSet(StringComparer.Ordinal);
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
}
