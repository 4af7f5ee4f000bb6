using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Wire;
using Wetware.Rpc;
using CrawlStatus = Wetware.Protocol.Crawls.CrawlStatus;

namespace Wetware.Client;

/// <summary>
/// The distributed crawler. Safe for concurrent use. Every method throws <see cref="WetwareException"/> if the node refuses the call or is
/// lost.
/// </summary>
public sealed class CrawlClient
{
    /// <summary>The number of results that wait for a slow reader. Each may contain a page's text.</summary>
    private const int ItemsWaitingMax = 256;

    private readonly Func<CrawlService.Client> _service;

    /// <param name="service">Returns the service of the current node.</param>
    internal CrawlClient(Func<CrawlService.Client> service) => _service = service;

    /// <summary>Starts a crawl on every node of the cluster.</summary>
    /// <returns>Its number.</returns>
    public Task<ulong> StartAsync(CrawlRequest request, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                ArgumentNullException.ThrowIfNull(request);
                var call = _service().StartRequest();
                CrawlSpecCodec.Write(call.Params.InitSpec(), request);
                call.Params.SetRom(request.Rom.Span);
                using var answer = call.Send(cancellationToken);
                return (await answer.ConfigureAwait(false)).Id;
            },
            cancellationToken
        );

    /// <summary>How far a crawl is.</summary>
    public Task<CrawlStatus> StatusAsync(ulong id, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _service().Status(id, cancellationToken);
                return Read((await answer.ConfigureAwait(false)).Status);
            },
            cancellationToken
        );

    /// <summary>All crawls, including finished ones.</summary>
    public Task<IReadOnlyList<CrawlStatus>> ListAsync(CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _service().List(cancellationToken);
                var crawls = new List<CrawlStatus>();
                foreach (var wire in (await answer.ConfigureAwait(false)).Crawls)
                {
                    crawls.Add(Read(wire));
                }

                return (IReadOnlyList<CrawlStatus>)crawls;
            },
            cancellationToken
        );

    /// <summary>Stops a crawl. Its results remain.</summary>
    public Task CancelAsync(ulong id, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                using var answer = _service().Cancel(id, cancellationToken);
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
                using var answer = _service().Delete(id, cancellationToken);
                await answer.ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    /// <summary>
    /// The results so far, from an offset on. Each URL occurs once. Received results are yielded before a failure is thrown. To continue
    /// after a failure, call this again with the last offset plus one.
    /// </summary>
    public async IAsyncEnumerable<(ulong Offset, PageItem Item)> ResultsAsync(
        ulong id,
        ulong from = 0,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        var items = new Inflow<(ulong, PageItem)>(ItemsWaitingMax);
        using var handler = CrawlService.Handler.Client.Serve(new ItemHandler(items));
        var request = _service().ResultsRequest();
        request.Params.Id = id;
        request.Params.From = from;
        request.Params.SetHandler(handler);
        using var answer = request.Send(cancellationToken);
        _ = items.CompleteAsync(answer.Untyped);
        await foreach (var item in items.ReadAsync(cancellationToken).ConfigureAwait(false))
        {
            yield return item;
        }
    }

    private static CrawlStatus Read(Protocol.Wire.CrawlStatus.Reader wire) =>
        new(
            wire.Id,
            TextList.Read(wire.Seeds),
            (CrawlState)wire.State,
            wire.Waiting,
            wire.Leased,
            wire.Found,
            wire.Results,
            wire.Duplicates,
            wire.Retries
        );

    private sealed class ItemHandler(Inflow<(ulong, PageItem)> items) : CrawlService.Handler.IServer
    {
        public ValueTask RecvAsync(CallContext<CrawlService.Handler.RecvParams.Reader, StreamResult.Builder> call) =>
            PageItemCodec.TryDecode(call.Params.Page.ToArray(), out var item)
                ? items.TakeAsync(call.Untyped, (call.Params.Offset, item))
                : throw new RpcException("the node sent a malformed result");
    }
}
