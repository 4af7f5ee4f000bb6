using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Finds walls (block, login or waiting pages served in place of the content) that no status or header declares, by comparing each
/// page with its body in the archive or mirror that an earlier run of the crawl has written.
/// </summary>
internal sealed class BodyChanges(EarlierBodies earlier)
{
    /// <summary>A page that shrinks to less than a tenth counts as a wall only if it had at least this many bytes.</summary>
    private const ulong PageBytesMin = 1000;

    /// <summary>
    /// If pages that had at least this many different titles in the earlier run all have the same title in this run, they count as walls.
    /// </summary>
    private const int TitlesMin = 3;

    /// <summary>
    /// The compared pages, by their location in the earlier output: a URL in an archive, or a path in a mirror. The value is null if two
    /// URLs map to one location, because the earlier page can belong to either.
    /// </summary>
    private readonly Dictionary<string, Pair?> _pairs = [with(StringComparer.OrdinalIgnoreCase)];

    /// <summary>
    /// The deferred entries for the list of missing URLs. They are returned at the end, after the entries for pages that have become walls.
    /// </summary>
    private readonly List<MissingUrl> _held = [];

    /// <summary>
    /// Compares a successful result with the earlier page. Returns whether the result's entry for the list of missing URLs is deferred
    /// until <see cref="Finish"/>.
    /// </summary>
    public bool Holds(PageItem item, MissingUrl? entry)
    {
        var isDiverted = item.IsRedirectTemporary && item.FinalUrl != item.Url;
        if (!isDiverted && item.Outcome != PageOutcome.Page)
        {
            return false;
        }

        var place = earlier.PlaceOf(isDiverted ? item.Url : item.FinalUrl);
        if (earlier.At(place) is not { } before)
        {
            return false;
        }

        var reason =
            isDiverted ? $"it had a page, and is redirected for now to {item.FinalUrl}"
            : before.Length >= PageBytesMin && 10 * item.Length < before.Length ? $"it shrank from {before.Length} to {item.Length} bytes"
            : before.HasLinks && WaitingRooms.HasNoLinks(item) && 2 * item.Length < before.Length ? "it had links, and has none"
            : !ContentType.IsHtml(item.ContentType) && WaitingRooms.HasNoLinks(item) ? $"it was HTML, and is {item.ContentType}"
            : "";
        var body = item.ContentHash.Length >= sizeof(long) ? BitConverter.ToInt64(item.ContentHash.Span) : 0;
        var title = item.Title.Length > 0 ? Row.DigestOf(item.Title) : 0;
        _pairs[place] = _pairs.ContainsKey(place) ? null : new(new(item, MissingKind.Changed, reason), before, body, title);
        _held.AddRange(entry is null ? [] : [entry]);
        return true;
    }

    /// <summary>Returns the entries for the list of missing URLs: the pages that have become walls, and the deferred entries.</summary>
    public IEnumerable<MissingUrl> Finish()
    {
        var pairs = _pairs.Values.OfType<Pair>().ToList();
        var bodies = Merged(static one => one.Body, static one => one.Text, 2);
        var titles = Merged(static one => one.Title, static one => one.Title, TitlesMin);
        var changed =
            from one in pairs
            let reason = one.Page.Reason.Length > 0 ? one.Page.Reason
            : bodies.Contains(one.Body) ? "it had its own text, and has the body of another page"
            : titles.Contains(one.Title) ? "it had its own title, and has that of other pages"
            : null
            where reason is not null
            select one.Page with
            {
                Reason = reason,
            };
        return changed.Concat(_held);

        HashSet<long> Merged(Func<Pair, long> now, Func<EarlierBodies.Page, long> before, int least) =>
            [
                .. from one in pairs
                group before(one.Before) by now(one) into same
                where same.Key != 0 && same.Distinct().Skip(least - 1).Any()
                select same.Key,
            ];
    }

    /// <summary>
    /// A page of this run, its earlier version, and the digests of its new body and title. A digest is 0 if the page has no body or no
    /// title.
    /// </summary>
    private sealed record Pair(MissingUrl Page, EarlierBodies.Page Before, long Body, long Title);
}
