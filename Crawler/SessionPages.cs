using System.Collections.Concurrent;
using Wetware.Crawler.Urls;

namespace Wetware.Crawler;

/// <summary>
/// Ends the crawl of a site that begins a new session on each page. Such a link is fetched only if this node has not had its page under
/// another id. Safe for concurrent use.
/// </summary>
internal sealed class SessionPages
{
    /// <summary>Pages that are remembered, in 5 MB. Then each link to a new session is a trap.</summary>
    private const int PagesMax = 100_000;

    /// <summary>For the hash of a URL without ids, that of its first spelling.</summary>
    private readonly ConcurrentDictionary<ulong, ulong> _first = [];

    /// <summary>Returns why a link is a trap. If it is none, remembers its page.</summary>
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
