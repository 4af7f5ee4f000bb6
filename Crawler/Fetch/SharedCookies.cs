using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Fetches with the cookies of a crawl. The cookies of each host or domain are stored under a replicated key, so that all nodes send the
/// same ones. A response's cookies are stored before its links are queued, so the requests for those links carry them. Safe for concurrent
/// use.
/// </summary>
internal sealed class SharedCookies(CrawlPlan plan, ICrawlStore store, IFetcher fetcher, TimeProvider time) : IFetcher
{
    /// <summary>
    /// The maximum number of attempts to store a cookie while other responses from its host change the same key. After the last attempt,
    /// the cookie is dropped.
    /// </summary>
    private const int AttemptsMax = 16;

    private readonly byte[] _prefix = Encoding.UTF8.GetBytes($"{plan.Keys}cookies{plan.CookieJar}/");
    private volatile bool _areUsed;

    /// <summary>Whether this node knows that the crawl has a cookie.</summary>
    public bool AreUsed => _areUsed;

    /// <summary>
    /// Whether cookies can be stored per domain. Nodes at cluster level 1 (the first version of the replicated behaviour) look only for the
    /// cookies of a host.
    /// </summary>
    private bool HasDomains => plan.Request.Level >= Protocol.FeatureLevel.CrawlOptions;

    /// <summary>
    /// Checks whether the crawl has any cookie. Call it once for each batch of URLs that is taken from the crawl's queue, before they are
    /// requested.
    /// </summary>
    /// <exception cref="WetwareException">The queues did not answer.</exception>
    public async Task CatchUpAsync()
    {
        if (
            plan.Request.Fetch.Cookies
            && !_areUsed
            && await store.GetAsync(_prefix, CancellationToken.None).ConfigureAwait(false) is not null
        )
        {
            _areUsed = true;
        }
    }

    public async ValueTask<FetchResponse> FetchAsync(FetchRequest request, CancellationToken cancellationToken)
    {
        var url = request.Url;
        var stored = _areUsed
            ? await Task.WhenAll(DomainsOf(url).Select(domain => store.GetAsync(KeyOf(domain), cancellationToken))).ConfigureAwait(false)
            : [];
        if (Array.Exists(stored, static one => one is not null))
        {
            var jar = JarOf(stored[0], url.Host);
            foreach (var above in stored.Zip(DomainsOf(url), JarOf).Skip(1))
            {
                jar.Inherit(above);
            }

            request = request with { Cookies = jar.HeaderFor(url), Jar = jar };
        }

        var response = await fetcher.FetchAsync(request, cancellationToken).ConfigureAwait(false);
        if (!plan.Request.Fetch.Cookies || response.Headers["Set-Cookie"] is null)
        {
            return response;
        }

        _areUsed = true;
        var isNew = false;
        foreach (var (i, domain) in DomainsOf(url).Index())
        {
            isNew |= await TakeAsync(url, response.Headers, domain, stored.ElementAtOrDefault(i), cancellationToken).ConfigureAwait(false);
        }

        return response with
        {
            ChangedCookies = true,
            HasNewCookie = isNew,
        };
    }

    /// <summary>Stores the cookies of a response that belong to one domain. Returns whether one of them has a new name.</summary>
    private async Task<bool> TakeAsync(CanonicalUrl url, ResponseHeaders headers, string domain, KeyValue? stored, CancellationToken stop)
    {
        var isNew = false;
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var jar = JarOf(stored, domain);
            // If responses overlap, either one's value for a cookie may win. So after a conflict, only a cookie with a new name is worth
            // another attempt.
            var (hasNewName, value) = (jar.Take(url, headers, HasDomains ? domain : null), jar.Encode());
            isNew |= hasNewName;
            var isNeeded = (attempt == 0 || hasNewName) && !value.AsSpan().SequenceEqual(stored.GetValueOrDefault().Value.Span);
            if (!isNeeded || await TryStoreAsync(KeyOf(domain), stored?.Revision ?? 0, value, stop).ConfigureAwait(false))
            {
                break;
            }

            stored = await store.GetAsync(KeyOf(domain), stop).ConfigureAwait(false);
        }

        return isNew;
    }

    private IEnumerable<string> DomainsOf(CanonicalUrl url) => HasDomains ? CookieJar.DomainsOf(url) : [url.Host];

    private byte[] KeyOf(string domain) => [.. _prefix, .. Encoding.UTF8.GetBytes(domain)];

    private CookieJar JarOf(KeyValue? stored, string domain) =>
        new(stored.GetValueOrDefault().Value.Span, time.GetUtcNow()) { Domain = domain, Given = plan.Request.Fetch.GivenCookies };

    private async Task<bool> TryStoreAsync(byte[] key, ulong revision, byte[] value, CancellationToken cancellationToken)
    {
        Invariant.Check(key.Length <= QueueLimits.KeyNameBytesMax && value.Length <= QueueLimits.ValueBytesMax);
        var swap = QueueCommand.Transact(
            plan.Guard,
            QueueOperation.Expect(key, revision),
            QueueOperation.Put(key, value),
            QueueOperation.Put(_prefix, default)
        );
        return (await store.ExecuteAsync(swap, cancellationToken).ConfigureAwait(false)).Status != QueueStatus.KeyChanged;
    }
}
