using Wetware.Protocol.Queues;

namespace Wetware.Crawler.Fetch;

/// <summary>The replicated state, as a worker needs it. Safe for concurrent use.</summary>
internal interface ICrawlStore : IQueueCommands
{
    /// <summary>Answers a query: either linearizable, or from the current state of this replica.</summary>
    Task<QueueAnswer> AskAsync(QueueQuery query, bool isLinear);

    /// <summary>Waits until a queue probably has a message to lease. Waiting writes nothing to the log.</summary>
    Task WhenReadyAsync(QueueId queue, CancellationToken cancellationToken);
}
