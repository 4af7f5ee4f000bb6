using Wetware.Crawler;
using Wetware.Protocol.Crawls;

namespace Wetware.Cli.Crawling;

/// <summary>
/// Finds URLs that are temporarily redirected to a waiting room: a page with neither extracted values nor links. If several URLs lead
/// there, only one result contains that page. The other results only name their target, whose result can arrive later.
/// </summary>
internal sealed class WaitingRooms
{
    /// <summary>
    /// The largest response other than HTML, in bytes, that counts as a mere notice (such as "please wait") and not as content.
    /// </summary>
    public const int MessageBytesMax = 256;

    /// <summary>The largest HTML page, in bytes, that counts as a mere notice if nofollow hides whether it has links.</summary>
    private const int NoticeBytesMax = 4096;

    private readonly HashSet<long> _deadEnds = [];
    private readonly List<(MissingUrl Entry, string Target)> _redirects = [];

    /// <summary>Whether a result is a page without links into its site, although a page of its type could have some.</summary>
    public static bool HasNoLinks(PageItem item) =>
        item is { Outcome: PageOutcome.Page, Links: 0, Skipped: { Filtered: 0, TooDeep: 0, NoFollow: 0 }, IsGuess: false }
        && (ContentType.IsHtml(item.ContentType) ? !item.NoFollow || item.Length <= NoticeBytesMax : item.Length <= MessageBytesMax)
        && !item.ContentType.StartsWith("image/", StringComparison.Ordinal);

    /// <summary>
    /// Records a result that has no extracted values. Returns whether its entry for the list of missing URLs is held back until
    /// <see cref="Finish"/>.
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
