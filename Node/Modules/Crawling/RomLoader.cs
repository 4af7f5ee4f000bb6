using Wetware.Core.Multiformats;
using Wetware.Crawler.Fetch;
using Wetware.Crawler.Scraping;
using Wetware.Host.Services.Processes;
using Wetware.Host.Sessions;
using Wetware.Protocol.Crawls;
using Wetware.Rpc;
using Wetware.Wasm;

namespace Wetware.Host.Services.Crawling;

/// <summary>Loads the WebAssembly programs ("ROMs") of crawls from the replicated state.</summary>
internal sealed class RomLoader(CrawlStore store, BytecodeStore bytecode, ProcessTable table, TimeSpan timeMax)
{
    /// <summary>Creates the item processor of a crawl; null for a crawl without selectors, a page handler or a program.</summary>
    public async Task<IItemProcessor?> LoadAsync(ulong id, CrawlRequest request, IReadOnlyDictionary<string, PageHandler> handlers)
    {
        if (CrawlRequests.HasSelectors(request))
        {
            return new SelectorProcessor(new Scraper(request.Extract), timeMax, store.Time);
        }

        if (request.Extract.Handler is { Length: > 0 } name)
        {
            return handlers.TryGetValue(name, out var handler)
                ? new HandlerProcessor(handler, timeMax, store.Time)
                : new NoProcessor($"the node that fetched the page has no page handler '{name}'");
        }

        var stages = new List<(Cid, IModule)>();
        while (
            await store.ListAsync(CrawlNames.Rom(id, stages.Count), isLinear: false).ToListAsync().ConfigureAwait(false) is [_, ..] pieces
        )
        {
            var rom = pieces.SelectMany(static piece => piece.Value.ToArray()).ToArray();
            var cid = Cid.Of(rom);
            try
            {
                stages.Add(
                    (cid, await bytecode.LoadProgramAsync(cid, rom, account: default, CancellationToken.None).ConfigureAwait(false))
                );
            }
            catch (RpcException refused)
            {
                return new NoProcessor(refused.Message);
            }
        }

        var limits = new ProgramLimits(WallTimeMax: timeMax);
        foreach (var pair in request.ProgramLimits.Select(static text => text.Split('=')))
        {
            limits = limits.And(ProgramLimits.Parse(pair[0], pair[^1]) ?? ProgramLimits.None);
        }

        return stages.Count == 0
            ? null
            : new RomProcessor(table, stages, request.ItemSchema.Length > 0 ? new(request.ItemSchema) : null, limits)
            {
                WantsUtf8 = request.Extract.Utf8Body,
            };
    }
}
