using System.Collections.Concurrent;
using Wetware.Crawler.Urls;

namespace Wetware.Crawler;

/// <summary>
/// Detects the crawler trap of a site that starts a new session on each page. A link whose session id differs from that in its referrer's
/// URL is fetched only if this node has not seen the linked page under another id. Safe for concurrent use.
/// </summary>
internal sealed class SessionPages
{
    /// <summary>
    /// The maximum number of remembered pages, which take 5 MB. At the limit, a link to a further page counts as a trap whenever its
    /// session id differs from its referrer's.
    /// </summary>
    private const int PagesMax = 100_000;

    /// <summary>Maps the hash of a URL without its session ids to the hash of the first full URL that was seen for it.</summary>
    private readonly ConcurrentDictionary<ulong, ulong> _first = [];

    /// <summary>Returns why a link is a trap; null if it is not. Remembers the page of a link with a session id.</summary>
    public string? FindOrAdd(UrlTask task)
    {
        if (SessionIds.Of(task.Url.Text) is not { Length: > 0 } id)
        {
            return null;
        }

        var (page, spelling) = (Frontier.LaneOf(SessionIds.Remove(task.Url.Text)), Frontier.LaneOf(task.Url.Text));
        var first = _first.Count < PagesMax ? _first.GetOrAdd(page, spelling) : _first.GetValueOrDefault(page);
        return first != spelling && SessionIds.Of(task.Referrer) is { Length: > 0 } before && before != id
            ? "trap: a new session id on each page; --normalize sessions ignores them"
            : null;
    }
}
