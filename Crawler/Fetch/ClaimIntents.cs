using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>
/// An intent is a key that a visit writes before it claims a redirect's target (see <see cref="SharedClaims"/>). It holds the task with the
/// redirects up to that target, so that a later lease of the same message finds the claim even if the site has changed.
/// </summary>
internal sealed class ClaimIntents(CrawlPlan plan, ICrawlStore store)
{
    public QueueOperation Put(LeasedUrl leased, UrlTask progress) =>
        QueueOperation.Put(KeyOf(leased, progress), CrawlCodec.Encode(progress));

    /// <summary>
    /// Deletes an intent in the transaction that stores its task's result. Only the first partition shares transactions with the keys, so
    /// the intents of the others stay until the crawl ends, as the claims do.
    /// </summary>
    public CrawlDecision WithDeletion(CrawlDecision decision, LeasedUrl leased, UrlTask progress)
    {
        if (decision.Item is null || leased.Partition > 0 || progress.Hops.Count == 0)
        {
            return decision;
        }

        var delete = QueueOperation.Delete(KeyOf(leased, progress));
        return decision with { Command = QueueCommand.Transact([.. decision.Command.Operations, delete]) };
    }

    /// <summary>Returns the intents of a message's earlier leases.</summary>
    public async Task<List<UrlTask>> ListAsync(LeasedUrl leased, CancellationToken stop)
    {
        var prefix = Encoding.UTF8.GetBytes(PrefixOf(leased));
        var intents = new List<UrlTask>();
        ReadOnlyMemory<byte> after = default;
        while (true)
        {
            var query = QueueQuery.List(prefix, after, isReserved: true);
            var answer = await store.AskAsync(query, isLinear: true).WaitAsync(stop).ConfigureAwait(false);
            foreach (var intent in answer.Keys)
            {
                var isValid = CrawlCodec.TryDecodeTask(intent.Value, out var progress);
                Invariant.Check(isValid);
                intents.Add(progress!);
                after = intent.Key;
            }

            if (answer.IsLast || answer.Keys.Count == 0)
            {
                return intents;
            }
        }
    }

    private string PrefixOf(LeasedUrl leased) =>
        string.Create(CultureInfo.InvariantCulture, $"{plan.Keys}intents/{leased.Partition}/{leased.Lease.Token.Offset}/");

    private byte[] KeyOf(LeasedUrl leased, UrlTask progress)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(progress.Target.Text));
        return Encoding.UTF8.GetBytes(PrefixOf(leased) + Convert.ToHexString(hash, 0, SharedClaims.HashBytes));
    }
}
