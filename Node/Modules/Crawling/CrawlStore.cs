using System.Text;
using Wetware.Core;
using Wetware.Crawler.Fetch;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Local;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Crawling;

/// <summary>The replicated queues and keys, as crawls use them. Safe for concurrent use.</summary>
/// <param name="queues">Reaches the Raft groups (shards). A crawl has its keys and results in group 1.</param>
/// <param name="outboxes">The internal queues that carry links and results between the groups.</param>
internal sealed class CrawlStore(IGroupRouter queues, Outboxes outboxes) : ICrawlStore
{
    /// <summary>After this time, a waiting worker asks the leader for URLs, even if the local replica shows none.</summary>
    private const uint WaitMillisecondsMax = 30_000;

    private readonly GroupSenders _commands = new(queues, outboxes);

    public static GroupId GroupOf(int partition) => new((ulong)partition + 1);

    public static QueueOperation Put(string key, ReadOnlyMemory<byte> value, ulong timeToLive = 0) =>
        QueueOperation.Put(Encoding.UTF8.GetBytes(key), value, timeToLive);

    public static QueueOperation Expect(string key, ulong revision) => QueueOperation.Expect(Encoding.UTF8.GetBytes(key), revision);

    public static QueueOperation Delete(string key) => QueueOperation.Delete(Encoding.UTF8.GetBytes(key));

    public ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default) =>
        _commands.ExecuteAsync(command, cancellationToken);

    public async Task WhenReadyAsync(QueueId queue, bool isIdleOnly, CancellationToken cancellationToken)
    {
        var wait = new GroupRequest(queue.Group, RequestKind.AwaitReady)
        {
            Subject = queue.Value,
            WantsIdleLane = isIdleOnly,
            WaitMilliseconds = WaitMillisecondsMax,
        };
        try
        {
            await queues.SendAsync(wait, cancellationToken).ConfigureAwait(false);
        }
        catch (WetwareException)
        {
            // Ignore the failure. The lease request that follows reports why the group does not answer, and backs off.
        }
    }

    public TimeProvider Time => queues.Time;

    public Task WhenChangedAsync(IReadOnlyList<KeyValue> keys, CancellationToken cancellationToken) =>
        queues.FindQueues(GroupInfo.First)?.WhenChangedAsync(keys, cancellationToken) ?? Task.Delay(Timeout.Infinite, cancellationToken);

    public Task<QueueAnswer> AskAsync(QueueQuery query, bool isLinear) =>
        queues.AskAsync(query with { IsStale = !isLinear }, CancellationToken.None);

    /// <summary>Commits the operations as one transaction. Returns false if a key that it expects has changed.</summary>
    /// <exception cref="WetwareException">The cluster has no room, or refuses the transaction for another reason.</exception>
    public async Task<bool> TransactAsync(IReadOnlyList<QueueOperation> operations, CancellationToken cancellationToken)
    {
        var status = (await _commands.ExecuteAsync(QueueCommand.Transact(operations), cancellationToken).ConfigureAwait(false)).Status;
        return status is QueueStatus.Ok or QueueStatus.KeyChanged ? status == QueueStatus.Ok : throw Explain(status);
    }

    public async Task CreateAsync(string name, int partition, QueueOptions options, CancellationToken cancellationToken)
    {
        var create = QueueCommand.CreateQueue(name, options).In(GroupOf(partition));
        var reply = await _commands.ExecuteAsync(create, cancellationToken).ConfigureAwait(false);
        if (reply.Status == QueueStatus.QueuesFull)
        {
            await outboxes.SweepAsync(create.Group, cancellationToken).ConfigureAwait(false);
            reply = await _commands.ExecuteAsync(create, cancellationToken).ConfigureAwait(false);
        }

        if (reply.Status != QueueStatus.Ok)
        {
            throw Explain(reply.Status);
        }
    }

    public async Task<QueueInfo?> FindAsync(string name, bool isLinear, int partition = 0) =>
        (await AskAsync(QueueQuery.Find(name).In(GroupOf(partition)), isLinear).ConfigureAwait(false)).Queue is { } found
            ? found with
            {
                Id = found.Id with { Group = GroupOf(partition) },
            }
            : null;

    /// <summary>Finds the queue with the given name in each partition. Partitions without that queue are left out.</summary>
    public async Task<QueueInfo[]> FindAllAsync(string name, uint partitions, bool isLinear) =>
        [
            .. (
                await Task.WhenAll(Enumerable.Range(0, (int)partitions).Select(i => FindAsync(name, isLinear, i))).ConfigureAwait(false)
            ).OfType<QueueInfo>(),
        ];

    public async Task<KeyValue?> GetAsync(string key, bool isLinear) =>
        (await AskAsync(QueueQuery.Get(Encoding.UTF8.GetBytes(key)), isLinear).ConfigureAwait(false)).Keys is [var found] ? found : null;

    /// <summary>Lists the keys that start with the prefix, sorted by key.</summary>
    public async IAsyncEnumerable<KeyValue> ListAsync(string prefix, bool isLinear)
    {
        var start = Encoding.UTF8.GetBytes(prefix);
        var after = ReadOnlyMemory<byte>.Empty;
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

    /// <summary>Deletes the queue with the given name in each partition, and the outboxes that carry messages to those queues.</summary>
    public async Task DeleteQueueAsync(string name, uint partitions, CancellationToken cancellationToken)
    {
        foreach (var queue in await FindAllAsync(name, partitions, isLinear: true).ConfigureAwait(false))
        {
            await _commands.DeleteAsync(queue.Id, cancellationToken).ConfigureAwait(false);
        }

        for (var partition = 0; partitions > 1 && partition < partitions; partition++)
        {
            await outboxes.SweepAsync(GroupOf(partition), cancellationToken).ConfigureAwait(false);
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
