using Wetware.Core;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Visits a URL: checks robots.txt, waits until the host may be asked, fetches, and does the same for each redirect. Redirects must stay in
/// scope. Safe for concurrent use; the workers of a node share one visitor.
/// </summary>
public sealed class Visitor
{
    private readonly IFetcher _fetcher;
    private readonly FetcherOptions _options;
    private readonly TimeProvider _time;
    private readonly HostGate _hosts;
    private readonly RobotsGate _robots;

    /// <summary>Makes a visitor with its own robots cache and politeness.</summary>
    public Visitor(IFetcher fetcher, FetcherOptions options, TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        _fetcher = fetcher;
        _options = options;
        _time = time ?? TimeProvider.System;
        _hosts = new HostGate(options, _time);
        _robots = new RobotsGate(fetcher, options, _hosts, _time);
    }

    /// <summary>Visits the URL of a task.</summary>
    /// <returns>The outcome. A failure is a <see cref="FetchProblem"/>, not an exception.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async ValueTask<Visit> VisitAsync(UrlTask task, CrawlScope scope, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(task);
        ArgumentNullException.ThrowIfNull(scope);
        var at = (ulong)_time.GetUtcNow().ToUnixTimeMilliseconds();
        var started = _time.GetTimestamp();
        var visit = await FollowAsync(task, scope, cancellationToken).ConfigureAwait(false);
        return visit with { FetchedAt = at, ElapsedMilliseconds = (uint)_time.GetElapsedTime(started).TotalMilliseconds };
    }

    private async ValueTask<Visit> FollowAsync(UrlTask task, CrawlScope scope, CancellationToken cancellationToken)
    {
        var url = task.Url;
        HashSet<CanonicalUrl>? visited = null;
        for (var redirects = 0; ; redirects++)
        {
            var response = await HopAsync(url, cancellationToken).ConfigureAwait(false);
            var visit = Visit.Of(url, response, redirects);
            if (!response.IsRedirect)
            {
                return visit;
            }

            visited ??= [];
            var isNew = visited.Add(url);
            Invariant.Check(isNew && redirects <= _options.RedirectsMax);
            if (!CanonicalUrl.TryResolve(url, response.Location, out var next))
            {
                return visit with { Problem = FetchProblem.RedirectBroken };
            }

            if (response.ChangedCookies)
            {
                visited.Clear();
            }

            var problem =
                visited.Contains(next) ? FetchProblem.RedirectLoop
                : redirects == _options.RedirectsMax ? FetchProblem.RedirectsTooMany
                : !scope.Contains(next, task.Depth) ? FetchProblem.OutOfScope
                : FetchProblem.None;
            if (problem != FetchProblem.None)
            {
                return visit with { Problem = problem };
            }

            url = next;
        }
    }

    private async ValueTask<FetchResponse> HopAsync(CanonicalUrl url, CancellationToken cancellationToken)
    {
        var rules = await _robots.RulesAsync(url, cancellationToken).ConfigureAwait(false);
        if (!rules.Allows(url.PathAndQuery))
        {
            return new FetchResponse { Problem = rules.Refusal };
        }

        await _hosts.EnterAsync(url.Authority, rules.CrawlDelayMilliseconds, cancellationToken).ConfigureAwait(false);
        try
        {
            return await _fetcher.FetchAsync(url, FetchPurpose.Page, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _hosts.Leave(url.Authority);
        }
    }
}
