using Microsoft.Extensions.Logging;
using Wetware.Host.Loops;
using Wetware.Host.Services.Crawling;
using Wetware.Host.Services.Groups;
using Wetware.Host.Services.Processes;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Host.Sessions;
using Wetware.Rpc;

namespace Wetware.Host;

/// <summary>This node's part in crawls, and the HTTP requests of its programs.</summary>
internal sealed class CrawlStack
{
    private readonly CrawlBook _book;
    private readonly CrawlStarter _starter;
    private readonly BytecodeStore _bytecode;

    public CrawlStack(
        WetwareOptions options,
        ConsensusStack consensus,
        GroupRouter router,
        ProgramStack programs,
        Heap heap,
        ILogger logger
    )
    {
        _book = new CrawlBook(new CrawlStore(router, new Outboxes(router, logger)))
        {
            Level = () => consensus.Group.Status.Level,
            Handlers = options.PageHandlers,
            Renewal = options.CrawlRenewal,
        };
        (_starter, _bytecode) = (new CrawlStarter(_book), programs.Bytecode);
        var roms = new RomLoader(_book.Store, _bytecode, programs.Processes, options.Processes.ItemTimeMax);
        Runner = new CrawlRunner(_book, () => consensus.Group.Changed, () => consensus.Machine.NamesVersion, roms, heap, logger);
        Fetches = new FetchService(_book, Runner.Network);
    }

    public CrawlRunner Runner { get; }

    public FetchService Fetches { get; }

    public ICapabilityServer NewServer(SessionRights rights) => new CrawlServer(_book, _starter, _bytecode, rights);
}
