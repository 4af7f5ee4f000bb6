using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Wire;

namespace Wetware.Client;

/// <summary>
/// The topics of a cluster. A message that is published to a topic reaches all its subscribers on all nodes, at most once, in no
/// order. Safe for concurrent use. Every method throws <see cref="WetwareException"/> if the node refuses the call or is lost.
/// </summary>
public sealed class TopicClient
{
    private readonly Func<Router.Client> _router;

    /// <param name="router">Returns the topic service of the node to which the session is connected at that moment.</param>
    internal TopicClient(Func<Router.Client> router) => _router = router;

    /// <summary>Publishes a message. Returns when the node has received it, without waiting for subscribers.</summary>
    /// <param name="topic">The topic: 1 to 255 bytes without control characters.</param>
    /// <param name="message">At most 32 KiB.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task PublishAsync(string topic, ReadOnlyMemory<byte> message, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                PeerText.Require("a message of a topic", message.Length, ExceededLimit.Of(ProtocolLimits.TopicMessageBytesMax));
                ArgumentNullException.ThrowIfNull(topic);
                using var join = _router().Join(topic, cancellationToken);
                var joined = join.Pipeline.Topic;
                await joined.PublishAsync(message.Span, cancellationToken).ConfigureAwait(false);
                await joined.Capability.WhenStreamIdleAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    /// <summary>Subscribes to a topic. Messages that are published after this method has returned are delivered.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="room">
    /// The number of messages that the node keeps for a slow subscriber, 1 to 1024. Further ones are dropped and counted.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<TopicSubscription> SubscribeAsync(string topic, int room = 32, CancellationToken cancellationToken = default) =>
        RpcFailures.TranslateAsync(
            async () =>
            {
                ArgumentOutOfRangeException.ThrowIfLessThan(room, 1);
                ArgumentOutOfRangeException.ThrowIfGreaterThan(room, ProtocolLimits.SubscriptionMessagesMax);
                using var joined = await JoinAsync(topic, cancellationToken).ConfigureAwait(false);
                var subscription = new TopicSubscription(joined, (ushort)room);
                try
                {
                    // Calls arrive in order, so the subscription exists when this call is answered.
                    using var name = joined.Name(cancellationToken);
                    await name.ConfigureAwait(false);
                    return subscription;
                }
                catch
                {
                    subscription.Dispose();
                    throw;
                }
            },
            cancellationToken
        );

    private async Task<Topic.Client> JoinAsync(string topic, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(topic);
        using var answer = _router().Join(topic, cancellationToken);
        return (await answer.ConfigureAwait(false)).Topic.AddRef();
    }
}
