using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// Decides across all nodes which task (a queued URL) stores the result for a URL that the frontier (the crawl's URL queue) cannot
/// deduplicate by itself: the target of redirects, or a sitemap. Such a URL has a claim, a replicated key that names the task that owns the
/// URL. The owner reports the URL, which means that it stores the URL's result. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A page that is reached only by links has no claim, so the absence of a claim does not show that a URL is free. A redirected task
/// therefore first writes a tentative claim, then asks the frontier, and confirms the claim only if the frontier does not have the URL. If
/// a link adds the URL to the frontier later, that new task finds the claim: it yields to a confirmed one, and takes over a tentative one.
/// </remarks>
internal sealed class SharedClaims(CrawlPlan plan, ICrawlStore store)
{
    public const int HashBytes = 16;

    /// <summary>The number of sitemaps in one transaction, chosen so that even the longest URLs fit.</summary>
    private const int BatchMax = 128;

    /// <summary>This key exists once the crawl has any claim. Until then, tasks need not look for claims on their URLs.</summary>
    private readonly byte[] _marker = Encoding.UTF8.GetBytes(plan.Keys + "claims/");
    private readonly byte[] _sitemaps = Encoding.UTF8.GetBytes(plan.Keys + "sitemaps");
    private volatile bool _areUsed;

    /// <summary>The first byte of a claim. The hash of its owner follows.</summary>
    public enum Kind : byte
    {
        None = 0,
        Tentative = 1,
        Page = 2,
        Sitemap = 3,
    }

    public ClaimIntents Intents { get; } = new(plan, store);

    /// <summary>
    /// Checks whether the crawl has any claim. Call it once for each batch of URLs that is taken from the frontier, before they are
    /// requested.
    /// </summary>
    /// <exception cref="WetwareException">The queues did not answer.</exception>
    public async Task CatchUpAsync()
    {
        if (!_areUsed && await store.GetAsync(_marker, CancellationToken.None).ConfigureAwait(false) is not null)
        {
            _areUsed = true;
        }
    }

    /// <summary>
    /// For a URL from the frontier, returns the kind of claim that another task has on it; <c>None</c> if this task may report it. Takes
    /// over a tentative claim.
    /// </summary>
    public async ValueTask<Kind> FindRivalAsync(CanonicalUrl url, CancellationToken stop)
    {
        while (_areUsed && await store.GetAsync(KeyOf(url), stop).ConfigureAwait(false) is { } claim && !Owns(url, claim))
        {
            if (KindOf(claim) != Kind.Tentative)
            {
                return KindOf(claim);
            }

            await TrySetAsync(url, claim.Revision, Kind.Page, url, stop).ConfigureAwait(false);
        }

        return Kind.None;
    }

    /// <summary>Whether a redirect's <c>target</c> is or will be reported by a task other than the one for <c>url</c>.</summary>
    /// <remarks>Even if other tasks have reached the target, this task may own it from an earlier attempt that crashed.</remarks>
    public async Task<bool> IsTakenAsync(CanonicalUrl target, CanonicalUrl url, bool wasReached, CancellationToken stop) =>
        _areUsed && await store.GetAsync(KeyOf(target), stop).ConfigureAwait(false) is { } claim && KindOf(claim) != Kind.Tentative
            ? !Owns(url, claim)
            : wasReached || await IsInFrontierAsync(target, stop).ConfigureAwait(false);

    /// <summary>Whether an earlier lease of this message may have won a claim without storing the page.</summary>
    public bool NeedsRecovery(LeasedUrl leased) => _areUsed && leased.Lease.Token.Lease > 1;

    /// <summary>
    /// Returns the task with its redirects up to the page that an earlier lease has claimed; null for none. The answer is final, even if
    /// the visit of that lease still runs.
    /// </summary>
    /// <remarks>
    /// A visit writes its intent, learns the revision of the tentative claim, checks its lease, and confirms that revision. If it pauses
    /// before the check, the check fails. If it pauses after it, this method sees the intent and changes the revision.
    /// </remarks>
    public async Task<UrlTask?> RecoverAsync(LeasedUrl leased, CancellationToken stop)
    {
        foreach (var intent in await Intents.ListAsync(leased, stop).ConfigureAwait(false))
        {
            if (await FenceAsync(intent.Target, intent.Url, stop).ConfigureAwait(false))
            {
                return intent;
            }
        }

        return null;
    }

    /// <summary>
    /// Claims the target of a visit's redirects, and returns whether the task may report the page. A task has one result, so it wins no
    /// other page while it has a claim from an earlier lease.
    /// </summary>
    /// <exception cref="OperationCanceledException">The lease has ended.</exception>
    public async Task<bool> ClaimAsync(LeasedUrl leased, UrlTask progress, CancellationToken stop)
    {
        var (target, url) = (progress.Target, progress.Url);
        if (leased.Claimed is { } claimed)
        {
            return claimed.Target.Equals(target);
        }

        var intent = Intents.Put(leased, progress);
        var revision = await TrySetAsync(target, 0, Kind.Tentative, url, stop, intent).ConfigureAwait(false);
        while (true)
        {
            if (revision is null)
            {
                var claim = await store.GetAsync(KeyOf(target), stop).ConfigureAwait(false) ?? throw Failure(QueueStatus.QueueUnknown);
                if (KindOf(claim) != Kind.Tentative)
                {
                    return Owns(url, claim);
                }

                // The task that wrote the tentative claim may have died, so any task may confirm it as its own.
                revision = claim.Revision;
                await TryAsync([intent], stop).ConfigureAwait(false);
            }

            if (await IsInFrontierAsync(target, stop).ConfigureAwait(false))
            {
                return false;
            }

            await CheckLeaseAsync(leased, stop).ConfigureAwait(false);
            if (await TrySetAsync(target, revision.Value, Kind.Page, url, stop).ConfigureAwait(false) is not null)
            {
                return true;
            }

            revision = null;
        }
    }

    /// <summary>
    /// Records that <c>url</c> redirects to <c>target</c>, which another task reports, and returns whether such records form a loop.
    /// Example: A redirects to B and B to A, and each task leaves the page to the other. Each task writes its record before it reads, so
    /// the later one sees the whole loop.
    /// </summary>
    public async Task<bool> TraceAsync(CanonicalUrl url, CanonicalUrl target, int stepsMax, CancellationToken stop)
    {
        var (own, next) = (HashOf(url), HashOf(target));
        await TryAsync([QueueOperation.Put(KeyOf("redirects/", own), next)], stop).ConfigureAwait(false);
        HashSet<string> seen = [with(StringComparer.Ordinal), Convert.ToHexString(own)];
        while (seen.Add(Convert.ToHexString(next)))
        {
            if (seen.Count > stepsMax + 1 || await store.GetAsync(KeyOf("redirects/", next), stop).ConfigureAwait(false) is not { } step)
            {
                return false;
            }

            next = step.Value.ToArray();
        }

        return true;
    }

    /// <summary>
    /// Adds the sitemaps that the crawl does not have yet. They enter the frontier without deduplication keys, so that they do not count
    /// against the limits on pages.
    /// </summary>
    /// <returns>The number of sitemaps that were refused because of the limit.</returns>
    public async Task<int> AddSitemapsAsync(IEnumerable<UrlTask> sitemaps, CancellationToken stop)
    {
        var refused = 0;
        foreach (var batch in sitemaps.DistinctBy(task => Frontier.KeyOf(plan.Request, task.Url), StringComparer.Ordinal).Chunk(BatchMax))
        {
            int? left;
            while ((left = await TryAddAsync(batch, stop).ConfigureAwait(false)) is null)
            {
                stop.ThrowIfCancellationRequested();
            }

            refused += left.Value;
        }

        return refused;
    }

    private static Kind KindOf(KeyValue claim) => (Kind)claim.Value.Span[0];

    private static WetwareException Failure(QueueStatus status) =>
        new(FailureReason.Unavailable, $"the queues answered {status} to a claim of a crawl");

    /// <summary>Returns whether the task of <c>url</c> has won <c>target</c>. If not, a confirmation that is under way will fail.</summary>
    private async Task<bool> FenceAsync(CanonicalUrl target, CanonicalUrl url, CancellationToken stop)
    {
        while (await store.GetAsync(KeyOf(target), stop).ConfigureAwait(false) is { } claim)
        {
            if (KindOf(claim) != Kind.Tentative)
            {
                return Owns(url, claim);
            }

            if (await TrySetAsync(target, claim.Revision, Kind.Tentative, url, stop).ConfigureAwait(false) is not null)
            {
                break;
            }
        }

        return false;
    }

    /// <summary>The check is a transaction of its own, because the lease and the claims can be in different placement groups.</summary>
    private async Task CheckLeaseAsync(LeasedUrl leased, CancellationToken stop)
    {
        var extend = QueueOperation.Extend(plan.UrlsOf(leased), leased.Lease.Token, leased.VisibilityMilliseconds);
        var reply = await store.ExecuteAsync(QueueCommand.Transact(extend), stop).ConfigureAwait(false);
        if (reply.Status != QueueStatus.Ok)
        {
            throw reply.Status == QueueStatus.LeaseLost ? new OperationCanceledException("the lease has ended") : Failure(reply.Status);
        }
    }

    private async Task<int?> TryAddAsync(UrlTask[] batch, CancellationToken stop)
    {
        var taken = await Task.WhenAll(batch.Select(IsKnownAsync)).ConfigureAwait(false);
        var fresh = batch.Where((_, i) => !taken[i]).ToArray();
        var counter = fresh.Length == 0 ? null : await store.GetAsync(_sitemaps, stop).ConfigureAwait(false);
        var count = counter is { } known ? BinaryPrimitives.ReadInt32LittleEndian(known.Value.Span) : 0;

        // The robots.txt files of the start sites have no referrer. They do not count against the limit; only the sitemaps that they lead
        // to do.
        var areSources = batch[0].Referrer.Length == 0;
        var added = fresh[..(areSources ? fresh.Length : Math.Min(fresh.Length, CrawlLimits.SitemapsMax - count))];
        var total = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(total, count + (areSources ? 0 : added.Length));
        QueueOperation[] add =
        [
            QueueOperation.Expect(_sitemaps, counter?.Revision ?? 0),
            QueueOperation.Put(_sitemaps, total),
            QueueOperation.Put(_marker, default),
            .. added.SelectMany(task => Set(task.Url, 0, Kind.Sitemap, owner: []).Append(plan.Resume(task))),
        ];
        return added.Length == 0 || await TryAsync(add, stop).ConfigureAwait(false) is not null ? fresh.Length - added.Length : null;

        async Task<bool> IsKnownAsync(UrlTask task) =>
            await store.GetAsync(KeyOf(task.Url), stop).ConfigureAwait(false) is not null
            || await IsInFrontierAsync(task.Url, stop).ConfigureAwait(false);
    }

    private async Task<bool> IsInFrontierAsync(CanonicalUrl url, CancellationToken stop)
    {
        var query = QueueQuery.Lanes(plan.UrlsOf(plan.LaneOf(url)), 0, Encoding.UTF8.GetBytes(Frontier.KeyOf(plan.Request, url)));
        return await store.AskAsync(query, isLinear: true).WaitAsync(stop).ConfigureAwait(false) is { Lanes.IsKnown: true };
    }

    /// <summary>Returns the new revision of the claim; null if it has changed meanwhile.</summary>
    private async Task<ulong?> TrySetAsync(
        CanonicalUrl url,
        ulong revision,
        Kind kind,
        CanonicalUrl owner,
        CancellationToken stop,
        params QueueOperation[] more
    )
    {
        _areUsed = true;
        var reply = await TryAsync([QueueOperation.Put(_marker, default), .. more, .. Set(url, revision, kind, HashOf(owner))], stop)
            .ConfigureAwait(false);
        return reply?.Outcomes[^1].Revision;
    }

    private QueueOperation[] Set(CanonicalUrl url, ulong revision, Kind kind, byte[] owner) =>
        [QueueOperation.Expect(KeyOf(url), revision), QueueOperation.Put(KeyOf(url), (byte[])[(byte)kind, .. owner])];

    /// <summary>Commits a transaction. Returns null if it failed because a key no longer has its expected revision.</summary>
    private async Task<QueueReply?> TryAsync(QueueOperation[] operations, CancellationToken stop)
    {
        var reply = await store.ExecuteAsync(QueueCommand.Transact([plan.Guard, .. operations]), stop).ConfigureAwait(false);
        return reply.Status == QueueStatus.Ok ? reply
            : reply.Status == QueueStatus.KeyChanged ? null
            : throw Failure(reply.Status);
    }

    private bool Owns(CanonicalUrl url, KeyValue claim) => claim.Value.Span[1..].SequenceEqual(HashOf(url));

    private byte[] HashOf(CanonicalUrl url) => SHA256.HashData(Encoding.UTF8.GetBytes(Frontier.KeyOf(plan.Request, url)))[..HashBytes];

    private byte[] KeyOf(CanonicalUrl url) => KeyOf("claims/", HashOf(url));

    private byte[] KeyOf(string folder, byte[] hash) =>
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{plan.Keys}{folder}{Convert.ToHexString(hash)}"));
}
