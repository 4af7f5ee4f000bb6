using Wetware.Client;
using Wetware.Host.Services.Processes;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Services.Crawling;

/// <summary>Crawls, which run on all nodes.</summary>
internal sealed class CrawlsService(CrawlBook book, BytecodeStore bytecode) : IService
{
    private readonly CrawlStarter _starter = new(book);

    public string Name => ServiceNames.Crawls;

    public IServiceSession Open(SessionOpening session)
    {
        var crawler = session.Rights.Serve<CrawlService.Client>(new CrawlServer(book, _starter, bytecode, session.Rights));
        return new Lent(wire => wire.SetCrawler(crawler), crawler);
    }

    public ValueTask DisposeAsync() => default;
}
