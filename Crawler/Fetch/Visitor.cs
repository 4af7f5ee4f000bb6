using Wetware.Core;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Visits one leased URL: checks robots.txt and crawler traps, and drives a <see cref="VisitMachine"/>. A lease is a worker's exclusive
/// hold on a URL, and its permission to send a request to the host. Safe for concurrent use.
/// </summary>
internal sealed class Visitor
{
    private readonly CrawlPlan _plan;
    private readonly int _redirectsMax;
    private readonly IItemProcessor? _processor;
    private readonly TimeProvider _time = TimeProvider.System;
    private readonly SharedRobots _robots;
    private readonly SharedCookies _cookies;
    private readonly SharedClaims _claims;
    private readonly HostLock _hostLock;
    private readonly HostCircuits _circuits;
    private readonly SessionPages _sessions = new();

    /// <summary>Pages that this node has already reached by redirects. Another redirect to one of them need not request it again.</summary>
    private readonly KnownUrls _targets = new();

    public Visitor(CrawlPlan plan, ICrawlStore store, IFetcher fetcher, FetcherOptions options, IItemProcessor? processor = null)
    {
        (_plan, _redirectsMax, _processor) = (plan, options.RedirectsMax, processor);
        Step = new CrawlStep(plan);
        _cookies = new SharedCookies(plan, store, fetcher, _time);
        _claims = new SharedClaims(plan, store);
        _circuits = new HostCircuits(plan);
        _robots = new SharedRobots(plan, Step, store, _cookies, _time) { Circuits = _circuits };
        _hostLock = new HostLock(plan, Step, store, TimeProvider.System);
    }

    public CrawlStep Step { get; }

    /// <summary>
    /// Returns the milliseconds since this node last saw requests that do not share this crawl's rate limits for hosts: 0 while such a
    /// crawl runs, and infinity if there were none. Those requests come from crawls that group hosts into different lanes (rate-limited
    /// subqueues), and from WebAssembly programs.
    /// </summary>
    public Func<double> SinceOtherLanes { get; init; } = static () => double.PositiveInfinity;

    /// <summary>
    /// Checks whether other nodes have stored cookies, or claims (keys that say which queued URL stores the result for the target of a
    /// redirect). Call it once for each batch of leases, before their visits.
    /// </summary>
    /// <exception cref="WetwareException">The queues did not answer.</exception>
    public Task CatchUpAsync() => Task.WhenAll(_cookies.CatchUpAsync(), _claims.CatchUpAsync());

    /// <summary>Called when a result is stored. If redirects led to the page, remembers their target.</summary>
    public void Learn(PageItem item)
    {
        var isReached = item.Outcome == PageOutcome.Page || item.Error == PageReport.Explain(FetchProblem.RedirectKnown);
        // Below, a target that was reached at the last depth is not remembered: its links were ignored, so a shallower redirect must fetch
        // it again.
        var isSitemap = item is { Depth: 0, Referrer.Length: > 0 };
        if (
            item.Redirects > 0
            && isReached
            && !isSitemap
            && item.Status is < 300 or >= 400
            && !(_plan.HasRounds && !_plan.NeedsLinksAt(item.Depth))
        )
        {
            _targets.Add(item.FinalUrl);
        }
    }

    /// <summary>
    /// Returns a URL to the queue, to be retried after some seconds. If this node does not have the host's robots.txt yet, the other URLs
    /// of that host wait too.
    /// </summary>
    public CrawlDecision PutOff(LeasedUrl leased) =>
        _robots.Peek(leased.Task.Target) is null
            ? Step.Yield(leased, new LaneRateLimit(leased.Lane, 0, 0, CrawlLimits.PutOffMilliseconds))
            : new(
                QueueCommand.Transact(
                    QueueOperation.Nack(_plan.UrlsOf(leased), leased.Lease.Token, CrawlLimits.PutOffMilliseconds, givesBack: true)
                )
            );

    /// <summary>Visits a URL, and returns the decision: the transaction that ends its lease, for the caller to commit.</summary>
    /// <param name="leased">The URL.</param>
    /// <param name="now">The time of the cluster's replicated clock at the start of the lease, in milliseconds.</param>
    /// <param name="permit">The permit that is charged for the body's memory.</param>
    /// <param name="cancellationToken">Cancels the visit.</param>
    /// <exception cref="WetwareException">The queues did not answer.</exception>
    public ValueTask<CrawlDecision> VisitAsync(LeasedUrl leased, ulong now, BodyPermit permit, CancellationToken cancellationToken) =>
        _claims.NeedsRecovery(leased)
            ? RecoverAsync(leased, now, permit, cancellationToken)
            : StartAsync(leased, now, permit, cancellationToken);

    /// <summary>The visit starts again at its first request, so that the archive gets the redirects too.</summary>
    private async ValueTask<CrawlDecision> RecoverAsync(LeasedUrl leased, ulong now, BodyPermit permit, CancellationToken cancellationToken)
    {
        leased = leased with { Claimed = await _claims.RecoverAsync(leased, cancellationToken).ConfigureAwait(false) };
        return Step.KeepClaim(leased, await StartAsync(leased, now, permit, cancellationToken).ConfigureAwait(false));
    }

    private ValueTask<CrawlDecision> StartAsync(LeasedUrl leased, ulong now, BodyPermit permit, CancellationToken cancellationToken) =>
        SinceOtherLanes() <= CrawlLimits.WaitMillisecondsMax
            ? ShareAsync(leased, now, permit, cancellationToken)
            : UseAsync(leased, now, permit, cancellationToken);

    private async ValueTask<CrawlDecision> ShareAsync(LeasedUrl leased, ulong now, BodyPermit permit, CancellationToken cancellationToken)
    {
        var rules = _robots.Peek(leased.Task.Next);
        var delay = _plan.DelayAfter(rules ?? RobotsRules.AllowAll, 0);
        if (await _robots.FindRestAsync(leased, now, cancellationToken).ConfigureAwait(false) is { } rest)
        {
            return rest;
        }

        return (rules is not null && delay == 0) || SinceOtherLanes() > CrawlLimits.SharedDelayMillisecondsMax
            ? await UseAsync(leased, now, permit, cancellationToken).ConfigureAwait(false)
            : await _hostLock.TakeAsync(leased, delay, now, permit.Visit, cancellationToken).ConfigureAwait(false)
                ?? await _hostLock
                    .KeepAsync(leased, delay, UseAsync(leased, now, permit, cancellationToken).AsTask(), cancellationToken)
                    .ConfigureAwait(false);
    }

    private async ValueTask<CrawlDecision> UseAsync(LeasedUrl leased, ulong now, BodyPermit permit, CancellationToken cancellationToken)
    {
        var (site, instead) = await _robots.FindAsync(leased, now, permit, cancellationToken).ConfigureAwait(false);
        if (site is null)
        {
            return instead!;
        }

        var (task, today) = (leased.Task, _time.GetUtcNow());
        var at = (ulong)today.ToUnixTimeMilliseconds();
        var rival = task is { Hops.Count: 0, SitemapLevel: 0 }
            ? await _claims.FindRivalAsync(task.Url, cancellationToken).ConfigureAwait(false)
            : SharedClaims.Kind.None;
        if (rival == SharedClaims.Kind.Sitemap || (task.IsDone && _plan.HandlesOutages))
        {
            return Step.Drop(leased, site.Rules);
        }

        var problem =
            rival != SharedClaims.Kind.None ? FetchProblem.Duplicate
            : site.Rules.Allows(task.Target.PathAndQuery) ? site.Problem
            : FetchProblem.RobotsDisallow;
        var mayBeTrap = !_plan.Request.AllowTraps && !task.IsSitemap && rival == SharedClaims.Kind.None;
        var trap = mayBeTrap ? Traps.Find(task, today.Year) ?? _sessions.FindOrAdd(task) : null;
        if (problem != FetchProblem.None || trap is not null)
        {
            var none = new Visit
            {
                FinalUrl = task.Target,
                Problem = problem,
                Cause = problem == site.Problem ? site.Cause : "",
                Redirects = task.Hops.Count,
                FetchedAt = at,
            };
            return Step.Skip(leased, none, site.Rules, trap);
        }

        return _circuits.Decide(task.Target, now) switch
        {
            ({ } page, _) => await ProbeAsync(leased, page, site.Rules, now, permit, cancellationToken).ConfigureAwait(false),
            (_, { } cause) => Step.Skip(leased, Visit.HostDown(task.Target, cause, at), site.Rules),
            _ => await RequestAsync(leased, site, now, permit, cancellationToken).ConfigureAwait(false),
        };
    }

    /// <summary>
    /// Uses the lease to probe a page that has worked before, to see whether the host is down. The URL itself returns to the queue for a
    /// later lease.
    /// </summary>
    private async Task<CrawlDecision> ProbeAsync(
        LeasedUrl leased,
        CanonicalUrl page,
        RobotsRules rules,
        ulong now,
        BodyPermit permit,
        CancellationToken stop
    )
    {
        var started = _time.GetTimestamp();
        var request = new FetchRequest(page)
        {
            SkipsBody = true,
            IsPaced = _plan.DelayAfter(rules, 0) > 0,
            Permit = permit,
        };
        var response = await _cookies.FetchAsync(request, stop).ConfigureAwait(false);
        var visit = Visit.Of(page, response, 0) with { ElapsedMilliseconds = (uint)_time.GetElapsedTime(started).TotalMilliseconds };
        return _circuits.Record(leased.Task, visit, now, isProbe: true, hasAnswered: true) is { } rest
            ? Step.Postpone(leased, visit, rules, rest, Step.Rest(visit))
            : Step.Yield(leased, Step.PaceAfter(leased, visit, rules), Step.Rest(visit));
    }

    private async ValueTask<CrawlDecision> RequestAsync(
        LeasedUrl leased,
        SiteRules site,
        ulong now,
        BodyPermit permit,
        CancellationToken stop
    )
    {
        var (at, started) = ((ulong)_time.GetUtcNow().ToUnixTimeMilliseconds(), _time.GetTimestamp());
        var machine = new VisitMachine(_plan, site.Rules, _redirectsMax, leased.Task);
        await DriveAsync(leased, machine, permit, stop).ConfigureAwait(false);
        var visit = machine.Visit with { FetchedAt = at, ElapsedMilliseconds = (uint)_time.GetElapsedTime(started).TotalMilliseconds };
        if (_circuits.Record(leased.Task, visit, now, isProbe: false, hasAnswered: !_plan.Request.IgnoreRobots) is { } rest)
        {
            return Step.Postpone(leased, visit, site.Rules, rest, Step.Rest(visit));
        }

        if (machine.State == VisitState.Deferred)
        {
            return Step.Redirect(leased, visit, site.Rules, machine.Progress);
        }

        var decision = _plan.OnlyChecks(machine.Progress)
            ? Step.Decide(leased, visit, PageLinks.None with { Anchors = WithFragments(PageLinks.None, visit).Anchors }, site.Rules)
            : await ReadAsync(leased, visit, site, permit, stop).ConfigureAwait(false);
        return _claims.Intents.WithDeletion(decision, leased, machine.Progress);
    }

    private PageLinks WithFragments(PageLinks page, Visit visit) => _plan.Request.CheckFragments ? PageFragments.AddTo(page, visit) : page;

    private async ValueTask DriveAsync(LeasedUrl leased, VisitMachine machine, BodyPermit permit, CancellationToken stop)
    {
        while (machine.State is not (VisitState.Deferred or VisitState.Done))
        {
            var (task, subject) = (machine.Progress, machine.Subject);
            switch (machine.State)
            {
                case VisitState.Fetching:
                    var request = new FetchRequest(subject)
                    {
                        Validators = task.Validators,
                        IsSitemap = task.IsSitemap,
                        SkipsBody = _plan.OnlyChecks(task) && !_plan.Request.CheckFragments,
                        IsPaced = machine.IsPaced,
                        Permit = permit,
                    };
                    machine.OnResponse(await _cookies.FetchAsync(request, stop).ConfigureAwait(false), _cookies.AreUsed);
                    break;
                case VisitState.LookingUp:
                    var wasReached = _targets.Contains(subject.Text);
                    machine.OnLookUp(await _claims.IsTakenAsync(subject, task.Url, wasReached, stop).ConfigureAwait(false), wasReached);
                    break;
                case VisitState.Claiming:
                    machine.OnClaim(await _claims.ClaimAsync(leased, task, stop).ConfigureAwait(false));
                    break;
                default:
                    // A target that this node has reached is traced too, because the visit that reached it may not have stored its page.
                    machine.OnTrace(await _claims.TraceAsync(task.Url, subject, _redirectsMax, stop).ConfigureAwait(false));
                    break;
            }
        }
    }

    /// <summary>Extracts the items, the sitemaps and the links of a response, and returns the decision that ends the lease.</summary>
    private async ValueTask<CrawlDecision> ReadAsync(
        LeasedUrl leased,
        Visit visit,
        SiteRules site,
        BodyPermit permit,
        CancellationToken stop
    )
    {
        var task = leased.Task;
        if (_processor is not null && visit.IsPage && _plan.Scope.Extracts(visit.FinalUrl))
        {
            visit = visit with { Extract = await _processor.ProcessAsync(task, visit, stop).ConfigureAwait(false) };
        }

        var page = TryRead(task, visit, permit);
        if (page is null)
        {
            await permit.HoldAsync(isLarge: true).ConfigureAwait(false);
            page = PageReader.Read(task.Url, visit, _plan.Reading, task.IsSitemap);
        }

        (page, var sitemaps) = SitemapLinks.Split(_plan, task, page, site.Sitemaps);
        if (sitemaps.Length > 0 && await _claims.AddSitemapsAsync(sitemaps, stop).ConfigureAwait(false) is > 0 and var refused)
        {
            page = page with { Skipped = page.Skipped with { Sitemaps = (uint)refused } };
        }

        var isGuess = task.SitemapLevel == 1 || (task.SitemapLevel == 2 && site.GuessesSitemap && task.Url.PathAndQuery is "/sitemap.xml");
        return Step.Decide(leased, visit, WithFragments(page, visit) with { IsGuess = isGuess }, site.Rules);
    }

    /// <summary>
    /// Reads the links of a page. Links that fill several replicated commands take as much memory as a large body, so they need the node's
    /// single permit for a large body. If another visit holds that permit, returns null, so that the links are not kept in memory while the
    /// caller waits for it.
    /// </summary>
    private PageLinks? TryRead(UrlTask task, Visit visit, BodyPermit permit)
    {
        var page = PageReader.Read(task.Url, visit, _plan.Reading, task.IsSitemap);
        var links = page.Links.Concat((visit.Extract.Links ?? []).Select(static link => link.Url));
        var isSmall =
            page.Links.Count + (visit.Extract.Links?.Count ?? 0) <= CrawlLimits.CommandLinksMax
            && links.Sum(link => (2L * link.Text.Length) + task.Url.Text.Length) <= CrawlLimits.CommandLinkBytesMax;
        return isSmall || permit.TryHoldLarge() ? page : null;
    }
}
