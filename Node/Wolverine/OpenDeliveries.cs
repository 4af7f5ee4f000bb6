using System.Collections.Concurrent;
using Wolverine;

namespace Wetware.Wolverine;

/// <summary>
/// Tells a delivery that one of its handler's sends has failed. Wolverine only logs that, and then completes the incoming message. Safe for
/// concurrent use.
/// </summary>
internal sealed class OpenDeliveries
{
    private readonly AsyncLocal<Delivery?> _inline = new();
    private readonly ConcurrentDictionary<Delivery, bool> _queued = new(ReferenceEqualityComparer.Instance);

    /// <summary>Notes a delivery whose handler runs within the calling method.</summary>
    public void EnterInline(Delivery delivery) => _inline.Value = delivery;

    /// <summary>Notes a delivery whose handler runs on one of Wolverine's workers, until <see cref="Remove"/>.</summary>
    public void Add(Delivery delivery) => _queued[delivery] = true;

    public void Remove(Delivery delivery) => _queued.TryRemove(delivery, out _);

    /// <remarks>
    /// On a worker, only the conversation links a send to its cause. So all running handlers of that conversation are repeated.
    /// </remarks>
    public void Fail(Envelope sent, Exception failure)
    {
        _inline.Value?.FailedSend = failure;
        foreach (var (delivery, _) in _queued)
        {
            if (
                !delivery.IsUntried
                && (delivery.ConversationId == Guid.Empty ? delivery.Id : delivery.ConversationId) == sent.ConversationId
            )
            {
                delivery.FailedSend = failure;
            }
        }
    }
}
