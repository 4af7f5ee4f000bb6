using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Finds the URLs that a temporary redirect leads to a page with neither values nor links. Only one of them gets that page. The others
/// only know that their target has another result, which can come later.
/// </summary>
internal sealed class WaitingRooms
{
    /// <summary>Bytes of a response that is only a message, although it is not HTML.</summary>
    public const int MessageBytesMax = 256;

    /// <summary>Bytes of a page that is only a message, although nofollow hides whether it has links.</summary>
    private const int NoticeBytesMax = 4096;

    private readonly HashSet<long> _deadEnds = [];
    private readonly List<(MissingUrl Entry, string Target)> _redirects = [];

    /// <summary>Whether a result is a page that leads nowhere in its site, and could have been one that does.</summary>
    public static bool HasNoLinks(PageItem item) =>
        item is { Outcome: PageOutcome.Page, Links: 0, Skipped: { Filtered: 0, TooDeep: 0, NoFollow: 0 }, IsGuess: false }
        && (ContentType.IsHtml(item.ContentType) ? !item.NoFollow || item.Length <= NoticeBytesMax : item.Length <= MessageBytesMax)
        && !item.ContentType.StartsWith("image/", StringComparison.Ordinal);

    /// <summary>
    /// Takes a result without values. Returns whether its entry for the list of missing URLs is held back until <see cref="Finish"/>.
    /// </summary>
    public bool Holds(PageItem item, MissingUrl entry)
    {
        if (HasNoLinks(item))
        {
            _deadEnds.Add(Row.DigestOf(item.FinalUrl));
        }

        var isHeld =
            item.IsRedirectTemporary
            && item.FinalUrl != item.Url
            && !entry.IsLost
            && (HasNoLinks(item) || PageReport.ProblemOf(item) == FetchProblem.RedirectKnown);
        if (isHeld)
        {
            _redirects.Add((entry, item.FinalUrl));
        }

        return isHeld;
    }

    public IEnumerable<MissingUrl> Finish() =>
        _redirects.Select(one =>
            _deadEnds.Contains(Row.DigestOf(one.Target))
                ? one.Entry with
                {
                    Kind = MissingKind.Failed,
                    Reason = $"redirected for now to {one.Target}, which has neither values nor links",
                }
                : one.Entry
        );
}
