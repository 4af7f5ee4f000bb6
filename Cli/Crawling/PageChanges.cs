using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Finds walls (block, login or waiting pages served in place of the content) that no status or header declares, by comparing each page
/// with its rows in the output file of an earlier run. It is normal for a page's extracted values to change, and for the site to stop
/// linking to a page. But a page that has lost its values or its links is reported as missing.
/// </summary>
internal sealed class PageChanges(EarlierRows earlier, MissingRows missing, bool hasOneRowEach)
{
    /// <summary>A page whose row shrinks to less than a tenth counts as a wall only if the row had at least this many characters.</summary>
    private const int TextCharactersMin = 1000;

    /// <summary>The most links that a wall is expected to have, such as to the home page and to a contact form.</summary>
    public const uint WallLinksMax = 3;

    /// <summary>
    /// If pages that had at least this many different values in a field all have the same value there in this run, and the same title, they
    /// count as walls.
    /// </summary>
    private const int MergedMin = 3;

    private readonly HashSet<long> _reached = [];
    private readonly HashSet<long> _referrers = [];

    /// <summary>The body digests of the pages whose rows equal their earlier rows.</summary>
    private readonly HashSet<long> _unchanged = [];
    private readonly List<(MissingUrl Lost, MissingUrl? Otherwise, uint Links)> _deadEnds = [];
    private readonly List<(MissingUrl Page, long Body, long Title, PageRows Now, PageRows Before)> _changed = [];

    /// <summary>
    /// For each URL shape (a pattern that URLs such as /page-1 and /page-2 share), the highest number of links on a page without extracted
    /// values.
    /// </summary>
    private readonly Dictionary<string, uint> _listLinks = [with(StringComparer.Ordinal)];
    private readonly List<(MissingUrl Lost, MissingUrl? Otherwise)> _diverted = [];

    /// <summary>The pages that have led to rows in the earlier run, and have another title in this one or continue a list.</summary>
    private readonly List<(MissingUrl Lost, MissingUrl? Otherwise, bool IsRetitled)> _indexes = [];

    /// <summary>
    /// The URLs that do not count as lost, but that a retry should fetch again: they have fewer values than before, or the same rows as
    /// another changed page.
    /// </summary>
    public IEnumerable<string> Doubted =>
        from one in _changed
        group one by one.Now.Digest into same
        from one in same
        where one.Now.Values < one.Before.Values || same.Skip(1).Any()
        select one.Page.Url;

    /// <summary>Returns how a result falls short of the earlier rows of its URL; null if it does not.</summary>
    public MissingUrl? Judge(PageItem item, PageRows now)
    {
        if (
            item.IsRedirectTemporary
            && item.FinalUrl != item.Url
            && earlier.Of(item.Url) is { Values: > 0 } own
            && own.Digest != now.Digest
        )
        {
            return new(item, MissingKind.Changed, $"it had values, and is redirected for now to {item.FinalUrl}");
        }

        var isAnswer =
            item.Outcome == PageOutcome.Page
            || (item.Outcome == PageOutcome.Refused && PageReport.ProblemOf(item) is FetchProblem.None or FetchProblem.ContentTypeUnwanted);
        return !isAnswer || !missing.Extracts(item.FinalUrl) || earlier.Of(item.FinalUrl) is not { Values: > 0 } before ? null
            : now.Values == 0 ? new(item, MissingKind.Changed, "it had values, and has none")
            : hasOneRowEach && now.Values < before.Values && !now.SharesValueWith(before)
                ? new(item, MissingKind.Changed, "it has fewer values, and none of those that it had")
            : hasOneRowEach && before.Characters >= TextCharactersMin && 10 * now.Characters < before.Characters
                ? new(item, MissingKind.Changed, $"its values shrank from {before.Characters} to {now.Characters} characters")
            : null;
    }

    /// <summary>Records that the crawl has reached a URL, and which page led to it. Call it for each result.</summary>
    public void Reach(PageItem item)
    {
        _reached.UnionWith(new[] { item.Url, item.FinalUrl }.Where(url => earlier.Of(url) is not null).Select(Row.DigestOf));
        _referrers.Add(Row.DigestOf(item.Referrer));
    }

    /// <summary>
    /// Compares a result with the earlier file. Returns whether its entry for the list of missing URLs is deferred until
    /// <see cref="Finish"/>.
    /// </summary>
    public bool Holds(PageItem item, PageRows now, MissingUrl? entry)
    {
        if (entry is { IsLost: true })
        {
            return false;
        }

        var isIndex = HoldsIndex(item, entry);
        if (now.Values > 0)
        {
            Compare(item, now);
            return isIndex;
        }

        if (item.Links > WallLinksMax && item.FinalUrl == item.Url)
        {
            var shape = UrlShape.Of(item.Url);
            _listLinks[shape] = Math.Max(_listLinks.GetValueOrDefault(shape), item.Links);
            return isIndex;
        }

        var isDeadEnd =
            WaitingRooms.HasNoLinks(item) || (item.IsRedirectTemporary && PageReport.ProblemOf(item) == FetchProblem.OutOfScope);
        if (!isDeadEnd && item.IsRedirectTemporary && item.FinalUrl != item.Url && item.FinalUrl != item.Url + "/")
        {
            _diverted.Add((Lost($"it is redirected for now to {item.FinalUrl}"), entry));
            return true;
        }

        var hasFewLinks = item.Links is > 0 and <= WallLinksMax && WaitingRooms.HasNoLinks(item with { Links = 0, Skipped = default });
        if (isDeadEnd || hasFewLinks)
        {
            _deadEnds.Add((Lost("it gives no values and leads to no further page"), entry, isDeadEnd ? 0 : item.Links));
        }

        return isDeadEnd || hasFewLinks || isIndex;

        MissingUrl Lost(string reason) => new(item, MissingKind.Changed, $"{reason}, and earlier rows were not reached");
    }

    /// <summary>
    /// Returns the deferred entries for the list of missing URLs, now that all results are known. Say that page 2 of a list answers "One
    /// moment" with status 200. It never had a row, so it looks harmless. But it has no links, and the run has not reached the ten products
    /// that the earlier file has from it. So page 2 counts as lost. The same holds if page 2 links only to the home page, or is redirected,
    /// while page 1 has many links. A size chart has no links either, but it has not led to rows in the earlier run.
    /// </summary>
    /// <param name="hasFewerRows">Whether the run has fewer rows than the earlier file.</param>
    /// <param name="hasDropped">Whether they have fallen by more than is usual.</param>
    /// <param name="sources">The pages of this run.</param>
    public IEnumerable<MissingUrl> Finish(bool hasFewerRows, bool hasDropped, RowSources sources)
    {
        var hasUnreached = earlier.Pages > 0 ? _reached.Count < earlier.Pages : hasFewerRows;
        var shared =
            from one in _changed
            group one by one.Body into same
            where _unchanged.Contains(same.Key) || same.DistinctBy(static one => one.Before.Digest).Skip(1).Any()
            from one in same
            select one.Page;
        var deadEnds =
            from one in _deadEnds
            let isWall = one.Links == 0
                || (
                    earlier.Indexes?.KeepsTitle(one.Lost) != true
                    && !_referrers.Contains(Row.DigestOf(one.Lost.Url))
                    && SiblingLinks(one.Lost) > 2 * one.Links
                )
            select MayHideRows(one.Lost) && isWall ? one.Lost : one.Otherwise;
        var diverted = _diverted.Select(one => MayHideRows(one.Lost) && SiblingLinks(one.Lost) > 0 ? one.Lost : one.Otherwise);

        // A list had six pages. Page 4 still links to page 5, but that leads to no row, nor to page 6. A list that has really shrunk would
        // end at page 4, or link to all six.
        var isListCut = hasDropped && earlier.Indexes is { } before && !sources.HasAll(before);
        var indexes = _indexes.Select(one =>
            hasUnreached && (one.IsRetitled || isListCut) && sources.IsDeadEnd(one.Lost) ? one.Lost : one.Otherwise
        );
        return deadEnds.Concat(diverted).Concat(indexes).OfType<MissingUrl>().Concat(shared).Concat(Merged());

        bool MayHideRows(MissingUrl page) => hasUnreached && earlier.Indexes?.Contains(page.Url) != false;

        uint SiblingLinks(MissingUrl page) => _listLinks.GetValueOrDefault(UrlShape.Of(page.Url));
    }

    private bool HoldsIndex(PageItem item, MissingUrl? entry)
    {
        if (
            item.Outcome != PageOutcome.Page
            || item.FinalUrl != item.Url
            || earlier.Indexes is not { } indexes
            || !indexes.Contains(item.Url)
        )
        {
            return false;
        }

        var page = new MissingUrl(item, MissingKind.Changed, "it leads to no rows, and earlier rows were not reached");
        var isRetitled = !indexes.KeepsTitle(page);
        if (
            !isRetitled
            && !(
                indexes.Contains(item.Referrer)
                && UrlShape.IsPageOf(item.Url, item.Referrer)
                && UrlShape.IsSameList(item.Url, item.Referrer)
            )
        )
        {
            return false;
        }

        _indexes.Add((page, entry, isRetitled));
        return true;
    }

    private void Compare(PageItem item, PageRows now)
    {
        if (earlier.Of(item.FinalUrl) is not { } before || item.ContentHash.Length < sizeof(long))
        {
            return;
        }

        var body = BitConverter.ToInt64(item.ContentHash.Span);
        if (before.Digest == now.Digest)
        {
            _unchanged.Add(body);
            return;
        }

        var page = new MissingUrl(item, MissingKind.Changed, "it had its own values, and has the body of another page");
        _changed.Add((page, body, Row.DigestOf(item.Title), now, before));
    }

    /// <summary>
    /// Finds walls whose bodies differ from one another, for example by a reference number: pages that have lost all their earlier values,
    /// and now share a title and a value. A shared value with digits does not count if it is the page's only field, because that is more
    /// likely a shop that gives all products the same price in a sale.
    /// </summary>
    private IEnumerable<MissingUrl> Merged() =>
        from one in _changed
        where hasOneRowEach && !one.Now.SharesValueWith(one.Before)
        from place in Enumerable.Range(0, PageRows.MarksMax)
        where one.Now.HasWordsAt(place) || (one.Now.MarkAt(place) > 0 && one.Before.Values > 1)
        group (one.Page, Before: one.Before.MarkAt(place)) by (one.Title, place, one.Now.MarkAt(place)) into same
        where same.DistinctBy(static one => one.Before).Skip(MergedMin - 1).Any()
        from one in same
        select one.Page with
        {
            Reason = "it has none of its earlier values, but the title and a value of other pages",
        };
}
