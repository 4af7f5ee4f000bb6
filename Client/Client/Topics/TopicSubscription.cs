using Wetware.Core;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>A subscription to a topic. Disposing it ends the subscription.</summary>
public sealed class TopicSubscription : IDisposable
{
    // When this many messages are unread, the node buffers new ones, and drops them once its own buffer is full.
    private const int ItemsMax = 256;

    private readonly Inflow<TopicMessage> _messages = new(ItemsMax);
    private readonly Answer<Topic.SubscribeResults.Reader, NoPipeline> _call;

    internal TopicSubscription(Topic.Client topic, ushort room)
    {
        using var consumer = Topic.Consumer.Client.Serve(new Consumer(_messages));
        _call = topic.Subscribe(consumer, room);
        _ = _messages.CompleteAsync(_call.Untyped);
    }

    /// <summary>The messages in the order of their arrival. Can be read once.</summary>
    /// <exception cref="WetwareException">The node refused the call or was lost. Thrown after the received messages.</exception>
    public IAsyncEnumerable<TopicMessage> ReadAsync(CancellationToken cancellationToken = default) =>
        _messages.ReadAsync(cancellationToken);

    /// <summary>Ends the subscription.</summary>
    public void Dispose() => _call.Dispose();

    private sealed class Consumer(Inflow<TopicMessage> messages) : Topic.Consumer.IServer
    {
        public ValueTask ConsumeAsync(CallContext<Topic.Consumer.ConsumeParams.Reader, StreamResult.Builder> call) =>
            messages.TakeAsync(call, new TopicMessage(call.Params.Msg.ToArray(), call.Params.Lost));
    }
}
