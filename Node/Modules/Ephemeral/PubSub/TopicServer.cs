using Wetware.Client;
using Wetware.Core.Threading;
using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.PubSub;

/// <summary>A topic, as a capability.</summary>
internal sealed class TopicServer(TopicHub hub, TokenBucketLimiter limiter, string name, SessionRights rights) : Topic.IServer
{
    public async ValueTask PublishAsync(CallContext<Topic.PublishParams.Reader, StreamResult.Builder> call)
    {
        rights.Require(ServiceNames.PubSub, GrantText.Publish, name);
        // Later calls of this stream wait too, and the stream's flow-control window makes the publisher wait. So a publisher that is too
        // fast is slowed down instead of refused.
        await limiter.WaitAsync(1, call.Cancellation).ConfigureAwait(false);
        await hub.PublishAsync(name, call.Params.Msg.ToArray(), call.Cancellation).ConfigureAwait(false);
    }

    public async ValueTask SubscribeAsync(CallContext<Topic.SubscribeParams.Reader, Topic.SubscribeResults.Builder> call)
    {
        rights.Require(ServiceNames.PubSub, GrantText.Subscribe, name);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(call.Cancellation, rights.Changed);
        using var consumer = call.Params.Consumer.AddRef();
        using var queue = hub.Subscribe(name, call.Params.Buf, rights.Account);
        while (true)
        {
            var (message, lost) = await queue.TakeAsync(stop.Token).ConfigureAwait(false);
            // The stream's window makes this call wait for a slow consumer.
            await consumer.ConsumeAsync(message.Span, lost, stop.Token).ConfigureAwait(false);
        }
    }

    public ValueTask NameAsync(CallContext<Topic.NameParams.Reader, Topic.NameResults.Builder> call)
    {
        call.Results.SetName(name);
        return ValueTask.CompletedTask;
    }
}
