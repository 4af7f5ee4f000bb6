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
    private readonly SessionPages _sessions = new();

    /// <summary>Pages that this node has reached by redirects. The frontier does not know them.</summary>
    private readonly KnownUrls _targets = new();

    public Visitor(CrawlPlan plan, ICrawlStore store, IFetcher fetcher, FetcherOptions options, IItemProcessor? processor = null)
    {
        (_plan, _store, _redirectsMax, _processor) = (plan, store, options.RedirectsMax, processor);
        Step = new CrawlStep(plan);
        Cookies = new SharedCookies(plan, store, fetcher, _time);
        _robots = new SharedRobots(plan, Step, store, Cookies, _time);
    }

    public CrawlStep Step { get; }

    public SharedCookies Cookies { get; }

    /// <summary>Called when a result is stored.</summary>
    public void Learn(PageItem item)
    {
        if (item is { Outcome: PageOutcome.Page, Redirects: > 0 })
        {
            _targets.Add(item.FinalUrl);
        }
    }

    /// <summary>Visits a URL, and says how its lease ends.</summary>
    /// <param name="turn">The URL.</param>
    /// <param name="now">The replicated clock at the start of the lease.</param>
    /// <param name="permit">Pays for the memory of the body.</param>
    /// <param name="cancellationToken">Cancels the visit.</param>
    /// <exception cref="WetwareException">The queues did not answer.</exception>
    public async ValueTask<CrawlDecision> VisitAsync(Turn turn, ulong now, BodyPermit permit, CancellationToken cancellationToken)
    {
        var (site, instead) = await _robots.FindAsync(turn, now, cancellationToken).ConfigureAwait(false);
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

        return Step.Decide(turn, visit, site.Rules);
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
                return (visit, null);
            }

            var problem =
                !CanonicalUrl.TryResolve(url, response.Location, out var next) ? FetchProblem.RedirectBroken
                // A wall can lead back some steps after it has set its cookie, so a URL then gets a second request.
                : RequestsFor(task, next) > (Cookies.AreUsed ? 1 : 0) && !response.ChangedCookies ? FetchProblem.RedirectLoop
                : task.Hops.Count >= _redirectsMax ? FetchProblem.RedirectsTooMany
                : !_plan.Scope.Contains(next, task.Depth) ? FetchProblem.OutOfScope
                : !response.HasNewCookie
                && RequestsFor(task, next) == 0
                && await IsKnownAsync(task, next, cancellationToken).ConfigureAwait(false)
                    ? FetchProblem.RedirectKnown
                : FetchProblem.None;
            if (problem != FetchProblem.None)
            {
                var isNamed = problem is FetchProblem.OutOfScope or FetchProblem.RedirectKnown;
                return (visit with { Problem = problem, FinalUrl = isNamed ? next! : url }, null);
            }

            Invariant.Check(next is not null);
            task = task with { Hops = [.. task.Hops, next] };
            if (next.Origin != url.Origin || isPaced || !rules.Allows(next.PathAndQuery))
            {
                return (visit, task);
            }
        }
    }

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
