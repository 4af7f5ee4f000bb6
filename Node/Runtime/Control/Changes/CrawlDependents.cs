using Wetware.Core;
using Wetware.Host.Services.Queues;
using Wetware.Host.Sessions;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Health;

namespace Wetware.Host.Control.Changes;

/// <summary>Finds the crawls whose owners lose access through a change. Their state is replicated, so they depend on no node.</summary>
/// <param name="keys">The internal keys that store crawls. A node has them even without the crawling module.</param>
internal sealed class CrawlDependents(ReservedKeys keys) : IDependents
{
    public Task<IEnumerable<Effect>> AssessAsync(NodeLoss loss, CancellationToken stop) => Task.FromResult<IEnumerable<Effect>>([]);

    public async Task<IEnumerable<Effect>> AssessAsync(AccessChange change, CancellationToken stop)
    {
        var stored = change.Excluded.Count == 0 ? [] : await keys.ListAsync("status/").WaitAsync(stop).ConfigureAwait(false);
        return from crawl in stored.Select(static key => CrawlStatusCodec.Decode(key.Value))
            join account in change.Excluded on crawl.Account equals SessionRights.NumberOf(account)
            select Describe(crawl, account);
    }

    public Task DrainAsync(PeerId node, CancellationToken stop) => Task.CompletedTask;

    private static Effect Describe(CrawlStatus crawl, PeerId account) =>
        new(
            EffectKind.Dependent,
            crawl.HasEnded ? ConditionSeverity.Info : ConditionSeverity.Warning,
            $"crawl {crawl.Id}",
            $"crawl {crawl.Id} of peer {account} {(crawl.HasEnded ? "keeps its results" : "continues")}, and only operators can reach it"
        )
        {
            Remedy = crawl.HasEnded ? "" : $"'ww crawl cancel {crawl.Id}' ends it",
        };
}
