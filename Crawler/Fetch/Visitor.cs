using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Uses the turn of a URL: checks robots.txt and traps, fetches, and follows the redirects that need not wait. Safe for concurrent use.
/// </summary>
internal sealed class Visitor
{
    private readonly CrawlPlan _plan;
    private readonly IFetcher _fetcher;
    private readonly int _redirectsMax;
    private readonly IItemProcessor? _processor;
    private readonly TimeProvider _time = TimeProvider.System;
    private readonly SharedRobots _robots;

    public Visitor(CrawlPlan plan, ICrawlStore store, IFetcher fetcher, FetcherOptions options, IItemProcessor? processor = null)
    {
        (_plan, _fetcher, _redirectsMax, _processor) = (plan, fetcher, options.RedirectsMax, processor);
        Step = new CrawlStep(plan);
        _robots = new SharedRobots(plan, Step, store, fetcher, _time);
    }

    public CrawlStep Step { get; }

    /// <summary>Visits a URL, and says how its lease ends.</summary>
    /// <param name="turn">The URL.</param>
    /// <param name="now">The replicated clock at the start of the lease.</param>
    /// <param name="cancellationToken">Cancels the visit.</param>
    /// <exception cref="WetwareException">The queues did not answer.</exception>
    public async ValueTask<CrawlDecision> VisitAsync(Turn turn, ulong now, CancellationToken cancellationToken)
    {
        var (site, instead) = await _robots.FindAsync(turn, now, cancellationToken).ConfigureAwait(false);
        if (site is null)
        {
            return instead!;
        }

        var (task, today, started) = (turn.Task, _time.GetUtcNow(), _time.GetTimestamp());
        var at = (ulong)today.ToUnixTimeMilliseconds();
        var problem = site.Rules.Allows(task.Target.PathAndQuery) ? site.Problem : FetchProblem.RobotsDisallow;
        var trap = _plan.Request.AllowTraps ? null : Traps.Find(task, today.Year);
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

        var (visit, next) = await FollowAsync(task, site.Rules, cancellationToken).ConfigureAwait(false);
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
    private async ValueTask<(Visit Visit, UrlTask? Next)> FollowAsync(UrlTask task, RobotsRules rules, CancellationToken cancellationToken)
    {
        Exchange[] exchanges = [];
        while (true)
        {
            var url = task.Target;
            var response = await _fetcher
                .FetchAsync(new(url) { Validators = task.Validators, Cookies = task.Cookies }, cancellationToken)
                .ConfigureAwait(false);
            exchanges = response.Exchange is { } exchange ? [.. exchanges, exchange] : exchanges;
            var visit = Visit.Of(url, response, task.Hops.Count) with { Exchanges = exchanges };
            if (!response.IsRedirect)
            {
                return (visit, null);
            }

            var problem =
                !CanonicalUrl.TryResolve(url, response.Location, out var next) ? FetchProblem.RedirectBroken
                : (next.Equals(task.Url) || task.Hops.Contains(next)) && !response.ChangedCookies ? FetchProblem.RedirectLoop
                : task.Hops.Count >= _redirectsMax ? FetchProblem.RedirectsTooMany
                : !_plan.Scope.Contains(next, task.Depth) ? FetchProblem.OutOfScope
                : FetchProblem.None;
            if (problem != FetchProblem.None)
            {
                return (visit with { Problem = problem }, null);
            }

            Invariant.Check(next is not null);
            task = task with { Hops = [.. task.Hops, next], Cookies = response.Cookies };
            if (next.Origin != url.Origin || _plan.DelayAfter(rules, 0) > 0 || !rules.Allows(next.PathAndQuery))
            {
                return (visit, task);
            }
        }
    }
}
