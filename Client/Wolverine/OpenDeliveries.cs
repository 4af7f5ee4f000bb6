using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Wolverine;

namespace Wetware.Wolverine;

/// <summary>
/// Tells a delivery that one of its handler's sends has failed. Wolverine only logs that, and then completes the incoming message. Safe for
/// concurrent use.
/// </summary>
internal sealed class OpenDeliveries
{
    private readonly AsyncLocal<Delivery?> _inline = new();
    private readonly ConcurrentDictionary<Delivery, ExecutionContext?> _queued = new(ReferenceEqualityComparer.Instance);

    /// <summary>Notes a delivery whose handler runs within the calling method.</summary>
    public void EnterInline(Delivery delivery) => _inline.Value = delivery;

    /// <summary>Notes a delivery whose handler runs on one of Wolverine's workers, until <see cref="Remove"/>.</summary>
    public void Add(Delivery delivery) => _queued[delivery] = ExecutionContext.Capture();

    public void Remove(Delivery delivery) => _queued.TryRemove(delivery, out _);

    /// <remarks>
    /// On a worker, only the conversation links a send to its cause. So all running handlers of that conversation are repeated. A send that
    /// begins a conversation is not cascaded: it is a request, or comes from a bus of the handler's own. Its caller gets the exception, and
    /// may catch it.
    /// </remarks>
    public void Fail(Envelope sent, Exception failure)
    {
        if (sent.ConversationId == sent.Id)
        {
            return;
        }

        _inline.Value?.FailedSend = failure;
        foreach (var (delivery, _) in _queued)
        {
            if (MayHaveSent(delivery, sent))
            {
                delivery.FailedSend = failure;
            }
        }
    }

    /// <summary>
    /// Starts a send as if the consumer's handler had made it, and not a worker; false if no queued delivery has caused it. Under a disk or
    /// memory alarm, the cluster accepts only the sends of handlers.
    /// </summary>
    public bool TrySendAsHandler(Envelope sent, WetwareEndpoint endpoint, OutgoingMessage message, [NotNullWhen(true)] out Task? started)
    {
        Task? sending = null;
        if (_queued.FirstOrDefault(one => MayHaveSent(one.Key, sent)).Value is { } context)
        {
            ExecutionContext.Run(context, _ => sending = endpoint.PublishAsync(message).AsTask(), state: null);
        }

        started = sending;
        return started is not null;
    }

    private static bool MayHaveSent(Delivery delivery, Envelope sent) =>
        !delivery.IsUntried && (delivery.ConversationId == Guid.Empty ? delivery.Id : delivery.ConversationId) == sent.ConversationId;
}
