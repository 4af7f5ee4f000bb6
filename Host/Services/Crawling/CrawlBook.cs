using System.Buffers;
using System.Globalization;
using System.Text;
using Wetware.Core;
using Wetware.Core.Multiformats;
using Wetware.Crawler;
using Wetware.Protocol.Crawls;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Crawling;

/// <summary>
/// Reads the state of crawls from the replicated queues, and starts and cancels crawls by commands. Safe for concurrent use.
/// </summary>
/// <param name="commands">Carries out commands, exactly once each.</param>
/// <param name="read">Answers a query: either linearizable, or from the current state of this replica.</param>
internal sealed class CrawlBook(IQueueCommands commands, Func<ReadOnlyMemory<byte>, bool, Task<byte[]>> read)
{
    /// <summary>
    /// A lease that was lost with its node counts as an attempt, so there are two more than a site's own failures would need.
    /// </summary>
    private static readonly RetryPolicy s_retry = RetryPolicy.Default with { AttemptsMax = RetryPolicy.Default.AttemptsMax + 2 };

    /// <summary>One for URLs and one for results.</summary>
    private const int QueuesOfCrawl = 2;

    /// <summary>Checks whether an account can start another crawl, before its program is stored.</summary>
    /// <exception cref="WetwareException">It has too many crawls, or the cluster has too many queues.</exception>
    public async Task RequireRoomAsync(uint account)
    {
        var queues = (await AskAsync(QueueQuery.Queues, isLinear: true).ConfigureAwait(false)).Queues;
        if (queues.Count + QueuesOfCrawl > QueueLimits.QueuesMax)
        {
            throw new WetwareException(
                FailureReason.Exhausted,
                $"a crawl needs {QueuesOfCrawl} queues, and the cluster has nearly {QueueLimits.QueuesMax}; delete old crawls or queues"
            )
            {
                Limit = ExceededLimit.Of(QueueLimits.QueuesMax),
            };
        }

        // The queues of the latest crawls may not exist yet. Those of deleted ones do not exist any more.
        var names = queues.Select(static queue => queue.Name).ToHashSet(StringComparer.Ordinal);
        var specs = await SpecsAsync(1, isLinear: true).ConfigureAwait(false);
        var prepared = specs.LastOrDefault(spec => names.Contains(CrawlNames.Urls(spec.Id))).Id;
        if (
            specs.Count(spec => spec.Request.Account == account && (spec.Id > prepared || names.Contains(CrawlNames.Urls(spec.Id))))
            >= Limits.AccountCrawlsMax
        )
        {
            throw new WetwareException(
                FailureReason.Exhausted,
                $"this client already has {Limits.AccountCrawlsMax} crawls, and others need room for theirs; delete some"
            )
            {
                Limit = ExceededLimit.Of(Limits.AccountCrawlsMax),
            };
        }
    }

    public async Task<ulong> StartAsync(CrawlRequest request, CancellationToken cancellationToken)
    {
        var queue = await QueueAsync(CrawlNames.Crawls, default, cancellationToken).ConfigureAwait(false);
        var reply = await commands
            .ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(queue, CrawlSpecCodec.Encode(request))), cancellationToken)
            .ConfigureAwait(false);
        Require(reply);
        return reply.Outcomes[0].Offset + 1;
    }

    /// <summary>Stores a program in the replicated state until it is released.</summary>
    /// <returns>The start of its keys.</returns>
    public async Task<string> PutRomAsync(ReadOnlyMemory<byte> rom, CancellationToken cancellationToken)
    {
        var keys = $"{CrawlNames.Roms}{Guid.NewGuid():N}/";
        for (var (at, piece) = (0, 0); at < rom.Length; at += Limits.CrawlRomPieceBytes, piece++)
        {
            var key = Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{keys}{piece:0000}"));
            var put = QueueOperation.Put(key, rom.Slice(at, Math.Min(Limits.CrawlRomPieceBytes, rom.Length - at)));
            Require(await commands.ExecuteAsync(QueueCommand.Transact(put), cancellationToken).ConfigureAwait(false));
        }

        return keys;
    }

    /// <summary>Returns a program from this replica; null if it is incomplete.</summary>
    public async Task<byte[]?> RomAsync(Cid cid, string keys)
    {
        var pieces = await KeysAsync(keys).ConfigureAwait(false);
        var rom = pieces.SelectMany(static piece => piece.Value.ToArray()).ToArray();
        return Cid.Of(rom) == cid ? rom : null;
    }

    /// <summary>Removes a program that no crawl needs. Repeating it has no effect.</summary>
    public async Task ReleaseRomAsync(string keys, CancellationToken cancellationToken)
    {
        if (keys.Length > 0 && await KeysAsync(keys).ConfigureAwait(false) is { Count: > 0 } pieces)
        {
            await commands
                .ExecuteAsync(
                    QueueCommand.Transact([.. pieces.Select(static piece => QueueOperation.Delete(piece.Key))]),
                    cancellationToken
                )
                .ConfigureAwait(false);
        }
    }

    public async Task CancelAsync(ulong id, CancellationToken cancellationToken)
    {
        var put = QueueOperation.Put(Encoding.UTF8.GetBytes(CrawlNames.Cancelled(id)), default);
        Require(await commands.ExecuteAsync(QueueCommand.Transact(put), cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Cancels a crawl, and removes its queues. Repeating it has no effect.</summary>
    public async Task DeleteAsync(ulong id, CancellationToken cancellationToken)
    {
        await CancelAsync(id, cancellationToken).ConfigureAwait(false);
        foreach (var name in new[] { CrawlNames.Urls(id), CrawlNames.Results(id) })
        {
            if (await FindAsync(name, isLinear: true).ConfigureAwait(false) is { } queue)
            {
                var status = await commands.DeleteAsync(queue, cancellationToken).ConfigureAwait(false);
                Require(status == QueueStatus.QueueUnknown ? QueueStatus.Ok : status);
            }
        }
    }

    /// <summary>Removes the URLs that a cancelled crawl has not fetched. Repeating it has no effect.</summary>
    public async Task DropUrlsAsync(ulong id, CancellationToken cancellationToken)
    {
        var answer = await AskAsync(QueueQuery.Find(CrawlNames.Urls(id)), isLinear: false).ConfigureAwait(false);
        if (answer.Queue is { Stats: { Open: > 0 } or { Dead: > 0 } } urls)
        {
            await commands.PurgeAsync(urls.Id, ulong.MaxValue, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Creates a crawl's queues and adds the seeds. Repeating it has no effect.</summary>
    public async Task<CrawlPlan> PrepareAsync(ulong id, CrawlRequest request, CancellationToken cancellationToken)
    {
        var seeds = CrawlRequests.Seeds(request);
        var urls = await QueueAsync(CrawlNames.Urls(id), CrawlPlan.UrlQueue(request.PagesMax), cancellationToken).ConfigureAwait(false);
        var results = await QueueAsync(CrawlNames.Results(id), CrawlPlan.ResultsQueue, cancellationToken).ConfigureAwait(false);
        var enqueue = seeds
            .Select(seed =>
                QueueOperation.Enqueue(
                    urls,
                    Encoding.UTF8.GetBytes(seed.Key(request.Fetch.Normalize)),
                    CrawlCodec.Encode(new UrlTask(seed, 0, ""))
                )
            )
            .ToArray();
        Require(await commands.ExecuteAsync(QueueCommand.Transact(enqueue), cancellationToken).ConfigureAwait(false));
        return new CrawlPlan(urls, results, new CrawlScope(seeds, request.Hosts, request.DepthMax), s_retry, request.Fetch);
    }

    /// <summary>The specifications of crawls, from a number on.</summary>
    public async Task<IReadOnlyList<(ulong Id, CrawlRequest Request)>> SpecsAsync(ulong from, bool isLinear)
    {
        var found = new List<(ulong, CrawlRequest)>();
        if (await FindAsync(CrawlNames.Crawls, isLinear).ConfigureAwait(false) is not { } queue)
        {
            return found;
        }

        var answer = await AskAsync(QueueQuery.Scan(queue, from - 1, QueueLimits.ScanCountMax), isLinear).ConfigureAwait(false);
        foreach (var entry in answer.Entries)
        {
            if (CrawlSpecCodec.Decode(entry.Payload) is { } request)
            {
                found.Add((entry.Offset + 1, request));
            }
        }

        return found;
    }

    public async Task<CrawlStatus> StatusAsync(ulong id, CrawlRequest request, bool isLinear)
    {
        var queues = (await AskAsync(QueueQuery.Queues, isLinear).ConfigureAwait(false)).Queues;
        var urls = Stats(queues, CrawlNames.Urls(id));
        var results = Stats(queues, CrawlNames.Results(id));
        // One command acks a URL and enqueues its links. So if no URL is open, none ever will be.
        var state =
            await IsCancelledAsync(id, isLinear).ConfigureAwait(false) ? CrawlState.Cancelled
            : urls.Accepted > 0 && urls.Open == 0 ? CrawlState.Done
            : CrawlState.Running;
        return new CrawlStatus(
            id,
            request.Seeds,
            state,
            urls.Ready + urls.Delayed,
            urls.Leased,
            urls.Accepted,
            results.Accepted,
            urls.Duplicates,
            urls.Nacked + urls.Expired
        );
    }

    /// <summary>Returns a page of results from an offset on, and the start of the next one.</summary>
    public async Task<(IReadOnlyList<ScannedMessage> Entries, ulong Next)> ResultsAsync(ulong id, ulong from)
    {
        if (await FindAsync(CrawlNames.Results(id), isLinear: true).ConfigureAwait(false) is not { } queue)
        {
            return ([], from);
        }

        var answer = await AskAsync(QueueQuery.Scan(queue, from, Limits.ResultsPageMax), isLinear: true).ConfigureAwait(false);
        return (answer.Entries, answer.Next);
    }

    /// <summary>The keys with a prefix, from this replica.</summary>
    private async Task<List<KeyValue>> KeysAsync(string prefix)
    {
        var (start, found, after) = (Encoding.UTF8.GetBytes(prefix), new List<KeyValue>(), ReadOnlyMemory<byte>.Empty);
        while (true)
        {
            var page = await AskAsync(QueueQuery.List(start, after, isReserved: true), isLinear: false).ConfigureAwait(false);
            found.AddRange(page.Keys);
            if (page.IsLast)
            {
                return found;
            }

            after = page.Keys[^1].Key;
        }
    }

    private static QueueStats Stats(IReadOnlyList<QueueInfo> queues, string name)
    {
        foreach (var queue in queues)
        {
            if (queue.Name == name)
            {
                // Conservation: every accepted message was acked, was dropped, or is in the queue.
                var stats = queue.Stats;
                Invariant.Check(stats.Accepted == stats.Acked + stats.Dropped + stats.Dead + stats.Open);
                return stats;
            }
        }

        return default;
    }

    private static void Require(QueueReply reply) => Require(reply.Status);

    private static void Require(QueueStatus status)
    {
        if (status != QueueStatus.Ok)
        {
            throw new WetwareException(FailureReason.Unavailable, $"the queue answered {status}");
        }
    }

    private async Task<bool> IsCancelledAsync(ulong id, bool isLinear) =>
        (await AskAsync(QueueQuery.Get(Encoding.UTF8.GetBytes(CrawlNames.Cancelled(id))), isLinear).ConfigureAwait(false)).Keys.Count > 0;

    private async Task<QueueId> QueueAsync(string name, QueueOptions options, CancellationToken cancellationToken)
    {
        var reply = await commands.ExecuteAsync(QueueCommand.CreateQueue(name, options), cancellationToken).ConfigureAwait(false);
        Require(reply);
        return reply.Queue;
    }

    private async Task<QueueId?> FindAsync(string name, bool isLinear)
    {
        var answer = await AskAsync(QueueQuery.Find(name), isLinear).ConfigureAwait(false);
        return answer.Queue?.Id;
    }

    private async Task<QueueAnswer> AskAsync(QueueQuery query, bool isLinear)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, bytes);
        return QueueCodec.DecodeAnswer(await read(bytes.WrittenMemory, isLinear).ConfigureAwait(false));
    }
}
