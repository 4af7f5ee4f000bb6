using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Wetware.Core;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Sessions;
using Wetware.Membership.Gossip;
using Wetware.Protocol;
using Wetware.Rpc;

namespace Wetware.Host.Services.PubSub;

/// <summary>The subscriptions of a node, and the publication of its messages. Safe for concurrent use.</summary>
/// <param name="publish">Sends a message to the cluster, including this node.</param>
/// <param name="bytesMax">The part of the node's memory budget that the subscriptions may use.</param>
[SuppressMessage("Design", "CA1001", Justification = "Publications can outlast the node, and the semaphore has no wait handle.")]
internal sealed class TopicHub(Func<string, ReadOnlyMemory<byte>, Task> publish, long bytesMax = long.MaxValue)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, List<TopicQueue>> _queues = [with(StringComparer.Ordinal)];
    private readonly SemaphoreSlim _permits = new(Limits.PublicationsPendingMax);
    private readonly SharedQuota _count = new(
        ExceededLimit.Of(Limits.SubscriptionsMax).AtMost(bytesMax / 2 / Limits.SubscriptionBytes),
        "subscriptions"
    );
    private readonly SharedQuota _bytes = new(
        ExceededLimit.Of(Limits.SubscriptionsBytesMax).AtMost(bytesMax / 2),
        "bytes for slow subscribers"
    );

    /// <summary>How many subscriptions there are.</summary>
    public int Count => (int)_count.Total;

    /// <summary>Bytes that are kept for slow subscribers.</summary>
    public long BytesKept => _bytes.Total;

    /// <summary>Publishes a message. Returns when the message has been sent.</summary>
    /// <exception cref="RpcException">The message is too long, or the node is stopping.</exception>
    public async Task PublishAsync(string topic, ReadOnlyMemory<byte> data, CancellationToken cancellationToken)
    {
        if (data.Length > Wetware.Membership.Limits.MessageBytesMax)
        {
            throw new WetwareException(FailureReason.TooLarge, $"a message has at most {Wetware.Membership.Limits.MessageBytesMax} bytes")
            {
                Limit = ExceededLimit.Of(Wetware.Membership.Limits.MessageBytesMax),
            };
        }

        using var span = Watch(topic, data.Length);
        // Publications wait here, so that they do not fill the gossip loop and delay its messages from other nodes.
        await _permits.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await publish(topic, data).ConfigureAwait(false);
            Metrics.MessagesPublished.Add(1);
        }
        catch (Exception failure)
        {
            span.Fail(SpanErrors.Word(failure), failure.Message);
            throw;
        }
        finally
        {
            _permits.Release();
        }
    }

    /// <summary>Delivers a received message to the subscribers.</summary>
    public void Deliver(TopicMessage message)
    {
        lock (_lock)
        {
            if (!_queues.TryGetValue(message.Topic, out var queues))
            {
                return;
            }

            foreach (var queue in queues)
            {
                // Count the bytes before enqueueing, because the reader may take the message at once.
                var bytes = message.Data.Length + Limits.MessageOverheadBytes;
                var fits = _bytes.TryTake(queue.Account, bytes);
                if (!fits || !queue.TryEnqueue(message.Data))
                {
                    _bytes.Return(queue.Account, fits ? bytes : 0);
                    queue.Lose();
                    Metrics.MessagesLost.Add(1);
                }
            }
        }
    }

    /// <summary>Subscribes to a topic. Disposing the result ends the subscription.</summary>
    /// <exception cref="RpcException">There are too many subscriptions.</exception>
    public TopicQueue Subscribe(string topic, int room, PeerId account = default)
    {
        lock (_lock)
        {
            _count.Take(account, 1);
            var queue = new TopicQueue(this, account, topic, Math.Clamp(room, 1, ProtocolLimits.SubscriptionMessagesMax));
            if (!_queues.TryGetValue(topic, out var queues))
            {
                _queues.Add(topic, queues = []);
            }

            queues.Add(queue);
            Invariant.Check(_queues.Count <= Count);
            return queue;
        }
    }

    private static Activity? Watch(string topic, int bytes)
    {
        var span = WetwareTelemetry.Activities.HasListeners()
            ? WetwareTelemetry.Activities.StartActivity("publish " + topic, ActivityKind.Producer)
            : null;
        span?.SetTag("messaging.system", "wetware.pubsub");
        span?.SetTag("messaging.operation.name", "publish");
        span?.SetTag("messaging.operation.type", "send");
        span?.SetTag("messaging.destination.name", topic);
        span?.SetTag("messaging.message.body.size", bytes);
        return span;
    }

    internal void Taken(TopicQueue queue, ReadOnlyMemory<byte> message) =>
        _bytes.Return(queue.Account, message.Length + Limits.MessageOverheadBytes);

    internal void Remove(TopicQueue queue)
    {
        lock (_lock)
        {
            var queues = _queues[queue.Topic];
            Invariant.Check(queues.Remove(queue));
            _count.Return(queue.Account, 1);
            if (queues.Count == 0)
            {
                _queues.Remove(queue.Topic);
            }

            Invariant.Check((Count > 0) == (_queues.Count > 0));
        }
    }
}
