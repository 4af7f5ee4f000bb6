using Wetware.Capnp;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Crawler.Fetch;
using Wetware.Host.Services.Processes;
using Wetware.Host.Sessions;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// The crawl service for clients. A client sees only its own crawls, unless it has the operator's right to change the cluster.
/// </summary>
/// <param name="book">The crawls.</param>
/// <param name="starter">Creates crawls.</param>
/// <param name="bytecode">Validates the WebAssembly programs of a new crawl.</param>
/// <param name="rights">The rights of the session.</param>
internal sealed class CrawlServer(CrawlBook book, CrawlStarter starter, BytecodeStore bytecode, SessionRights rights) : CrawlService.IServer
{
    private int _streams;

    public ValueTask StartAsync(CallContext<CrawlService.StartParams.Reader, CrawlService.StartResults.Builder> call) =>
        Guarded(async () =>
        {
            _ = FetchWarmUp.BeginAsync();
            using var order = rights.Life.Limiter.ForOrder();
            var request = CrawlSpecCodec.Read(call.Params.Spec) with
            {
                Account = rights.Number,
                ProgramLimits = [.. rights.Programs.Describe()],
            };
            var isLoading = call.Params.IsLoading;
            RequireBatch(request.Seeds.Count, isLoading ? 0 : 1);
            request = request with { Fetch = request.Fetch.WithCredentialsOf(request.Seeds), Level = Protocol.ClusterLevel.Min };
            var roms = ReadRoms(call.Params);
            RequireRights(request, roms.Count);
            Refuse(roms.Count == 0 && request.ItemSchema.Length > 0 ? "a schema for items needs a program that makes them" : null);
            Refuse(RejectExtraction(request, roms.Count));
            Refuse(await book.RunExclusiveAsync(() => CrawlRequests.Reject(request), call.Cancellation).ConfigureAwait(false));
            foreach (var rom in roms)
            {
                await bytecode.LoadProgramAsync(Cid.Of(rom), rom, rights.Account, call.Cancellation).ConfigureAwait(false);
            }

            call.Results.Level = (ushort)request.Level;
            call.Results.Id = await starter.StartAsync(request, roms, isLoading, call.Cancellation).ConfigureAwait(false);
        });

    public ValueTask AddAsync(CallContext<CrawlService.AddParams.Reader, CrawlService.AddResults.Builder> call) =>
        Guarded(() =>
        {
            var list = call.Params.Seeds;
            var seeds = new List<CrawlSeed>();
            RequireBatch(list.Count, 1);
            foreach (var seed in list)
            {
                seeds.Add(
                    new CrawlSeed(seed.Url.ToString())
                    {
                        Depth = seed.Depth,
                        IsDone = seed.IsDone,
                        Referrer = seed.Referrer.ToString(),
                        Validators = seed.Validators.ToString(),
                    }
                );
            }

            Refuse(
                seeds.Exists(static seed => SiteAccess.CredentialsIn(seed.Url) is not null)
                    ? "a URL in a list cannot have a user or a password; give the crawl the credentials for its site"
                    : null
            );
            return OwnAsync(call.Params.Id, id => starter.AddAsync(id, seeds, areLast: false, call.Cancellation), call.Cancellation);
        });

    public ValueTask StatusAsync(CallContext<CrawlService.StatusParams.Reader, CrawlService.StatusResults.Builder> call) =>
        Guarded(async () =>
        {
            using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
            var status = await book.StatusAsync(call.Params.Id, call.Params.HostsMax, isLinear: true).ConfigureAwait(false);
            RequireOwn(status);
            status = await book.ExplainWaitAsync(status).ConfigureAwait(false);
            var rules = await book.LossRulesAsync(status.Id).ConfigureAwait(false);
            CrawlStatusCodec.Write(call.Results.InitStatus(), status with { Account = 0, LossRules = rules });
        });

    public ValueTask ListAsync(CallContext<CrawlService.ListParams.Reader, CrawlService.ListResults.Builder> call) =>
        Guarded(async () =>
        {
            using var permit = await rights.Life.Limiter.ForListAsync(call.Cancellation).ConfigureAwait(false);
            var crawls = await book.ListAsync().ConfigureAwait(false);
            crawls.RemoveAll(crawl => !Sees(crawl));
            var wire = call.Results.InitCrawls(crawls.Count);
            for (var i = 0; i < crawls.Count; i++)
            {
                CrawlStatusCodec.Write(wire[i], crawls[i] with { Account = 0 });
            }
        });

    public ValueTask PauseAsync(CallContext<CrawlService.PauseParams.Reader, CrawlService.PauseResults.Builder> call) =>
        Guarded(() => OwnAsync(call.Params.Id, id => book.SetAsync(id, CrawlState.Paused, "", call.Cancellation), call.Cancellation));

    public ValueTask ResumeAsync(CallContext<CrawlService.ResumeParams.Reader, CrawlService.ResumeResults.Builder> call) =>
        Guarded(() => OwnAsync(call.Params.Id, id => book.SetAsync(id, CrawlState.Running, "", call.Cancellation), call.Cancellation));

    public ValueTask CancelAsync(CallContext<CrawlService.CancelParams.Reader, CrawlService.CancelResults.Builder> call) =>
        Guarded(() => OwnAsync(call.Params.Id, id => book.EndAsync(id, CrawlState.Cancelled, "", call.Cancellation), call.Cancellation));

    public ValueTask DeleteAsync(CallContext<CrawlService.DeleteParams.Reader, CrawlService.DeleteResults.Builder> call) =>
        Guarded(() => OwnAsync(call.Params.Id, id => book.DeleteAsync(id, CancellationToken.None), call.Cancellation));

    public ValueTask ResultsAsync(CallContext<CrawlService.ResultsParams.Reader, CrawlService.ResultsResults.Builder> call) =>
        Guarded(async () =>
        {
            try
            {
                if (Interlocked.Increment(ref _streams) > Limits.ResultStreamsMax)
                {
                    throw new WetwareException(
                        FailureReason.Exhausted,
                        $"a session reads at most {Limits.ResultStreamsMax} streams of results"
                    )
                    {
                        Limit = ExceededLimit.Of(Limits.ResultStreamsMax),
                    };
                }

                await StreamAsync(call).ConfigureAwait(false);
            }
            finally
            {
                Interlocked.Decrement(ref _streams);
            }
        });

    private async Task StreamAsync(CallContext<CrawlService.ResultsParams.Reader, CrawlService.ResultsResults.Builder> call)
    {
        var id = call.Params.Id;
        var next = call.Params.From;
        var isArchive = call.Params.Archive;
        using var handler = call.Params.Handler.AddRef();
        RequireOwn((await book.FindAsync(id, isLinear: true).WaitAsync(call.Cancellation).ConfigureAwait(false)).Status);
        while (!call.IsCanceled)
        {
            var page = await book.ResultsAsync(id, next, isArchive).WaitAsync(call.Cancellation).ConfigureAwait(false);
            foreach (var entry in page.Entries)
            {
                var early = isArchive ? ArchiveCodec.PartsInPlaceOf(entry.Payload) : null;
                for (var i = 0; i < (early?.Length ?? 1); i++)
                {
                    var bytes = early is null ? entry.Payload : await book.PartAsync(id, early[i]).ConfigureAwait(false);
                    await handler.RecvAsync(entry.Offset, bytes.Span).ConfigureAwait(false);
                }
            }

            if (page.Entries.Count == 0)
            {
                break;
            }

            next = page.Next;
        }

        // Wait until all results are delivered, because the return of this call tells the client that there are no more.
        await handler.Capability.WhenStreamIdleAsync().ConfigureAwait(false);
        call.Results.Next = next;
    }

    private string? RejectExtraction(CrawlRequest request, int programs) =>
        programs > 0 && (CrawlRequests.HasSelectors(request) || request.Extract.Handler.Length > 0)
            ? "a crawl with a program has no selectors and no page handler"
        : programs == 0 && request.Extract.Utf8Body ? "a body in UTF-8 needs a program that reads it"
        : request.Extract.Handler is { Length: > 0 } name && !book.Handlers.ContainsKey(name) ? $"this node has no page handler '{name}'"
        : null;

    private bool Sees(Protocol.Crawls.CrawlStatus crawl) => crawl.Account == rights.Number || rights.IsOperator;

    private void RequireOwn(Protocol.Crawls.CrawlStatus crawl)
    {
        if (!Sees(crawl))
        {
            throw new WetwareException(FailureReason.Denied, $"crawl {crawl.Id} belongs to another client");
        }
    }

    private async Task OwnAsync(ulong id, Func<ulong, Task> work, CancellationToken cancellationToken)
    {
        using var permit = await rights.Life.Limiter.ForItemAsync(cancellationToken).ConfigureAwait(false);
        RequireOwn((await book.FindAsync(id, isLinear: true).ConfigureAwait(false)).Status);
        await work(id).ConfigureAwait(false);
    }

    private void RequireRights(CrawlRequest request, int programs)
    {
        if (programs > 0 && (!rights.Includes(ServiceNames.Processes) || rights.Programs.CountMax == 0))
        {
            throw rights.Denied(ServiceNames.Processes);
        }

        // A proxy or an allowed network would let the client reach the nodes' private network, so both need an operator.
        if ((request.Fetch.AllowedNetworks.Count > 0 || request.Fetch.Proxy.Length > 0) && !rights.IsOperator)
        {
            var denied = rights.Denied($"{ServiceNames.MemberAdmin}.{GrantText.Change}").Message;
            throw new WetwareException(FailureReason.Denied, $"{denied}; a crawl needs it for a proxy or an address that is not public");
        }
    }

    private static List<byte[]> ReadRoms(CrawlService.StartParams.Reader wire)
    {
        var first = wire.Rom.ToArray();
        var filters = wire.Filters;
        Refuse(filters.Count >= Limits.CrawlRomsMax ? $"a crawl has at most {Limits.CrawlRomsMax} programs" : null);
        List<byte[]> roms = first.Length + filters.Count == 0 ? [] : [first];
        foreach (var filter in filters)
        {
            roms.Add(filter.ToArray());
        }

        return roms.Sum(static rom => (long)rom.Length) <= Limits.CrawlRomBytesMax
            ? roms
            : throw new WetwareException(FailureReason.TooLarge, $"the programs of a crawl have at most {Limits.CrawlRomBytesMax} bytes")
            {
                Limit = ExceededLimit.Of(Limits.CrawlRomBytesMax),
            };
    }

    private static void RequireBatch(int count, int least) =>
        Refuse(
            count < least ? "a crawl needs a start URL"
            : count > CrawlSeed.BatchMax ? $"a call has at most {CrawlSeed.BatchMax} start URLs"
            : null
        );

    private static void Refuse(string? reason)
    {
        if (reason is not null)
        {
            throw new WetwareException(FailureReason.Invalid, reason);
        }
    }

    private static async ValueTask Guarded(Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
        }
        catch (DecodeException failure)
        {
            throw new WetwareException(FailureReason.Invalid, failure.Message);
        }
    }
}
