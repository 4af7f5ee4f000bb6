using Wetware.Capnp;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Wetware.Queue.Sessions;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Machine;

/// <summary>Changes the subscribers of queues, and gives them the messages that a queue has stored while it had none.</summary>
/// <param name="state">The queues and messages.</param>
/// <param name="reply">Receives the reply.</param>
internal sealed class SubscriptionHandler(QueueState state, ReplyWriter reply)
{
    /// <summary>
    /// Returns the inlet of a subscriber, and creates its outbox if it needs one. Null if there is no room for another queue.
    /// </summary>
    public static LiveQueue? OpenInlet(QueueState state, LiveQueue source, Subscription subscription)
    {
        if (subscription.InletIn(state.Queues) is { } inlet)
        {
            return inlet;
        }

        if (state.Queues.All.Count >= QueueLimits.QueuesMax - Limits.KeptQueuesMax)
        {
            return null;
        }

        return state.AddQueue(state.Queues.NextNumber(), subscription.OutboxName, OutboxQueues.Options, source.Account);
    }

    /// <summary>
    /// Ends the subscriptions whose inlet is about to be deleted. That covers a subscriber in another Raft group too: the relay deletes its
    /// outbox when it finds the subscriber gone.
    /// </summary>
    public static void EndAllInto(QueueState state, LiveQueue deleted)
    {
        foreach (var source in state.Queues.All.Where(static queue => queue.HasSubscribers))
        {
            source.Subscribers = Array.FindAll(source.Subscribers, subscription => subscription.InletIn(state.Queues) != deleted);
            state.Dirty.Add(source);
        }
    }

    public void Subscribe(Wire.Command.Reader command)
    {
        QueueStatus status;
        try
        {
            var wire = command.Subscribe;
            var subscription = new Subscription(wire.Subscriber.Name.Utf8.ToArray(), Subscriber.IdOf(wire.Subscriber));
            status = Subscribe(new(wire.Queue), subscription, wire.Ends);
        }
        catch (DecodeException)
        {
            status = QueueStatus.Malformed;
        }

        reply.Status(status, 0, state.Clock);
    }

    /// <summary>Moves the oldest messages of a queue to its subscribers, as long as all of them have room.</summary>
    public void PassOn(QueueId id)
    {
        if (state.Queues.Find(id) is not { } source)
        {
            reply.Status(state.Queues.WhyAbsent(id), 0, state.Clock);
            return;
        }

        var inlets = new List<LiveQueue>();
        foreach (var subscription in source.Subscribers)
        {
            if (OpenInlet(state, source, subscription) is not { } inlet)
            {
                reply.Status(QueueStatus.QueuesFull, 0, state.Clock);
                return;
            }

            inlets.Add(inlet);
        }

        var moved = 0U;
        var bytes = 0L;
        var next = Retention.FirstVisible(state, source);
        for (
            var seen = 0;
            inlets.Count > 0 && seen < QueueLimits.PurgeCountMax && source.Index.FindFrom(next) is not 0 and var slot;
            seen++
        )
        {
            next = state.Messages.OffsetOf(slot) + 1;
            if (!CanPass(slot))
            {
                continue;
            }

            if (inlets.Find(inlet => !HasRoom(inlet, slot)) is { } full)
            {
                if (moved > 0)
                {
                    break;
                }

                reply.Status(QueueStatus.QueueMessagesFull, full.Number, state.Clock);
                return;
            }

            bytes += (long)state.Messages.Read(slot).Payload.Length * inlets.Count;
            Pass(source, slot, inlets);
            if (++moved == QueueLimits.RedriveCountMax || bytes >= QueueLimits.CommandBytesMax)
            {
                break;
            }
        }

        reply.Purged(moved, state.Clock);
    }

    private QueueStatus Subscribe(QueueId id, Subscription subscription, bool ends)
    {
        if (state.Queues.Find(id) is not { } source)
        {
            return state.Queues.WhyAbsent(id);
        }

        var others = Array.FindAll(source.Subscribers, other => !other.Name.AsSpan().SequenceEqual(subscription.Name));
        if (!ends)
        {
            // Two subscribers with one id would share an outbox, and the queue with that id would get each message twice.
            if (!CanSubscribe(source, subscription) || Array.Exists(others, other => other.Id == subscription.Id))
            {
                return QueueStatus.Malformed;
            }

            if (others.Length >= QueueLimits.SubscribersMax)
            {
                return QueueStatus.Full;
            }
        }

        source.Subscribers = ends ? others : [.. others, subscription];
        state.Dirty.Add(source);
        return QueueStatus.Ok;
    }

    private static bool CanSubscribe(LiveQueue source, Subscription subscription)
    {
        var name = subscription.Name.AsSpan();
        return source is { IsOfClients: true, Backlog: null }
            && name.Length is > 0 and <= QueueLimits.QueueNameBytesMax
            && System.Text.Unicode.Utf8.IsValid(name)
            && !name.StartsWith(QueueLimits.ReservedNames)
            && !name.SequenceEqual(source.Name);
    }

    /// <summary>
    /// A waiting message stays, or it would overtake the leased one of its group. It becomes ready once that one has left.
    /// </summary>
    private bool CanPass(int slot) =>
        state.Messages.Read(slot).State is MessageState.Ready or MessageState.Delayed
        && !Times.HasPassed(state.Messages.DeliveryOf(slot).Expires, state.Clock);

    private bool HasRoom(LiveQueue inlet, int slot) =>
        state.Messages.Count + QueueLimits.SubscribersMax <= QueueLimits.MessagesMax
        && state.Lifecycle.HasRoom(inlet, slot)
        && (inlet.Options.AcceptedMax == 0 || inlet.Accepted < inlet.Options.AcceptedMax);

    private void Pass(LiveQueue source, int slot, List<LiveQueue> inlets)
    {
        var message = state.Messages.Read(slot);
        var delivery = state.Messages.DeliveryOf(slot);
        var isDelayed = message.State == MessageState.Delayed && message.Deadline > state.Clock && delivery.Group == 0;
        var terms = new NewMessage
        {
            Payload = default,
            Priority = message.Priority,
            Group = delivery.Group,
            Delay = isDelayed ? message.Deadline - state.Clock : 0,
            IsDated = delivery.Tries == DeliveryCount.Dated,
            TimeToLive = delivery.Expires == 0 ? 0 : delivery.Expires - state.Clock,
        };
        foreach (var inlet in inlets)
        {
            state.Lifecycle.Copy(source, slot, inlet, terms);
        }

        state.Payloads.CountCopy(message.Payload.Length);

        // The message counts as acked, like one that has gone to the subscribers at once.
        state.Lifecycle.Discard(source, slot);
        source.Dropped--;
        source.Acked++;
    }
}
