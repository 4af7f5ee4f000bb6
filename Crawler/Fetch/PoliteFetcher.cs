using System.Collections.Concurrent;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Crawls;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Fetches single URLs as a crawl would: only if robots.txt allows it, and within the cluster-wide rate limits of their hosts. Safe for
/// concurrent use.
/// </summary>
internal sealed class PoliteFetcher(FetchSettings settings, ICrawlStore store, Network network, TimeProvider time) : IDisposable
{
    private const int SiteBytes = 200;

    /// <summary>
    /// The pause in milliseconds after a 429 without a Retry-After. An unreachable robots.txt is requested again after the same time.
    /// </summary>
    private const uint BackoffMilliseconds = 1000;

    private readonly HttpFetcher _fetcher = new(new FetcherOptions { Settings = settings }, time, network);
    private readonly ConcurrentDictionary<string, SiteRules> _sites = new(StringComparer.Ordinal);
    private readonly FairSemaphore<(ulong, bool)> _waiters = new(capacity: long.MaxValue, holdersPerKey: 1);
    private int _bytes;

    private ulong Now => (ulong)time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>
    /// Fetches a URL, without retries and without following redirects. It first fetches the site's robots.txt, unless that is cached. The
    /// returned body is valid until <c>memory</c> is disposed.
    /// </summary>
    /// <exception cref="WetwareException">The cluster, which stores the rate limits of hosts, did not answer.</exception>
    public async Task<Visit> FetchAsync(CanonicalUrl url, BodyPermit memory, CancellationToken stop)
    {
        var site = Known(url) ?? await ReadRobotsAsync(url, stop).ConfigureAwait(false);
        if (site is not null && !site.Rules.Allows(url.PathAndQuery))
        {
            return new Visit
            {
                FinalUrl = url,
                Problem = site.Rules.Refusal,
                Cause = site.Cause,
            };
        }

        var delay = site?.Rules.CrawlDelayMilliseconds ?? 0;
        var (permit, visit) = (new HostPermit(store, url, delay, time), (Visit?)null);
        if (site is null || !await permit.TakeAsync(_waiters, stop).ConfigureAwait(false))
        {
            return new Visit
            {
                FinalUrl = url,
                Problem = FetchProblem.Timeout,
                Cause = "the host is busy, or has asked for a rest",
            };
        }

        try
        {
            var request = new FetchRequest(url) { IsPaced = delay > 0, Permit = memory };
            return visit = Visit.Of(url, await SendAsync(permit, request, stop).ConfigureAwait(false), redirects: 0);
        }
        finally
        {
            await permit.ReleaseAsync(delay, visit).ConfigureAwait(false);
        }
    }

    public void Dispose() => _fetcher.Dispose();

    private SiteRules? Known(CanonicalUrl url) => _sites.GetValueOrDefault(url.Origin) is { } site && site.FreshUntil > Now ? site : null;

    /// <summary>Fetches the robots.txt of a page's site. Returns null if a host stays busy for too long to grant a request.</summary>
    private async Task<SiteRules?> ReadRobotsAsync(CanonicalUrl page, CancellationToken stop)
    {
        Invariant.Check(CanonicalUrl.TryResolve(page, "/robots.txt", out var url));
        for (var hops = 0; ; hops++)
        {
            var (permit, pause, visit) = (new HostPermit(store, url, delay: null, time), 0u, (Visit?)null);
            if (!await permit.TakeAsync(_waiters, stop).ConfigureAwait(false))
            {
                return null;
            }

            try
            {
                if (Known(page) is { } meanwhile)
                {
                    return meanwhile;
                }

                var response = await SendAsync(permit, new FetchRequest(url) { IsRobots = true }, stop).ConfigureAwait(false);
                visit = Visit.Of(url, response, hops);
                if (
                    !response.IsRedirect
                    || hops == Limits.RobotsRedirectsMax
                    || !CanonicalUrl.TryResolve(url, response.Location, out var next)
                )
                {
                    var site = Remember(page, response);
                    pause = site.Rules.CrawlDelayMilliseconds;
                    return site;
                }

                url = next;
            }
            finally
            {
                await permit.ReleaseAsync(pause, visit).ConfigureAwait(false);
            }
        }
    }

    private async Task<FetchResponse> SendAsync(HostPermit permit, FetchRequest request, CancellationToken stop)
    {
        var response = await permit.KeepAsync(_fetcher.FetchAsync(request, stop).AsTask(), stop).ConfigureAwait(false);
        return response is { Status: 429, RetryAfterMilliseconds: 0 }
            ? response with
            {
                RetryAfterMilliseconds = BackoffMilliseconds,
            }
            : response;
    }

    private SiteRules Remember(CanonicalUrl page, FetchResponse response)
    {
        if (Interlocked.Add(ref _bytes, SiteBytes + response.Body.Length) > CrawlLimits.RobotsCacheBytesMax)
        {
            Volatile.Write(ref _bytes, 0);
            _sites.Clear();
        }

        var rules = response.AsRobots(settings);
        var life = rules.IsUnreachable ? BackoffMilliseconds : Limits.RobotsCacheMilliseconds;
        return _sites[page.Origin] = new SiteRules(rules, response.Problem, Now + life, null) { Cause = response.Cause };
    }
}
