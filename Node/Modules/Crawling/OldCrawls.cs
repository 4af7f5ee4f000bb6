using System.Globalization;
using System.Text;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Migrates the crawls of earlier releases, which listed them in a queue and had no per-host rate limits. Such crawls end, and keep their
/// numbers and results.
/// </summary>
internal static class OldCrawls
{
    public const string Queue = "ww/crawls";

    public static async Task AdoptAsync(CrawlStore store, bool isLinear, CancellationToken cancellationToken)
    {
        if (
            await store.FindAsync(Queue, isLinear).ConfigureAwait(false) is null
            || await store.FindAsync(Queue, isLinear: true).ConfigureAwait(false) is not { } old
        )
        {
            return;
        }

        var last = Encoding.UTF8.GetBytes(old.Stats.Accepted.ToString(CultureInfo.InvariantCulture));
        List<QueueOperation> adopt = [CrawlStore.Expect(CrawlNames.Last, 0), CrawlStore.Put(CrawlNames.Last, last)];
        for (var id = 1UL; id <= old.Stats.Accepted; id++)
        {
            if (await store.FindAsync(CrawlNames.Results(id), isLinear: true).ConfigureAwait(false) is { Stats.Accepted: var results })
            {
                var found = (await store.FindAsync(CrawlNames.Urls(id), isLinear: false).ConfigureAwait(false))?.Stats.Accepted ?? 0;
                var specs = await store.AskAsync(QueueQuery.Scan(old.Id, id - 1, 1), isLinear: false).ConfigureAwait(false);
                var spec = (specs.Entries is [var entry] ? CrawlSpecCodec.Decode(entry.Payload) : null) ?? new([]);
                var status = new CrawlStatus(
                    id,
                    [.. spec.Seeds.Take(1)],
                    found == results ? CrawlState.Done : CrawlState.Cancelled,
                    0,
                    0,
                    found,
                    results,
                    0,
                    0
                )
                {
                    Account = spec.Account,
                };
                adopt.Add(CrawlStore.Put(CrawlNames.Status(id), CrawlStatusCodec.Encode(status)));
                adopt.Add(CrawlStore.Put(CrawlNames.Open(id), default));
            }
        }

        await store.TransactAsync(adopt, cancellationToken).ConfigureAwait(false);
        await store.DeleteKeysAsync(Queue + "/roms/", cancellationToken).ConfigureAwait(false);
        await store.DeleteKeysAsync(Queue + "/cancelled/", cancellationToken).ConfigureAwait(false);
        await store.DeleteAsync(old.Id, cancellationToken).ConfigureAwait(false);
    }
}
