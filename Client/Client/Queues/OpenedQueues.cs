using System.Collections.Concurrent;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// A cache of the queues that an application opens again and again. It is valid until the cluster is restored or recovered. Safe for
/// concurrent use.
/// </summary>
internal sealed class OpenedQueues(TimeProvider time)
{
    /// <summary>
    /// The number of lookups of a queue before it is served from the cache. An application that seldom opens the queue would risk a stale
    /// answer, and gain nothing.
    /// </summary>
    public const int LookupsMin = 8;

    /// <summary>When the cache holds this many queues, it is cleared.</summary>
    private const int QueuesMax = 4_096;

    /// <summary>How long a cache entry is used. For this long, opening a queue can miss another client's change to it.</summary>
    private static readonly TimeSpan s_timeToLive = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, OpenedQueue> _queues = new(StringComparer.Ordinal);

    /// <summary>Returns null if the cluster must be asked.</summary>
    public MessageQueue? TryOpen(string name, in QueueOptions options, QueuePlacement placement) =>
        _queues.TryGetValue(name, out var cached)
        && cached.Lookups >= LookupsMin
        && time.GetElapsedTime(cached.SeenAt) < s_timeToLive
        && (cached.Queue.Options == options || (cached.OpensByDefault && options == default))
        && cached.Client.Placement == placement
            ? new MessageQueue(cached)
            : null;

    /// <summary>
    /// Records that a lookup has found a queue. If a race loses an increment of the count, that only costs another lookup.
    /// </summary>
    public void Add(QueueClient client, MessageQueue queue, bool opensByDefault = false)
    {
        if (!_queues.TryGetValue(queue.Name, out var cached) || cached.Queue.Id != queue.Id || cached.Queue.Options != queue.Options)
        {
            if (_queues.Count >= QueuesMax)
            {
                _queues.Clear();
            }

            cached = new(client, queue);
            _queues[queue.Name] = cached;
        }

        // Never serve a queue with warnings from the cache: only a lookup notices when a warning ends.
        cached.Lookups = queue.Warnings.Count == 0 ? cached.Lookups + 1 : 0;
        cached.OpensByDefault |= opensByDefault;
        cached.SeenAt = time.GetTimestamp();
    }

    /// <summary>Removes a queue from the cache, because this client has changed or deleted it.</summary>
    public void Remove(string name, bool isDeleted)
    {
        if (_queues.TryRemove(name, out var cached))
        {
            cached.IsDeleted = isDeleted;
        }
    }
}
