using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Fetches with the cookies of a crawl. Those of each host are the value of a key, so that all nodes send the same. They are stored before
/// the links of their response. Safe for concurrent use.
/// </summary>
internal sealed class SharedCookies(CrawlPlan plan, ICrawlStore store, IFetcher fetcher, TimeProvider time) : IFetcher
{
    /// <summary>Attempts to store a cookie while other responses of its host store theirs. Then it is dropped.</summary>
    private const int AttemptsMax = 16;

    private readonly byte[] _prefix = Encoding.UTF8.GetBytes(plan.Keys + "cookies/");
    private volatile bool _areUsed;

    /// <summary>Whether this node knows that the crawl has a cookie.</summary>
    public bool AreUsed => _areUsed;

    /// <summary>Learns whether the crawl has any cookie. Call it once for each batch of leases, before their requests.</summary>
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
        var stored = _areUsed ? await store.GetAsync(KeyOf(url), cancellationToken).ConfigureAwait(false) : null;
        request = stored is null ? request : request with { Cookies = JarOf(stored).HeaderFor(url) };
        var response = await fetcher.FetchAsync(request, cancellationToken).ConfigureAwait(false);
        if (!plan.Request.Fetch.Cookies || response.Headers["Set-Cookie"] is null)
        {
            return response;
        }

        _areUsed = true;
        var isNew = false;
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var jar = JarOf(stored);
            // If responses overlap, either value of a cookie can be the last. So only a new name is worth another attempt.
            var (hasNewName, value) = (jar.Take(url, response.Headers), jar.Encode());
            isNew |= hasNewName;
            var isNeeded = (attempt == 0 || hasNewName) && !value.AsSpan().SequenceEqual(stored.GetValueOrDefault().Value.Span);
            if (!isNeeded || await TryStoreAsync(KeyOf(url), stored?.Revision ?? 0, value, cancellationToken).ConfigureAwait(false))
            {
                break;
            }

            stored = await store.GetAsync(KeyOf(url), cancellationToken).ConfigureAwait(false);
        }

        return response with
        {
            ChangedCookies = true,
            HasNewCookie = isNew,
        };
    }

    private byte[] KeyOf(CanonicalUrl url) => [.. _prefix, .. Encoding.UTF8.GetBytes(url.Host)];

    private CookieJar JarOf(KeyValue? stored) => new(stored.GetValueOrDefault().Value.Span, time.GetUtcNow());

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
