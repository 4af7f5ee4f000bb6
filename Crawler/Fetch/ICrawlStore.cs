using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>The access of a crawl's workers to the cluster's replicated queues and keys. Safe for concurrent use.</summary>
internal interface ICrawlStore : IQueueCommands
{
    /// <summary>Answers a query: either linearizable, or from the current state of this replica.</summary>
    Task<QueueAnswer> AskAsync(QueueQuery query, bool isLinear);

    /// <summary>Waits until a queue probably has a message to lease. Waiting writes nothing to the Raft log.</summary>
    /// <param name="queue">The queue.</param>
    /// <param name="isIdleOnly">
    /// Whether to wait only for a message in a per-host subqueue (a lane) in which no message is leased at the moment.
    /// </param>
    /// <param name="cancellationToken">Ends the wait.</param>
    Task WhenReadyAsync(QueueId queue, bool isIdleOnly, CancellationToken cancellationToken);

    /// <summary>Waits until one of the keys has changed or was removed since it was read. Waiting writes nothing to the Raft log.</summary>
    Task WhenChangedAsync(IReadOnlyList<KeyValue> keys, CancellationToken cancellationToken);

    /// <summary>Reads a key, linearizably; null if it does not exist.</summary>
    async Task<KeyValue?> GetAsync(byte[] key, CancellationToken cancellationToken)
    {
        var answer = await AskAsync(QueueQuery.Get(key), isLinear: true).WaitAsync(cancellationToken).ConfigureAwait(false);
        return answer.Keys is [var found] ? found : null;
    }
}
