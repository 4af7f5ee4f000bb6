using System.Diagnostics.Metrics;
using Wetware.Client;
using Wetware.Host.Modules;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Host.Sessions;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// This node's part in crawls, and the HTTP requests of its programs. The crawler is not loaded until a crawl or such a request needs it.
/// </summary>
internal sealed class NodeCrawls(CrawlingModule module, NodePrograms programs, ModuleContext node) : ModuleInstance
{
    private readonly Lazy<Parts> _parts = new(() => Assemble(module, programs, node));

    public override string Name => "crawls";

    public override IEnumerable<Counter<long>> RareCounters => [Metrics.DescriptorWaits, Metrics.PagesRetried];

    public override IEnumerable<ISessionService> CreateServices() =>
        [
            new LazyService(ServiceNames.Crawls, session => new CrawlServer(
                _parts.Value.Book,
                _parts.Value.Starter,
                programs.Bytecode,
                session.Rights
            )),
            new LazyService(ServiceNames.Http, session => _parts.Value.Fetches.NewServer(session.Rights)),
        ];

    /// <summary>
    /// Runs the crawl workers, starting when the cluster gets its first crawl. When the node stops, they finish their current pages.
    /// </summary>
    public override async Task RunAsync(WetwareSession session, CancellationToken stopping)
    {
        var first = new FirstCrawl(node.Replica);
        node.Router.First.Replica.Post(first.Watch);
        var stopped = Task.Delay(Timeout.Infinite, stopping);
        if (await Task.WhenAny(stopped, first.Seen).ConfigureAwait(false) == first.Seen)
        {
            var runner = _parts.Value.Runner;
            runner.Start(node.Jobs);
            await stopped.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await runner.DisposeAsync().ConfigureAwait(false);
        }
    }

    public override ValueTask DisposeAsync()
    {
        if (_parts.IsValueCreated)
        {
            _parts.Value.Fetches.Dispose();
        }

        return base.DisposeAsync();
    }

    private static Parts Assemble(CrawlingModule module, NodePrograms programs, ModuleContext node)
    {
        var router = node.Router;
        var book = new CrawlBook(new CrawlStore(router, new Outboxes(router, node.Logger)))
        {
            Handlers = module.PageHandlers,
            Renewal = module.Renewal,
        };
        var roms = new RomLoader(book.Store, programs.Bytecode, programs.Table, programs.Options.ItemTimeMax);
        var runner = new CrawlRunner(book, () => node.StatusChanged, () => node.Replica.NamesVersion, roms, node.Heap, node.Logger);
        return new(book, new CrawlStarter(book), runner, new FetchService(book, runner.Network));
    }

    private sealed record Parts(CrawlBook Book, CrawlStarter Starter, CrawlRunner Runner, FetchService Fetches);
}
