using Wetware.Core;
using Wetware.Crawler.Fetch;
using Wetware.Crawler.Pages;

namespace Wetware.Crawler;

/// <summary>
/// One lease of a URL, from its first request to its outcome: redirects, cookie walls, and probes of targets that have their own results.
/// Its driver answers what <see cref="State"/> asks for.
/// Invariant: it ends with a page only at the URL of its task, or at a URL whose claim it has won. So each final URL yields one page.
/// </summary>
internal sealed class VisitMachine(CrawlPlan plan, RobotsRules rules, int redirectsMax, UrlTask task)
{
    private bool _isTemporary;

    public VisitState State { get; private set; }

    /// <summary>The task with the redirects so far.</summary>
    public UrlTask Progress { get; private set; } = task;

    /// <summary>The URL that the state is about.</summary>
    public CanonicalUrl Subject { get; private set; } = task.Target;

    /// <summary>The last response; in the end, the outcome.</summary>
    public Visit Visit { get; private set; } = new() { FinalUrl = task.Target };

    /// <summary>Whether the host has a delay, so that each request takes a turn.</summary>
    public bool IsPaced { get; } = plan.DelayAfter(rules, 0) > 0;

    /// <param name="response">The response for the subject.</param>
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

    /// <param name="isKnown">Whether the subject has or will have another result.</param>
    /// <param name="wasReached">Whether this node has followed a redirect to it before, so that a probe would show nothing new.</param>
    public void OnLookUp(bool isKnown, bool wasReached)
    {
        Invariant.Check(State == VisitState.LookingUp);
        // A known target can be a wall that leads back, or have a greater depth than this redirect gives it.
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
            // The other result may have seen the page before a cookie opened it.
            EndAsDuplicate(keepsLinks: true);
        }
    }

    public void OnTrace(bool isLoop)
    {
        Invariant.Check(State == VisitState.Tracing);
        var known = LosesLoginAt(Subject) ? FetchProblem.SignIn : FetchProblem.RedirectKnown;
        End(isLoop ? FetchProblem.RedirectLoop : known, isLoop ? Visit.FinalUrl : Subject);
    }

    /// <summary>A link check does not need the body, so neither its type nor its absence is a problem there.</summary>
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
        // A wall can lead back some steps after it has set its cookie, so a URL then gets a second request.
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

    /// <summary>A response that is no redirect may be a wall that refreshes, or belong to another result.</summary>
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
            EndAsDuplicate(plan.NeedsLinksAt(Progress.Depth));
        }
        else
        {
            // A sitemap takes no claim, because the page to which a missing one redirects must get its own result.
            var isShared = (Visit.IsPage || Visit.Status == 304) && !IsOwn(Subject) && !Progress.IsSitemap;
            State = isShared ? VisitState.Claiming : VisitState.Done;
        }
    }

    /// <summary>Whether the crawl has a login, and the task asks one of its sites for something else than a sign-in page.</summary>
    private bool NeedsLogin() =>
        Login.IsGiven(plan.Request.Fetch)
        && !Login.IsSignIn(Progress.Url)
        && Progress is { IsSitemap: false, SitemapLevel: 0 }
        && !plan.OnlyChecks(Progress with { Hops = [] });

    private bool LosesLoginAt(CanonicalUrl target) => NeedsLogin() && Login.IsSignIn(target);

    /// <summary>Only the end of the redirects counts, because a sign-in page can renew a session and lead back.</summary>
    private bool IsAtSignIn() => NeedsLogin() && ((IsRedirected() && Login.IsSignIn(Subject)) || AsksForPassword());

    /// <summary>The search of the bytes spares most pages a second decoding.</summary>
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

    /// <summary>The page belongs to another result. At most its links count.</summary>
    private void EndAsDuplicate(bool keepsLinks)
    {
        var page = keepsLinks ? Read() : PageLinks.None;
        var links = plan.Scope.Wants(page.Language) ? page.Links : [];
        Visit = WithoutLastExchange() with
        {
            Headers = ResponseHeaders.None,
            Body = default,
            Extract = ItemExtract.None with { Links = [.. links.Select(static url => new ScoredLink(url, null))] },
        };
        End(FetchProblem.RedirectKnown, Subject);
    }

    private Visit WithoutLastExchange() =>
        Visit.Exchanges is [.., var last] && last.Status == Visit.Status && last.Url.Equals(Subject)
            ? Visit with
            {
                Exchanges = [.. Visit.Exchanges.SkipLast(1)],
            }
            : Visit;

    private PageLinks Read() => Visit.IsPage && !plan.OnlyChecks(Progress) ? PageReader.Read(Visit, plan.Reading) : PageLinks.None;

    /// <summary>A refresh counts as a redirect if it leads back after a cookie, or if its page has only a cookie to give.</summary>
    private bool IsWall(PageLinks page, bool hasNewCookie) =>
        page.Refresh is { } next
        && (
            hasNewCookie
                ? RequestsFor(next) > 0 || (page.Links is [var only] && only.Equals(next) && MayFollow(next))
                : RequestsFor(next) == 1 && !next.Equals(Subject)
        );

    /// <summary>Sitemaps can be anywhere, and so can the targets of checked links. A site may move between its bare name and www.</summary>
    private bool MayFollow(CanonicalUrl next) =>
        Progress.IsSitemap
        || (plan.Request.CheckLinks && Progress.Referrer.Length > 0)
        || (plan.IsOnlyRequisite(Progress) && plan.Scope.JudgeRequisite(next, next.Authority) == LinkVerdict.Follow)
        || plan.Scope.Judge(next, Progress.Depth, next.Authority) == LinkVerdict.Follow;

    /// <summary>With normalization, a URL can redirect to another spelling of itself.</summary>
    private bool IsOwn(CanonicalUrl url) =>
        url.Equals(Progress.Url) || Frontier.KeyOf(plan.Request, url) == Frontier.KeyOf(plan.Request, Progress.Url);

    private int RequestsFor(CanonicalUrl url) => Progress.Hops.Prepend(Progress.Url).Count(url.Equals);
}
