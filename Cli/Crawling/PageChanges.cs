using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Finds the walls that no status or header declares, by comparing each page with its rows in the earlier file. A page may change its
/// values, and the site may stop linking to it. But a page that has lost its values, or its links, has not given what it should.
/// </summary>
internal sealed class PageChanges(EarlierRows earlier, MissingRows missing, bool hasOneRowEach)
{
    /// <summary>Characters of a row that shows a wall by shrinking to a tenth.</summary>
    private const int TextCharactersMin = 1000;

    private readonly HashSet<long> _reached = [];
    private readonly List<(MissingUrl Lost, MissingUrl? Otherwise)> _deadEnds = [];
    private readonly List<(MissingUrl Page, long Body, PageRows Now, PageRows Before)> _changed = [];

    /// <summary>The URLs that are not lost, but that a retry should ask for again: with fewer values, or with those of another page.</summary>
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

    /// <summary>Takes each result.</summary>
    public void Reach(PageItem item) =>
        _reached.UnionWith(new[] { item.Url, item.FinalUrl }.Where(url => earlier.Of(url) is not null).Select(Row.DigestOf));

    /// <summary>Takes a result with its entry, and returns whether that must wait for <see cref="Finish"/>.</summary>
    public bool Holds(PageItem item, PageRows now, MissingUrl? entry)
    {
        if (entry is { IsLost: true })
        {
            return false;
        }

        if (now.Values > 0)
        {
            if (earlier.Of(item.FinalUrl) is { } before && before.Digest != now.Digest && item.ContentHash.Length >= sizeof(long))
            {
                var page = new MissingUrl(item, MissingKind.Changed, "it had its own values, and has the body of another page");
                _changed.Add((page, BitConverter.ToInt64(item.ContentHash.Span), now, before));
            }

            return false;
        }

        var isDeadEnd =
            WaitingRooms.HasNoLinks(item) || (item.IsRedirectTemporary && PageReport.ProblemOf(item) == FetchProblem.OutOfScope);
        if (isDeadEnd)
        {
            _deadEnds.Add((new(item, MissingKind.Changed, "it gives neither values nor links, and earlier rows were not reached"), entry));
        }

        return isDeadEnd;
    }

    /// <summary>
    /// The entries that have waited. Say that page 2 of a list answers "One moment" with status 200. It never had a row, so it looks
    /// harmless. But it has no links, and the run has not reached the ten products that the earlier file has from it.
    /// </summary>
    public IEnumerable<MissingUrl> Finish(bool hasFewerRows)
    {
        var hasUnreached = earlier.Pages > 0 ? _reached.Count < earlier.Pages : hasFewerRows;
        var shared =
            from one in _changed
            group one by one.Body into same
            where same.DistinctBy(static one => one.Before.Digest).Skip(1).Any()
            from one in same
            select one.Page;
        return _deadEnds.Select(one => hasUnreached ? one.Lost : one.Otherwise).OfType<MissingUrl>().Concat(shared);
    }
}
