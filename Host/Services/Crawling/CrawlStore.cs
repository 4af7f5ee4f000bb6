using System.Buffers;
using System.Text;
using Wetware.Core;
using Wetware.Crawler.Fetch;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Crawling;

/// <summary>The replicated queues and keys, as crawls use them. Safe for concurrent use.</summary>
/// <param name="commands">Carries out commands, exactly once each.</param>
/// <param name="read">Answers a query: either linearizable, or from the current state of this replica.</param>
/// <param name="ready">Wakes consumers.</param>
internal sealed class CrawlStore(IQueueCommands commands, Func<ReadOnlyMemory<byte>, bool, Task<byte[]>> read, ReadyWatch ready)
    : ICrawlStore
{
    /// <summary>After this time, a worker asks the leader, although this replica has nothing for it.</summary>
    private static readonly TimeSpan s_waitMax = TimeSpan.FromSeconds(30);

    public static QueueOperation Put(string key, ReadOnlyMemory<byte> value, ulong timeToLive = 0) =>
        QueueOperation.Put(Encoding.UTF8.GetBytes(key), value, timeToLive);

    public static QueueOperation Expect(string key, ulong revision) => QueueOperation.Expect(Encoding.UTF8.GetBytes(key), revision);

    public static QueueOperation Delete(string key) => QueueOperation.Delete(Encoding.UTF8.GetBytes(key));

    public ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default) =>
        commands.ExecuteAsync(command, cancellationToken);

    public Task WhenReadyAsync(QueueId queue, CancellationToken cancellationToken) => ready.WaitAsync(queue, s_waitMax, cancellationToken);

    public async Task<QueueAnswer> AskAsync(QueueQuery query, bool isLinear)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, bytes);
        return QueueCodec.DecodeAnswer(await read(bytes.WrittenMemory, isLinear).ConfigureAwait(false));
    }

    /// <summary>Returns false if a key that the transaction expects has changed.</summary>
    /// <exception cref="WetwareException">There is no room.</exception>
    public async Task<bool> TransactAsync(IReadOnlyList<QueueOperation> operations, CancellationToken cancellationToken)
    {
        var status = (await commands.ExecuteAsync(QueueCommand.Transact(operations), cancellationToken).ConfigureAwait(false)).Status;
        return status is QueueStatus.Ok or QueueStatus.KeyChanged ? status == QueueStatus.Ok : throw Explain(status);
    }

    public async Task CreateAsync(string name, QueueOptions options, CancellationToken cancellationToken)
    {
        var reply = await commands.ExecuteAsync(QueueCommand.CreateQueue(name, options), cancellationToken).ConfigureAwait(false);
        if (reply.Status != QueueStatus.Ok)
        {
            throw Explain(reply.Status);
        }
    }

    public async Task<QueueInfo?> FindAsync(string name, bool isLinear) =>
        (await AskAsync(QueueQuery.Find(name), isLinear).ConfigureAwait(false)).Queue;

    public async Task<KeyValue?> GetAsync(string key, bool isLinear) =>
        (await AskAsync(QueueQuery.Get(Encoding.UTF8.GetBytes(key)), isLinear).ConfigureAwait(false)).Keys is [var found] ? found : null;

    /// <summary>The keys with a prefix, in their order.</summary>
    public async IAsyncEnumerable<KeyValue> ListAsync(string prefix, bool isLinear)
    {
        var (start, after) = (Encoding.UTF8.GetBytes(prefix), ReadOnlyMemory<byte>.Empty);
        while (true)
        {
            var page = await AskAsync(QueueQuery.List(start, after, isReserved: true), isLinear).ConfigureAwait(false);
            foreach (var key in page.Keys)
            {
                yield return key;
            }

            if (page.IsLast)
            {
                yield break;
            }

            after = page.Keys[^1].Key;
        }
    }

    public async Task DeleteKeysAsync(string prefix, CancellationToken cancellationToken)
    {
        Invariant.Check(prefix.StartsWith("ww/crawl", StringComparison.Ordinal) && prefix.EndsWith('/'));
        var all = ListAsync(prefix, isLinear: true).Select(static key => QueueOperation.Delete(key.Key));
        await foreach (var batch in all.Chunk(QueueLimits.OperationsMax).WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            await TransactAsync(batch, cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task DeleteQueueAsync(string name, CancellationToken cancellationToken)
    {
        if (await FindAsync(name, isLinear: true).ConfigureAwait(false) is { } queue)
        {
            await commands.DeleteAsync(queue.Id, cancellationToken).ConfigureAwait(false);
        }
    }

    private static WetwareException Explain(QueueStatus status) =>
        status switch
        {
            QueueStatus.QueuesFull => new(
                FailureReason.Exhausted,
                $"a crawl needs up to 3 queues, and the cluster has nearly {QueueLimits.QueuesMax}; delete old crawls or queues"
            )
            {
                Limit = ExceededLimit.Of(QueueLimits.QueuesMax),
            },
            QueueStatus.Full => new(FailureReason.Exhausted, "the cluster has no room for the crawl; delete old crawls, messages or keys"),
            _ => new(FailureReason.Unavailable, $"the queues answered {status}"),
        };
}
