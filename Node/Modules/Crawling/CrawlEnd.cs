using Wetware.Core;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Detects that a crawl has no work left. Each URL or result is in a frontier (a queue of waiting URLs) or an outbox (a queue of messages
/// for another Raft group) until the next queue has it. The groups cannot be read at one moment, so they are read twice. If all queues were
/// empty both times and accepted nothing between, they were empty together (Mattern, "Algorithms for distributed termination detection",
/// 1987).
/// </summary>
internal static class CrawlEnd
{
    public static async Task<bool> IsReachedAsync(CrawlStore store, CrawlStatus crawl)
    {
        var names = new HashSet<string>(StringComparer.Ordinal) { CrawlNames.Urls(crawl.Id) };
        foreach (var name in (string[])[CrawlNames.Urls(crawl.Id), CrawlNames.Results(crawl.Id), CrawlNames.Archive(crawl.Id)])
        {
            var targets = await store.FindAllAsync(name, crawl.Partitions, isLinear: true).ConfigureAwait(false);
            names.UnionWith(targets.Select(static target => Outbox.NameFor(target.Id)));
        }

        return await AcceptedAsync(store, crawl.Partitions, names).ConfigureAwait(false) is { } first
            && first == await AcceptedAsync(store, crawl.Partitions, names).ConfigureAwait(false);
    }

    /// <summary>The total number of messages that the named queues have ever accepted; null if any of them is not empty.</summary>
    private static async Task<ulong?> AcceptedAsync(CrawlStore store, uint partitions, HashSet<string> names)
    {
        Invariant.Check(partitions > 0);
        var asked = Enumerable
            .Range(0, (int)partitions)
            .Select(i => store.AskAsync(QueueQuery.Queues.In(CrawlStore.GroupOf(i)), isLinear: true));
        var groups = await Task.WhenAll(asked).ConfigureAwait(false);
        var queues = groups.SelectMany(static group => group.Queues).Where(queue => names.Contains(queue.Name)).ToList();
        return queues.Exists(static queue => queue.Stats.Open > 0)
            ? null
            : queues.Aggregate(0UL, static (sum, queue) => sum + queue.Stats.Accepted);
    }
}
