using Wetware.Core;
using Wetware.Crawler.Fetch;
using Wetware.Crawler.Pages;

namespace Wetware.Crawler;

/// <summary>
/// The state machine for one lease of a URL, from its first request to its outcome. It handles redirects, cookie walls (pages that set a
/// cookie and send the client back), and probes (requests for a redirect's target whose result another task stores). A task is a queued
/// URL, and it "reports" a page if it stores that page's result. The caller supplies what <see cref="State"/> asks for. A lease is a
/// worker's permission to send a request for the URL. Invariant: the state machine ends with a page only at its task's own URL, or at a URL
/// whose claim (the cluster-wide right to report it) it has won. So each final URL yields one page.
/// </summary>
internal sealed class VisitMachine(CrawlPlan plan, RobotsRules rules, int redirectsMax, UrlTask task)
{
    private bool _isTemporary;

    public VisitState State { get; private set; }

    /// <summary>The task with the redirects so far.</summary>
    public UrlTask Progress { get; private set; } = task;

    /// <summary>The URL that the current state refers to: the one to fetch, look up or claim.</summary>
    public CanonicalUrl Subject { get; private set; } = task.Target;

    /// <summary>The last response so far. Once the state machine has ended, it is the outcome of the visit.</summary>
    public Visit Visit { get; private set; } = new() { FinalUrl = task.Target };

    /// <summary>Whether the host has a crawl delay, so that each request needs its own lease.</summary>
    public bool IsPaced { get; } = plan.DelayAfter(rules, 0) > 0;

    /// <param name="response">The response for the current URL.</param>
    /// <param name="hasCookies">Whether the crawl has any cookie.</param>
    public void OnResponse(FetchResponse response, bool hasCookies)
    {
        Invariant.Check(State == VisitState.Fetching);
        if (response is { IsRedirect: true, Status: not (301 or 308) })
        {
            Progress = Progress with { IsRedirectTemporary = true };
        }

        Visit = Visit.Of(Subject, response, Progress.Hops.Count) with
        {
            Exchanges = response.Exchange is { } exchange ? [.. Visit.Exchanges, exchange] : Visit.Exchanges,
            IsRedirectTemporary = Progress.IsRedirectTemporary,
            Problem = ProblemOf(response),
        };
        if (response.IsRedirect)
        {
            OnRedirect(response, hasCookies);
        }
        else
        {
            OnArrival(response.HasNewCookie, hasCookies);
        }
    }

    /// <param name="isKnown">Whether another task reports, or will report, the redirect's target.</param>
    /// <param name="wasReached">
    /// Whether this node has followed a redirect to the target before, so that requesting it again would show nothing new.
    /// </param>
    public void OnLookUp(bool isKnown, bool wasReached)
    {
        Invariant.Check(State == VisitState.LookingUp);
        // A known target is still worth requesting in two cases. It may be a cookie wall that redirects back. Or it was fetched at a
        // greater depth than this redirect gives it, so its links are needed again.
        var isWorthProbe = !wasReached && ((plan.Request.Fetch.Cookies && _isTemporary) || plan.NeedsLinksAt(Progress.Depth));
        if (isKnown && !isWorthProbe)
        {
            State = VisitState.Tracing;
        }
        else
        {
            Follow(Subject, isProbe: isKnown);
        }
    }

    public void OnClaim(bool isWon)
    {
        Invariant.Check(State == VisitState.Claiming);
        State = VisitState.Done;
        if (!isWon)
        {
            // Keep the links, because the task that has the claim may have seen the page before a cookie unlocked its content.
            LeaveToOther(keepsLinks: true);
        }
    }

    public void OnTrace(bool isLoop)
    {
        Invariant.Check(State == VisitState.Tracing);
        var known = LosesLoginAt(Subject) ? FetchProblem.SignIn : FetchProblem.RedirectKnown;
        End(isLoop ? FetchProblem.RedirectLoop : known, isLoop ? Visit.FinalUrl : Subject);
    }

    /// <summary>
    /// The problem of a response. A link check (a crawl that reports broken links) does not need the body, so an unwanted content type or a
    /// 202 is not a problem there.
    /// </summary>
    private FetchProblem ProblemOf(FetchResponse response) =>
        response.Problem is not (FetchProblem.None or FetchProblem.ContentTypeUnwanted) ? response.Problem
        : !response.IsRedirect && response.Headers.DeclaresChallenge ? FetchProblem.Challenge
        : plan.Request.CheckLinks ? FetchProblem.None
        : response.Status == 202 ? FetchProblem.NotReady
        : response.Problem;

    private void OnRedirect(FetchResponse response, bool hasCookies)
    {
        if (!CanonicalUrl.TryResolve(Subject, response.Location, out var next))
        {
            End(FetchProblem.RedirectBroken, Subject);
        }
        // A cookie wall can redirect back some hops after it has set its cookie. So with cookies, a URL may be requested twice before this
        // counts as a loop.
        else if (RequestsFor(next) > (hasCookies ? 1 : 0) && !response.ChangedCookies)
        {
            End(FetchProblem.RedirectLoop, Subject);
        }
        else if (Progress.Hops.Count >= redirectsMax)
        {
            End(FetchProblem.RedirectsTooMany, Subject);
        }
        else if (Login.IsGiven(plan.Request.Fetch) && Login.IsSignOut(next) && !Login.IsSignIn(next))
        {
            End(FetchProblem.SignOut, next);
        }
        else if (!MayFollow(next))
        {
            End(LosesLoginAt(next) ? FetchProblem.SignIn : FetchProblem.OutOfScope, next);
        }
        else if (LosesLoginAt(next) && next.Origin == Subject.Origin && !rules.Allows(next.PathAndQuery))
        {
            End(FetchProblem.SignIn, next);
        }
        else if (response.HasNewCookie || RequestsFor(next) > 0 || IsOwn(next))
        {
            Follow(next, isProbe: false);
        }
        else
        {
            (State, Subject, _isTemporary) = (VisitState.LookingUp, next, response.Status is 302 or 303 or 307);
        }
    }

    /// <summary>
    /// Handles a response that is not a redirect. It may be a cookie wall with a meta refresh, or a page that another task reports.
    /// </summary>
    private void OnArrival(bool hasNewCookie, bool hasCookies)
    {
        var mayBeWall = Progress.Hops.Count < redirectsMax && (hasNewCookie || (hasCookies && Progress.Hops.Count > 0));
        if (mayBeWall && Read() is var page && IsWall(page, hasNewCookie))
        {
            Visit = page.NoArchive ? WithoutLastExchange() : Visit;
            (State, Progress) = (VisitState.Deferred, Progress with { Hops = [.. Progress.Hops, page.Refresh!], IsProbe = false });
        }
        else if (IsAtSignIn())
        {
            Visit = WithoutLastExchange() with
            {
                Headers = ResponseHeaders.None,
                Body = default,
                Cause = IsRedirected() ? Visit.Cause : "the site shows it in place of the page",
            };
            End(FetchProblem.SignIn, Subject);
        }
        else if (Progress.IsProbe && !RetryPolicy.MayPass(Visit))
        {
            LeaveToOther(plan.NeedsLinksAt(Progress.Depth));
        }
        else
        {
            // A sitemap task makes no claim: if a missing sitemap redirects to an ordinary page, that page must still get its own result.
            var isShared = (Visit.IsPage || Visit.Status == 304) && !IsOwn(Subject) && !Progress.IsSitemap;
            State = isShared ? VisitState.Claiming : VisitState.Done;
        }
    }

    /// <summary>
    /// Whether the crawl has a login, and this task requests a page within the crawl's scope that is not itself a sign-in page.
    /// </summary>
    private bool NeedsLogin() =>
        Login.IsGiven(plan.Request.Fetch)
        && !Login.IsSignIn(Progress.Url)
        && Progress is { IsSitemap: false, SitemapLevel: 0 }
        && !plan.OnlyChecks(Progress with { Hops = [] });

    private bool LosesLoginAt(CanonicalUrl target) => NeedsLogin() && Login.IsSignIn(target);

    /// <summary>
    /// Whether the visit ended at a sign-in page. Only the last hop counts, because a sign-in page can renew the session and redirect back.
    /// </summary>
    private bool IsAtSignIn() => NeedsLogin() && ((IsRedirected() && Login.IsSignIn(Subject)) || AsksForPassword());

    /// <summary>Whether the page asks for a password. Searching the bytes first saves decoding most pages a second time.</summary>
    private bool AsksForPassword() =>
        Visit.IsPage
        && ContentType.IsHtml(Visit.MediaType)
        && (IsRedirected() || Visit.Body.Span.IndexOf("password"u8) >= 0)
        && Login.IsSignInPage(Visit.ReadText(), IsRedirected());

    private bool IsRedirected() => !Subject.PathAndQuery.TrimEnd('/').SequenceEqual(Progress.Url.PathAndQuery.TrimEnd('/'));

    private void Follow(CanonicalUrl next, bool isProbe)
    {
        var mustWait = next.Origin != Visit.FinalUrl.Origin || IsPaced || !rules.Allows(next.PathAndQuery);
        Progress = Progress with { Hops = [.. Progress.Hops, next], IsProbe = isProbe };
        (State, Subject) = (mustWait ? VisitState.Deferred : VisitState.Fetching, next);
    }

    private void End(FetchProblem problem, CanonicalUrl finalUrl) =>
        (State, Visit) = (VisitState.Done, Visit with { Problem = problem, FinalUrl = finalUrl });

    /// <summary>
    /// Leaves a page that this visit has fetched to another task. The response is discarded, except for its links if <c>keepsLinks</c> is
    /// set.
    /// </summary>
    /// <remarks>
    /// The redirect is traced although it has led to a page. Say A redirects to B, and A's task leaves the page to B's. Then the site
    /// undoes the move, so B redirects to A, and B's task leaves the page to A's. Without the trace, no result would show the loss.
    /// </remarks>
    private void LeaveToOther(bool keepsLinks)
    {
        var page = keepsLinks ? Read() : PageLinks.None;
        var links = plan.Scope.Wants(page.Language) ? page.Links : [];
        Visit = WithoutLastExchange() with
        {
            Headers = ResponseHeaders.None,
            Body = default,
            Extract = ItemExtract.None with { Links = [.. links.Select(static url => new ScoredLink(url, null))] },
        };
        State = VisitState.Tracing;
    }

    private Visit WithoutLastExchange() =>
        Visit.Exchanges is [.., var last] && last.Status == Visit.Status && last.Url.Equals(Subject)
            ? Visit with
            {
                Exchanges = [.. Visit.Exchanges.SkipLast(1)],
            }
            : Visit;

    private PageLinks Read() => Visit.IsPage && !plan.OnlyChecks(Progress) ? PageReader.Read(Visit, plan.Reading) : PageLinks.None;

    /// <summary>
    /// Whether a page is a cookie wall, whose meta refresh or Refresh header then counts as a redirect. It is one if the refresh leads back
    /// to an earlier URL of this visit, or if it sets a new cookie and has no link but its refresh.
    /// </summary>
    private bool IsWall(PageLinks page, bool hasNewCookie) =>
        page.Refresh is { } next
        && (
            hasNewCookie
                ? RequestsFor(next) > 0 || (page.Links is [var only] && only.Equals(next) && MayFollow(next))
                : RequestsFor(next) == 1 && !next.Equals(Subject)
        );

    /// <summary>
    /// Whether to follow a redirect. Sitemaps and the targets of checked links may be on any host. A site may also redirect between its
    /// bare name and www.
    /// </summary>
    private bool MayFollow(CanonicalUrl next) =>
        Progress.IsSitemap
        || (plan.Request.CheckLinks && Progress.Referrer.Length > 0)
        || (plan.IsOnlyRequisite(Progress) && plan.Scope.JudgeRequisite(next, next.Authority) == LinkVerdict.Follow)
        || plan.Scope.Judge(next, Progress.Depth, next.Authority) == LinkVerdict.Follow;

    /// <summary>Whether a URL is the task's own. With normalization, a URL can redirect to another spelling of itself.</summary>
    private bool IsOwn(CanonicalUrl url) =>
        url.Equals(Progress.Url) || Frontier.KeyOf(plan.Request, url) == Frontier.KeyOf(plan.Request, Progress.Url);

    private int RequestsFor(CanonicalUrl url) => Progress.Hops.Prepend(Progress.Url).Count(url.Equals);
}
