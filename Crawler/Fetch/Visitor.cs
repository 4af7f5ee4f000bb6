using System.Text;
using Wetware.Core;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Uses the turn of a URL: checks robots.txt and traps, fetches, and follows the redirects that need not wait. Safe for concurrent use.
/// </summary>
internal sealed class Visitor
{
    private readonly CrawlPlan _plan;
    private readonly ICrawlStore _store;
    private readonly int _redirectsMax;
    private readonly IItemProcessor? _processor;
    private readonly TimeProvider _time = TimeProvider.System;
    private readonly SharedRobots _robots;
    private readonly HostTurns _turns;
    private readonly SessionPages _sessions = new();

    /// <summary>Pages that this node has reached by redirects. The frontier does not know them.</summary>
    private readonly KnownUrls _targets = new();

    public Visitor(CrawlPlan plan, ICrawlStore store, IFetcher fetcher, FetcherOptions options, IItemProcessor? processor = null)
    {
        (_plan, _store, _redirectsMax, _processor) = (plan, store, options.RedirectsMax, processor);
        Step = new CrawlStep(plan);
        Cookies = new SharedCookies(plan, store, fetcher, _time);
        _robots = new SharedRobots(plan, Step, store, Cookies, _time);
        _turns = new HostTurns(plan, Step, store, TimeProvider.System);
    }

    public CrawlStep Step { get; }

    public SharedCookies Cookies { get; }

    /// <summary>The milliseconds since a crawl with other lanes for the same hosts has run. The frontier shares no pace with it.</summary>
    public Func<double> SinceOtherLanes { get; init; } = static () => double.PositiveInfinity;

    /// <summary>Called when a result is stored.</summary>
    public void Learn(PageItem item)
    {
        var isReached = item.Outcome == PageOutcome.Page || item.Error == PageReport.Explain(FetchProblem.RedirectKnown);
        // At the last depth, the links of the target were ignored.
        if (item.Redirects > 0 && isReached && item.Status is < 300 or >= 400 && !(_plan.HasRounds && !NeedsLinks(item.Depth)))
        {
            _targets.Add(item.FinalUrl);
        }
    }

    /// <summary>Gives a URL back for some seconds. If its robots.txt is still missing, the other URLs of its host wait too.</summary>
    public CrawlDecision PutOff(Turn turn) =>
        _robots.Peek(turn.Task.Target) is null
            ? Step.Yield(turn, new LanePace(turn.Lane, 0, 0, CrawlLimits.PutOffMilliseconds))
            : new(
                QueueCommand.Transact(
                    QueueOperation.Nack(_plan.UrlsOf(turn), turn.Lease.Token, CrawlLimits.PutOffMilliseconds, givesBack: true)
                )
            );

    /// <summary>Visits a URL, and says how its lease ends.</summary>
    /// <param name="turn">The URL.</param>
    /// <param name="now">The replicated clock at the start of the lease.</param>
    /// <param name="permit">Pays for the memory of the body.</param>
    /// <param name="cancellationToken">Cancels the visit.</param>
    /// <exception cref="WetwareException">The queues did not answer.</exception>
    public ValueTask<CrawlDecision> VisitAsync(Turn turn, ulong now, BodyPermit permit, CancellationToken cancellationToken) =>
        SinceOtherLanes() <= CrawlLimits.WaitMillisecondsMax
            ? ShareAsync(turn, now, permit, cancellationToken)
            : UseAsync(turn, now, permit, cancellationToken);

    private async ValueTask<CrawlDecision> ShareAsync(Turn turn, ulong now, BodyPermit permit, CancellationToken cancellationToken)
    {
        var rules = _robots.Peek(turn.Task.Next);
        var delay = _plan.DelayAfter(rules ?? RobotsRules.AllowAll, 0);
        if (await _robots.FindRestAsync(turn, now, cancellationToken).ConfigureAwait(false) is { } rest)
        {
            return rest;
        }

        return (rules is not null && delay == 0) || SinceOtherLanes() > CrawlLimits.SharedDelayMillisecondsMax
            ? await UseAsync(turn, now, permit, cancellationToken).ConfigureAwait(false)
            : await _turns.TakeAsync(turn, delay, now, cancellationToken).ConfigureAwait(false)
                ?? await _turns
                    .KeepAsync(turn, delay, UseAsync(turn, now, permit, cancellationToken).AsTask(), cancellationToken)
                    .ConfigureAwait(false);
    }

    private async ValueTask<CrawlDecision> UseAsync(Turn turn, ulong now, BodyPermit permit, CancellationToken cancellationToken)
    {
        var (site, instead) = await _robots.FindAsync(turn, now, permit, cancellationToken).ConfigureAwait(false);
        if (site is null)
        {
            return instead!;
        }

        var (task, today, started) = (turn.Task, _time.GetUtcNow(), _time.GetTimestamp());
        var at = (ulong)today.ToUnixTimeMilliseconds();
        var problem = site.Rules.Allows(task.Target.PathAndQuery) ? site.Problem : FetchProblem.RobotsDisallow;
        var trap = _plan.Request.AllowTraps ? null : Traps.Find(task, today.Year) ?? _sessions.FindOrAdd(task);
        if (problem != FetchProblem.None || trap is not null)
        {
            var none = new Visit
            {
                FinalUrl = task.Target,
                Problem = problem,
                Redirects = task.Hops.Count,
                FetchedAt = at,
            };
            return Step.Skip(turn, none, site.Rules, trap);
        }

        var (visit, next) = await FollowAsync(task, site.Rules, permit, cancellationToken).ConfigureAwait(false);
        visit = visit with { FetchedAt = at, ElapsedMilliseconds = (uint)_time.GetElapsedTime(started).TotalMilliseconds };
        if (next is not null)
        {
            return Step.Redirect(turn, visit, site.Rules, next);
        }

        if (_processor is not null && visit.IsPage)
        {
            visit = visit with { Extract = await _processor.ProcessAsync(task, visit, cancellationToken).ConfigureAwait(false) };
        }

        var page = TryRead(task, visit, permit);
        if (page is null)
        {
            await permit.HoldAsync(isLarge: true).ConfigureAwait(false);
            page = PageReader.Read(task.Url, visit, _plan.Request.Fetch);
        }

        return Step.Decide(turn, visit, page, site.Rules, site.Sitemaps);
    }

    /// <summary>
    /// Links that need several commands take as much memory as a large body. If another visit has the turn for that, this returns null,
    /// so that they are not held during the wait.
    /// </summary>
    private PageLinks? TryRead(UrlTask task, Visit visit, BodyPermit permit)
    {
        var page = PageReader.Read(task.Url, visit, _plan.Request.Fetch);
        var links = page.Links.Concat((visit.Extract.Links ?? []).Select(static link => link.Url));
        var isSmall =
            page.Links.Count + (visit.Extract.Links?.Count ?? 0) <= CrawlLimits.CommandLinksMax
            && links.Sum(link => (2L * link.Text.Length) + task.Url.Text.Length) <= CrawlLimits.CommandLinkBytesMax;
        return isSmall || permit.TryHoldLarge() ? page : null;
    }

    /// <summary>Returns the last response, and the rest of the task if a redirect needs another turn.</summary>
    private async ValueTask<(Visit Visit, UrlTask? Next)> FollowAsync(
        UrlTask task,
        RobotsRules rules,
        BodyPermit permit,
        CancellationToken cancellationToken
    )
    {
        Exchange[] exchanges = [];
        var isPaced = _plan.DelayAfter(rules, 0) > 0;
        while (true)
        {
            var url = task.Target;
            var response = await Cookies
                .FetchAsync(
                    new(url)
                    {
                        Validators = task.Validators,
                        IsSitemap = task is { Depth: 0, Referrer.Length: > 0 },
                        IsPaced = isPaced,
                        Permit = permit,
                    },
                    cancellationToken
                )
                .ConfigureAwait(false);
            exchanges = response.Exchange is { } exchange ? [.. exchanges, exchange] : exchanges;
            var visit = Visit.Of(url, response, task.Hops.Count) with { Exchanges = exchanges };
            if (!response.IsRedirect)
            {
                return Arrive(task, visit, response);
            }

            var problem =
                !CanonicalUrl.TryResolve(url, response.Location, out var next) ? FetchProblem.RedirectBroken
                // A wall can lead back some steps after it has set its cookie, so a URL then gets a second request.
                : RequestsFor(task, next) > (Cookies.AreUsed ? 1 : 0) && !response.ChangedCookies ? FetchProblem.RedirectLoop
                : task.Hops.Count >= _redirectsMax ? FetchProblem.RedirectsTooMany
                : !_plan.Scope.Contains(next, task.Depth) ? FetchProblem.OutOfScope
                : FetchProblem.None;
            var isKnown =
                problem == FetchProblem.None
                && !response.HasNewCookie
                && RequestsFor(task, next!) == 0
                && await IsKnownAsync(task, next!, cancellationToken).ConfigureAwait(false);
            problem = isKnown && !IsWorthProbe(task, response, next!) ? FetchProblem.RedirectKnown : problem;
            if (problem != FetchProblem.None)
            {
                var isNamed = problem is FetchProblem.OutOfScope or FetchProblem.RedirectKnown;
                return (visit with { Problem = problem, FinalUrl = isNamed ? next! : url }, null);
            }

            Invariant.Check(next is not null);
            task = task with { Hops = [.. task.Hops, next], IsProbe = isKnown };
            if (next.Origin != url.Origin || isPaced || !rules.Allows(next.PathAndQuery))
            {
                return (visit, task);
            }
        }
    }

    /// <summary>A known target can be a wall that leads back, or have a greater depth than this redirect gives it.</summary>
    private bool IsWorthProbe(UrlTask task, FetchResponse response, CanonicalUrl target) =>
        ((_plan.Request.Fetch.Cookies && response.Status is 302 or 303 or 307) || NeedsLinks(task.Depth))
        && !_targets.Contains(target.Text);

    private bool NeedsLinks(uint depth) => _plan.HasRounds && depth < _plan.Request.DepthMax;

    /// <summary>Ends a turn at a response that is no redirect. It may be a wall that refreshes, or belong to another result.</summary>
    private (Visit Visit, UrlTask? Next) Arrive(UrlTask task, Visit visit, FetchResponse response)
    {
        var mayBeWall = task.Hops.Count < _redirectsMax && (response.HasNewCookie || (Cookies.AreUsed && task.Hops.Count > 0));
        var page = visit.IsPage && (mayBeWall || task.IsProbe) ? PageReader.Read(visit, _plan.Request.Fetch) : PageLinks.None;
        var isWall = mayBeWall && IsWall(task, page, response.HasNewCookie);
        if (!isWall && (!task.IsProbe || RetryPolicy.MayPass(visit)))
        {
            return (visit, null);
        }

        var isArchived = response.Exchange is null || (isWall && !page.NoArchive);
        visit = isArchived ? visit : visit with { Exchanges = [.. visit.Exchanges.SkipLast(1)] };
        if (isWall)
        {
            return (visit, task with { Hops = [.. task.Hops, page.Refresh!], IsProbe = false });
        }

        var links = NeedsLinks(task.Depth) && _plan.Scope.Wants(page.Language) ? page.Links : [];
        var extract = ItemExtract.None with { Links = [.. links.Select(static url => new ScoredLink(url, null))] };
        return (
            visit with
            {
                Problem = FetchProblem.RedirectKnown,
                Headers = ResponseHeaders.None,
                Body = default,
                Extract = extract,
            },
            null
        );
    }

    /// <summary>A refresh counts as a redirect if it leads back after a cookie, or if its page has only a cookie to give.</summary>
    private bool IsWall(UrlTask task, PageLinks page, bool hasNewCookie) =>
        page.Refresh is { } next
        && (
            hasNewCookie
                ? RequestsFor(task, next) > 0 || (page.Links is [var only] && only.Equals(next) && _plan.Scope.Contains(next, task.Depth))
                : RequestsFor(task, next) == 1 && !next.Equals(task.Target)
        );

    private static int RequestsFor(UrlTask task, CanonicalUrl url) => task.Hops.Prepend(task.Url).Count(url.Equals);

    /// <summary>Whether another result has or will have the target of a redirect.</summary>
    private async Task<bool> IsKnownAsync(UrlTask task, CanonicalUrl target, CancellationToken cancellationToken)
    {
        var key = Frontier.KeyOf(_plan.Request, target);
        var query = QueueQuery.Lanes(_plan.UrlsOf(_plan.LaneOf(target)), 0, Encoding.UTF8.GetBytes(key));
        // With normalization, a URL can redirect to another spelling of itself.
        return _targets.Contains(target.Text)
            || (
                key != Frontier.KeyOf(_plan.Request, task.Url)
                && await _store.AskAsync(query, isLinear: true).WaitAsync(cancellationToken).ConfigureAwait(false)
                    is { Lanes.IsKnown: true }
            );
    }
}
