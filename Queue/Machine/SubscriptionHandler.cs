using Wetware.Capnp;
using Wetware.Protocol;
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
    /// The most messages that one command passes on, from level 11 on. It is more than publishers add in the time of a commit.
    /// </summary>
    private const int PassedCountMax = 4 * QueueLimits.RedriveCountMax;

    /// <summary>The most bytes of their copies, unless there is only one message. The reserve of a full disk has room for so many.</summary>
    private const int PassedBytesMax = 4 << 20;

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
            source.SetSubscribers(Array.FindAll(source.Subscribers, subscription => subscription.InletIn(state.Queues) != deleted));
            state.Dirty.Add(source);
        }
    }

    /// <summary>An upper bound for the bytes of the copies that <see cref="PassOn"/> would make.</summary>
    /// <exception cref="IOException">The index of the messages cannot be read.</exception>
    public static long BytesToPass(QueueState state, LiveQueue source)
    {
        var copies = source.Subscribers.Length;
        var all = copies * (long)source.Bytes;
        if (state.Level < FeatureLevel.QueueUses)
        {
            return Math.Min(all, QueueLimits.CommandBytesMax + (copies * Math.Min((long)source.Bytes, QueueLimits.PayloadBytesMax)));
        }

        var slot = source.Index.FindFrom(0);
        for (var seen = 0; seen < QueueLimits.PurgeCountMax && slot != 0 && !CanPass(state, slot); seen++)
        {
            slot = source.Index.After(slot);
        }

        return slot == 0 ? 0 : Math.Clamp(copies * (long)state.Messages.Read(slot).Payload.Length, Math.Min(all, PassedBytesMax), all);
    }

    public void Subscribe(Wire.Command.Reader command)
    {
        QueueStatus status;
        var rival = RivalUse.None;
        try
        {
            status = Subscribe(command.Subscribe, out rival);
        }
        catch (DecodeException)
        {
            status = QueueStatus.Malformed;
        }

        reply.Status(status, (int)rival, state.Clock);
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

        var hasUses = state.Level >= FeatureLevel.QueueUses;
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
            if (!CanPass(state, slot))
            {
                continue;
            }

            bytes += (long)state.Messages.Read(slot).Payload.Length * inlets.Count;
            if (hasUses && moved > 0 && bytes > PassedBytesMax)
            {
                break;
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

            Pass(source, slot, inlets);
            if (++moved == (hasUses ? PassedCountMax : QueueLimits.RedriveCountMax) || bytes >= QueueLimits.CommandBytesMax)
            {
                break;
            }
        }

        reply.Purged(moved, state.Clock);
    }

    /// <exception cref="DecodeException">The command is malformed. Nothing has changed.</exception>
    private QueueStatus Subscribe(Wire.Subscription.Reader wire, out RivalUse rival)
    {
        rival = RivalUse.None;
        var hasUses = state.Level >= FeatureLevel.QueueUses;
        List<Subscription> named = [new(wire.Subscriber.Name.Utf8.ToArray(), Subscriber.IdOf(wire.Subscriber))];
        for (var i = 0; hasUses && i < Math.Min(wire.More.Count, QueueLimits.SubscribersMax); i++)
        {
            named.Add(new(wire.More[i].Name.Utf8.ToArray(), Subscriber.IdOf(wire.More[i])));
        }

        var id = new QueueId(wire.Queue);
        if (state.Queues.Find(id) is not { } source)
        {
            return state.Queues.WhyAbsent(id);
        }

        var subscribers = source.Subscribers.ToList();
        foreach (var subscription in named)
        {
            subscribers.RemoveAll(other => other.Name.AsSpan().SequenceEqual(subscription.Name));
            if (!wire.Ends && Add(source, subscribers, subscription) is not QueueStatus.Ok and var status)
            {
                return status;
            }
        }

        var begins = hasUses && !wire.Ends && !source.HasSubscribers;
        rival = begins ? UseRules.RivalOfSubscribers(state, source, ApplicationTag.Of(wire.Application.Utf8)) : RivalUse.None;
        if (rival != RivalUse.None || (hasUses && wire.IsTrial))
        {
            return rival == RivalUse.None ? QueueStatus.Ok : QueueStatus.QueueInUse;
        }

        if (begins)
        {
            source.Uses = source.Uses with { Traits = source.Uses.Traits | QueueTraits.Source, Consumers = [] };
        }

        source.SetSubscribers([.. subscribers]);
        state.Dirty.Add(source);
        return QueueStatus.Ok;
    }

    private static QueueStatus Add(LiveQueue source, List<Subscription> subscribers, Subscription added)
    {
        // Two subscribers with one id would share an outbox, and the queue with that id would get each message twice.
        if (!CanSubscribe(source, added) || subscribers.Exists(other => other.Id == added.Id))
        {
            return QueueStatus.Malformed;
        }

        subscribers.Add(added);
        return subscribers.Count > QueueLimits.SubscribersMax ? QueueStatus.Full : QueueStatus.Ok;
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
    private static bool CanPass(QueueState state, int slot) =>
        state.Messages.Read(slot).State is MessageState.Ready or MessageState.Delayed
        && !Times.HasPassed(state.Messages.DeliveryOf(slot).Expires, state.Clock);

    private bool HasRoom(LiveQueue inlet, int slot) =>
        state.Messages.Count + QueueLimits.SubscribersMax <= QueueLimits.MessagesMax
        && (
            inlet.WhyNever(state.Messages.Read(slot).Payload.Length) is null
                ? state.Lifecycle.HasRoom(inlet, slot)
                : state.Level >= FeatureLevel.UndeliverableLetters
        );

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
            IsDelivery = state.Level >= FeatureLevel.UndeliverableLetters,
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
