using System.Collections.Concurrent;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>The consumers of a session that wait for messages of one placement group (a shard), by queue. Safe for concurrent use.</summary>
internal sealed class LocalConsumers
{
    private readonly Lock _gate = new();

    /// <summary>Changed only under the lock. Invariant: no array is empty.</summary>
    private readonly ConcurrentDictionary<QueueId, ILocalConsumer[]> _waiting = new(concurrencyLevel: 1, capacity: 1);

    /// <summary>The consumers of a queue, the one that has waited longest first.</summary>
    public ReadOnlySpan<ILocalConsumer> Of(QueueId queue) => _waiting.TryGetValue(queue, out var consumers) ? consumers : [];

    /// <summary>Lists a consumer until the result is disposed.</summary>
    public Listing Add(QueueId queue, ILocalConsumer consumer)
    {
        lock (_gate)
        {
            _waiting[queue] = [.. Of(queue), consumer];
        }

        return new(this, queue, consumer);
    }

    private void Remove(QueueId queue, ILocalConsumer consumer)
    {
        lock (_gate)
        {
            var all = _waiting[queue];
            if (all.Length == 1)
            {
                _waiting.TryRemove(queue, out _);
                return;
            }

            var index = Array.IndexOf(all, consumer);
            _waiting[queue] = [.. all.AsSpan(0, index), .. all.AsSpan(index + 1)];
        }
    }

    public readonly struct Listing(LocalConsumers list, QueueId queue, ILocalConsumer consumer) : IDisposable
    {
        public void Dispose() => list.Remove(queue, consumer);
    }
}
