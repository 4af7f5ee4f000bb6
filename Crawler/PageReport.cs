using System.Globalization;
using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler;

/// <summary>Builds the result that a crawl stores for a URL.</summary>
internal static class PageReport
{
    /// <summary>The error in place of the items of a page that asks not to be indexed.</summary>
    internal const string NoIndex = "the page says noindex";

    /// <summary>The result of a URL's last visit.</summary>
    /// <param name="task">The URL.</param>
    /// <param name="visit">The visit.</param>
    /// <param name="page">What <see cref="PageReader"/> found.</param>
    /// <param name="attempts">The number of attempts to fetch the URL, including this one.</param>
    /// <param name="links">The number of the page's links that the crawl follows.</param>
    public static PageItem Describe(UrlTask task, Visit visit, PageLinks page, uint attempts, int links)
    {
        Invariant.Check(links >= 0);
        var same = visit is { Status: 304, Problem: FetchProblem.None } ? PageVersion.Parse(task.Validators, visit.FinalUrl.Text) : null;
        var outcome =
            same is not null ? PageOutcome.Unchanged
            : page.Defect is not null ? PageOutcome.Failed
            : OutcomeOf(visit);
        return new PageItem
        {
            Url = task.Url.Text,
            FinalUrl = visit.FinalUrl.Text,
            Outcome = outcome,
            Status = visit.Status,
            Depth = task.Depth,
            Redirects = visit.Redirects,
            IsRedirectTemporary = visit.IsRedirectTemporary || task.IsRedirectTemporary,
            IsGuess = page.IsGuess,
            Attempts = attempts,
            Title = page.NoIndex ? "" : page.Title,
            ContentType = visit.MediaType,
            Length = (ulong)visit.Body.Length,
            ContentHash = visit.IsPage ? SHA256.HashData(visit.Body.Span) : default,
            Links = (uint)links,
            FetchedAt = visit.FetchedAt,
            ElapsedMilliseconds = visit.ElapsedMilliseconds,
            Error = page.Defect ?? (outcome is PageOutcome.Failed or PageOutcome.Refused ? ErrorOf(visit) : ""),
            Referrer = task.Referrer,
            NoIndex = page.NoIndex,
            NoFollow = page.NoFollow,
            NoArchive = page.NoArchive,
            IsBodyCut = visit.IsCut,
            LinksCut = (uint)page.LinksCut,
            Canonical = page.Canonical,
            Language = page.Language,
            Charset = page.Charset,
            ETag = Validator(visit.Headers["ETag"] ?? same?.ETag),
            LastModified = Validator(visit.Headers["Last-Modified"] ?? same?.LastModified),
            UnchangedSince = same?.FetchedAt ?? 0,
            Extracted = page.NoIndex ? "" : visit.Extract.Item,
            Items = page.NoIndex ? [] : visit.Extract.Items ?? [],
            Skipped = page.Skipped,
            Anchors = page.Anchors,
            FragmentTargets = page.FragmentTargets,
            ExtractError =
                page.NoIndex && (visit.Extract.Item.Length > 0 || visit.Extract.Items?.Count > 0)
                    ? NoIndex
                    : TextCut.At(visit.Extract.Error, Limits.TextCharactersMax),
        };
    }

    /// <summary>The description of a problem, as it appears in the error of a result.</summary>
    public static string Explain(FetchProblem problem) =>
        problem switch
        {
            FetchProblem.None => "",
            FetchProblem.RobotsDisallow => "robots.txt forbids it",
            FetchProblem.RobotsUnreachable => "robots.txt is unreachable",
            FetchProblem.OutOfScope => "redirected out of scope",
            FetchProblem.RedirectKnown => "redirected to a known URL",
            FetchProblem.Duplicate => "already fetched through a redirect",
            FetchProblem.RedirectLoop => "redirects in a circle",
            FetchProblem.RedirectsTooMany => "too many redirects",
            FetchProblem.RedirectBroken => "redirected to no URL",
            FetchProblem.ContentTypeUnwanted => "content type not wanted",
            FetchProblem.TooLarge => "headers larger than the limit",
            FetchProblem.Timeout => "timed out",
            FetchProblem.ConnectFailed => "no connection",
            FetchProblem.NameUnknown => "host name unknown",
            FetchProblem.TlsFailed => "TLS failed",
            FetchProblem.ProtocolBroken => "the connection broke",
            FetchProblem.AddressForbidden => "the address is not public; allow it with --allow-network",
            FetchProblem.CodingBroken => "the body does not match its Content-Encoding",
            FetchProblem.ProxyFailed => "the proxy is unreachable or refused the request",
            FetchProblem.HostDown => "the host is unavailable",
            FetchProblem.SignIn => "redirected to a sign-in page",
            FetchProblem.SignOut => "redirected to a sign-out link",
            FetchProblem.Challenge => "the site sent a challenge for bots",
            FetchProblem.NotReady => "status 202, the page is not ready",
            _ => "not a URL task",
        };

    /// <summary>Why a visit has no page.</summary>
    internal static string ErrorOf(Visit visit) =>
        visit.Problem == FetchProblem.None ? string.Create(CultureInfo.InvariantCulture, $"status {visit.Status}")
        : visit.Cause.Length > 0 ? $"{Explain(visit.Problem)}: {visit.Cause}"
        : Explain(visit.Problem);

    /// <summary>
    /// Recovers the FetchProblem of a stored result from its error text. In all releases, that text starts with the problem's description.
    /// </summary>
    internal static FetchProblem ProblemOf(PageItem item) =>
        item.Error.Split(": ", 2)[0] is { Length: > 0 } text
            ? Array.Find(Enum.GetValues<FetchProblem>(), one => Explain(one) == text)
            : FetchProblem.None;

    private static string Validator(string? header) =>
        header is { Length: <= Limits.TextCharactersMax } && !header.Any(char.IsControl) ? header : "";

    private static PageOutcome OutcomeOf(Visit visit) =>
        visit.Problem switch
        {
            FetchProblem.None => visit.IsPage ? PageOutcome.Page : PageOutcome.Failed,
            FetchProblem.RobotsDisallow
            or FetchProblem.OutOfScope
            or FetchProblem.RedirectKnown
            or FetchProblem.Duplicate
            or FetchProblem.SignOut
            or FetchProblem.ContentTypeUnwanted
            or FetchProblem.TooLarge
            or FetchProblem.AddressForbidden
            or FetchProblem.RedirectsTooMany => PageOutcome.Refused,
            _ => PageOutcome.Failed,
        };
}
