using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using CrawlStatus = Wetware.Protocol.Crawls.CrawlStatus;

namespace Wetware.Client;

/// <summary>
/// The distributed crawler. Safe for concurrent use. Every method throws <see cref="WetwareException"/> if the node refuses the call.
/// If the node is lost, calls continue through another one, except those that start or delete a crawl or read its results.
/// </summary>
/// <remarks>
/// After the cluster is restored from a backup, a call with a crawl number from before the restore fails as a conflict, until
/// <see cref="ListAsync"/> has returned that number. Results must then be read from offset 0.
/// </remarks>
public sealed class CrawlClient
{
    /// <summary>The maximum number of results that are buffered for a slow reader. Each may contain a page's text.</summary>
    private const int ItemsWaitingMax = 256;

    private readonly ISessionSource _source;
    private readonly KnownCrawls _known = new();

    /// <param name="source">Provides the node.</param>
    internal CrawlClient(ISessionSource source) => _source = source;

    /// <summary>Starts a crawl on every node of the cluster.</summary>
    /// <returns>Its number.</returns>
    public async Task<ulong> StartAsync(CrawlRequest request, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.Seeds.Count <= CrawlSeed.BatchMax)
        {
            return await CreateAsync(request, isLoading: false, cancellationToken).ConfigureAwait(false);
        }

        return await StartWithAsync(request, AsyncEnumerable.Empty<CrawlSeed>(), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Starts a crawl with any number of start URLs besides those of the request. Fetching begins when all have arrived. If enumerating
    /// <c>seeds</c> throws, or a call to the cluster fails, the crawl is removed.
    /// </summary>
    /// <returns>Its number.</returns>
    public async Task<ulong> StartWithAsync(
        CrawlRequest request,
        IAsyncEnumerable<CrawlSeed> seeds,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        var id = await CreateAsync(request with { Seeds = [] }, isLoading: true, cancellationToken).ConfigureAwait(false);
        try
        {
            var all = request.Seeds.Select(static url => new CrawlSeed(url)).ToAsyncEnumerable().Concat(seeds);
            await foreach (var batch in all.Chunk(CrawlSeed.BatchMax).WithCancellation(cancellationToken).ConfigureAwait(false))
            {
                await AddAsync(id, batch, cancellationToken).ConfigureAwait(false);
            }

            await ResumeAsync(id, cancellationToken).ConfigureAwait(false);
            return id;
        }
        catch
        {
            // Delete the incomplete crawl. If the deletion fails too, the cluster ends the crawl after a while.
            using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(3));
            await DeleteAsync(id, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <summary>Returns the progress of a crawl.</summary>
    public Task<CrawlStatus> StatusAsync(ulong id, CancellationToken cancellationToken = default) => ShowAsync(id, 0, cancellationToken);

    /// <summary>Returns the progress of a crawl, with its largest hosts: at most 1,000, or 100 once the crawl has ended.</summary>
    public Task<CrawlStatus> ShowAsync(ulong id, uint hostsMax, CancellationToken cancellationToken = default) =>
        AskAsync(
            async node =>
            {
                using var answer = ServiceFor(id, node).Status(id, hostsMax, cancellationToken);
                return CrawlStatusCodec.Read((await answer.ConfigureAwait(false)).Status);
            },
            cancellationToken
        );

    /// <summary>Stops fetching until the crawl is resumed. Requests under way are completed.</summary>
    public Task PauseAsync(ulong id, CancellationToken cancellationToken = default) =>
        AskAsync(
            async node =>
            {
                using var answer = ServiceFor(id, node).Pause(id, cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    /// <summary>Continues a paused crawl.</summary>
    public Task ResumeAsync(ulong id, CancellationToken cancellationToken = default) =>
        AskAsync(
            async node =>
            {
                using var answer = ServiceFor(id, node).Resume(id, cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    /// <summary>All crawls, including finished ones.</summary>
    public Task<IReadOnlyList<CrawlStatus>> ListAsync(CancellationToken cancellationToken = default) =>
        AskAsync(
            async node =>
            {
                using var answer = node.Crawler.List(cancellationToken);
                var crawls = new List<CrawlStatus>();
                foreach (var wire in (await answer.ConfigureAwait(false)).Crawls)
                {
                    crawls.Add(CrawlStatusCodec.Read(wire));
                    _known.Learn(crawls[^1].Id, node.Incarnation);
                }

                return (IReadOnlyList<CrawlStatus>)crawls;
            },
            cancellationToken
        );

    /// <summary>Stops a crawl. Its results remain.</summary>
    public Task CancelAsync(ulong id, CancellationToken cancellationToken = default) =>
        AskAsync(
            async node =>
            {
                using var answer = ServiceFor(id, node).Cancel(id, cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    /// <summary>Stops a crawl, and removes its results.</summary>
    public Task DeleteAsync(ulong id, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = ServiceFor(id, _source.Current).Delete(id, cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    /// <summary>
    /// The results so far, from an offset on. Each URL occurs once. Received results are yielded before a failure is thrown. To continue
    /// after a failure, call this again with the last offset plus one.
    /// </summary>
    public IAsyncEnumerable<(ulong Offset, PageItem Item)> ResultsAsync(
        ulong id,
        ulong from = 0,
        CancellationToken cancellationToken = default
    ) =>
        MessagesAsync(id, from, isArchive: false, cancellationToken)
            .Select(static message =>
                PageItemCodec.TryDecode(message.Bytes, out var item)
                    ? (message.Offset, item)
                    : throw new WetwareException("the node sent a malformed result")
            );

    /// <summary>
    /// The WARC records so far of a crawl that was started with <see cref="FetchSettings.Archive"/>. They have offsets of their own, with
    /// gaps. To continue, call this again with the last offset plus one.
    /// </summary>
    public async IAsyncEnumerable<(ulong Offset, ArchivedResponse Response)> ArchiveAsync(
        ulong id,
        ulong from = 0,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        var parts = new ArchiveCodec();
        await foreach (var (offset, bytes) in MessagesAsync(id, from, isArchive: true, cancellationToken).ConfigureAwait(false))
        {
            if (parts.Take(bytes) is { } response)
            {
                yield return (offset, response);
            }
        }
    }

    private async IAsyncEnumerable<(ulong Offset, byte[] Bytes)> MessagesAsync(
        ulong id,
        ulong from,
        bool isArchive,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var node = _source.Current;
        _known.RequireOffset(id, isArchive, from, node.Incarnation);
        var items = new Inflow<(ulong, byte[])>(ItemsWaitingMax);
        using var handler = CrawlService.Handler.Client.Serve(new ItemHandler(items));
        var request = node.Crawler.ResultsRequest();
        request.Params.Id = id;
        request.Params.From = from;
        request.Params.Archive = isArchive;
        request.Params.SetHandler(handler);
        using var answer = request.Send(cancellationToken);
        _ = items.CompleteAsync(answer.Untyped);
        await foreach (var item in items.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            yield return item;
        }
    }

    /// <exception cref="IncarnationException">
    /// The client learned the crawl's number before the cluster was restored or recovered.
    /// </exception>
    private CrawlService.Client ServiceFor(ulong id, GrantedServices node)
    {
        _known.Require(id, node.Incarnation);
        return node.Crawler;
    }

    private Task<T> AskAsync<T>(Func<GrantedServices, Task<T>> ask, CancellationToken cancellationToken) =>
        _source.CallAsync(ask, cancellationToken);

    private Task<ulong> CreateAsync(CrawlRequest request, bool isLoading, CancellationToken cancellationToken) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                var node = _source.Current;
                var call = node.Crawler.StartRequest();
                CrawlSpecCodec.Write(call.Params.InitSpec(), request);
                call.Params.SetRom(request.Rom.Span);
                call.Params.IsLoading = isLoading;
                var filters = call.Params.InitFilters(request.ItemFilters.Count);
                for (var i = 0; i < request.ItemFilters.Count; i++)
                {
                    filters.SetData(i, request.ItemFilters[i].Span);
                }

                using var answer = call.Send(cancellationToken);
                var id = (await answer.ConfigureAwait(false)).Id;
                _known.Learn(id, node.Incarnation);

                return id;
            },
            cancellationToken
        );

    private Task<bool> AddAsync(ulong id, CrawlSeed[] seeds, CancellationToken cancellationToken) =>
        AskAsync(
            async node =>
            {
                var call = ServiceFor(id, node).AddRequest();
                call.Params.Id = id;
                var list = call.Params.InitSeeds(seeds.Length);
                for (var i = 0; i < seeds.Length; i++)
                {
                    var wire = list[i];
                    wire.SetUrl(seeds[i].Url);
                    wire.SetValidators(seeds[i].Validators);
                    wire.SetReferrer(seeds[i].Referrer);
                    wire.Depth = seeds[i].Depth;
                    wire.IsDone = seeds[i].IsDone;
                }

                using var answer = call.Send(cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    private sealed class ItemHandler(Inflow<(ulong, byte[])> items) : CrawlService.Handler.IServer
    {
        public ValueTask RecvAsync(CallContext<CrawlService.Handler.RecvParams.Reader, StreamResult.Builder> call) =>
            items.TakeAsync(call, (call.Params.Offset, call.Params.Page.ToArray()));
    }
}
