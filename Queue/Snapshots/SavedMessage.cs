using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;

namespace Wetware.Queue.Snapshots;

/// <summary>A message as a snapshot describes it.</summary>
/// <param name="Offset">The offset in its queue.</param>
/// <param name="State">The state.</param>
/// <param name="Order">The number that sorts it among the ready and waiting messages of its queue; 0 in other states.</param>
/// <param name="At">When its lease or delay ends, or when it expires if it is ready or waiting; 0 for none of these.</param>
/// <param name="Lease">The number of its last lease; 0 if it was never leased.</param>
/// <param name="Attempts">
/// The number of leases that count towards the limit on attempts, with the lease mark in the highest bits, as in
/// <see cref="DeliveryCount.Packed"/>.
/// </param>
/// <param name="PayloadHash">A 32-bit hash of its headers and payload.</param>
/// <param name="Expires">When it is removed, unless it is leased or dead then; 0 for never.</param>
/// <param name="Priority">The priority.</param>
/// <param name="HasHeaders">Whether its payload starts with headers.</param>
/// <param name="Group">The number of its message group; 0 for none.</param>
internal readonly record struct SavedMessage(
    ulong Offset,
    MessageState State,
    ulong Order,
    ulong At,
    uint Lease,
    uint Attempts,
    uint PayloadHash,
    ulong Expires = 0,
    int Priority = 0,
    bool HasHeaders = false,
    ulong Group = 0
)
{
    /// <summary>
    /// Whether the message has any of the optional <see cref="Delivery"/> fields: a lease, a mark, a deadline, an expiry or a group.
    /// </summary>
    public bool IsDelivered => Lease > 0 || Attempts > 0 || At > 0 || Expires > 0 || Group > 0;

    public DeliveryCount Tries => DeliveryCount.Unpack(Lease, Attempts);

    public bool HasState => State != MessageState.None && Enum.IsDefined(State);

    private bool HasMarkWithoutLease =>
        (State == MessageState.Delayed && Tries == DeliveryCount.Dated) || (State == MessageState.Ready && Tries == DeliveryCount.Unseen);

    public static SavedMessage Of(ulong offset, in Message message, in Delivery delivery) =>
        new(
            offset,
            message.State,
            message.Order,
            delivery.At,
            delivery.Tries.Lease,
            delivery.Tries.Packed,
            message.PayloadHash,
            delivery.Expires,
            message.Priority,
            message.Payload.HasHeaders,
            delivery.Group
        );

    public static SavedMessage Of(MessageStore messages, int slot) =>
        Of(messages.OffsetOf(slot), messages.Read(slot), messages.DeliveryOf(slot));

    /// <summary>Whether the fields fit together, and the message fits in its queue.</summary>
    public bool IsConsistent(LiveQueue queue, ulong clock, bool canBeOverdue) =>
        (Lease > 0 || Attempts == 0 || HasMarkWithoutLease)
        && Expires <= clock + QueueLimits.TimeToLiveMillisecondsMax
        && State switch
        {
            MessageState.Ready => At == Expires && Order > 0 && Order < queue.NextOrder,
            MessageState.Delayed => Order == 0 && IsTimed(clock, QueueLimits.TimeToLiveMillisecondsMax, canBeOverdue),
            MessageState.Leased => Order == 0
                && IsTimed(clock, QueueLimits.DelayMillisecondsMax, canBeOverdue)
                && Tries is { Lease: > 0, Attempts: > 0 },
            MessageState.Waiting => At == Expires && Order > 0 && Order < queue.NextOrder && Group > 0,
            // Only an undeliverable message dies without a lease.
            MessageState.Dead => this is { Order: 0, At: 0 },
            _ => false,
        };

    private bool IsTimed(ulong clock, ulong most, bool canBeOverdue) => At > (canBeOverdue ? 0 : clock) && At <= clock + most;
}
