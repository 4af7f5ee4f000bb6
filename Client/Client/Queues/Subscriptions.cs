using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Changes the subscribers of a queue, or of one of its partitions: the queues that each get a copy of its new messages.</summary>
internal static class Subscriptions
{
    /// <summary>Says why a control of deliveries would do nothing on a queue with subscribers, and where it belongs.</summary>
    public static string DeliversNothing(QueueInfo source) =>
        $"it has subscribers, and delivers nothing itself; use their queues, such as '{source.Subscribers[0].Name}'";

    public static string[] NamesOf(QueueInfo source) => Array.ConvertAll(source.Subscribers, static subscriber => subscriber.Name);

    /// <summary>Subscribes a queue to a source. It writes nothing if the queue is a subscriber already.</summary>
    /// <exception cref="WetwareException">The queue cannot subscribe, the cluster's level is too low, or no quorum answered.</exception>
    public static async Task AddAsync(PinnedCommands commands, QueueInfo source, QueueInfo subscriber, CancellationToken stop)
    {
        if (source.Level < FeatureLevel.Subscribers)
        {
            throw new WetwareException(
                FailureReason.Unsupported,
                $"subscriber '{subscriber.Name}' needs cluster level {FeatureLevel.Subscribers}; see 'ww upgrade finalize'"
            );
        }

        // After a split, the subscription keeps the former id. A new one would start a second outbox, which could overtake the first.
        if (
            Array.Find(source.Subscribers, known => known.Name == subscriber.Name)?.Id is { } id
            && id.Value == subscriber.Id.Value
            && await commands.Moves.WasInAsync(id.Group, subscriber.Id, stop).ConfigureAwait(false)
        )
        {
            return;
        }

        if (subscriber.Options.Dedupe)
        {
            throw Refused(FailureReason.Invalid, $"it has deduplication, and copies have no key; deduplicate in '{source.Name}' instead");
        }

        if (subscriber.Subscribers.Length > 0)
        {
            throw Refused(FailureReason.Invalid, "it has subscribers itself");
        }

        var command = QueueCommand.Subscribe(source.Id, new(subscriber.Name, subscriber.Id));
        var status = (await commands.ExecuteAsync(command, stop).ConfigureAwait(false)).Status;
        if (status == QueueStatus.Full)
        {
            throw Refused(
                FailureReason.Exhausted,
                $"a queue can have {QueueLimits.SubscribersMax} subscribers; see 'ww queue unsubscribe'"
            );
        }

        QueueFailures.ThrowUnlessOk(status, source.Name);

        WetwareException Refused(FailureReason reason, string why) =>
            new(reason, $"queue '{subscriber.Name}' cannot subscribe to '{source.Name}': {why}");
    }

    /// <summary>Ends a subscription in all partitions of its source. The subscriber keeps the messages that it has.</summary>
    /// <exception cref="WetwareException">There is no such subscription, or no quorum answered.</exception>
    public static async Task RemoveAsync(PartitionedQueue source, string subscriber, CancellationToken stop)
    {
        var isFound = false;
        foreach (var partition in source.Partitions)
        {
            var commands = partition.Binding.Commands;
            var info = await commands.DescribeAsync(partition.Name, stop).ConfigureAwait(false);
            foreach (
                var known in info.Subscribers.Where(known => known.Name == subscriber || PartitionNames.QueueOf(known.Name) == subscriber)
            )
            {
                var reply = await commands.ExecuteAsync(QueueCommand.Unsubscribe(info.Id, known.Name), stop).ConfigureAwait(false);
                QueueFailures.ThrowUnlessOk(reply.Status, partition.Name);
                isFound = true;
            }
        }

        if (!isFound)
        {
            throw new WetwareException(
                FailureReason.NotFound,
                $"queue '{source.Name}' has no subscriber '{subscriber}'; see 'ww queue info {source.Name}'"
            );
        }
    }

    /// <summary>Gives the subscribers the messages that their source has stored while it had none.</summary>
    /// <exception cref="WetwareException">A subscriber is full, or no quorum answered.</exception>
    public static async Task PassOnAsync(PinnedCommands commands, QueueInfo source, CancellationToken stop)
    {
        QueueReply reply;
        do
        {
            reply = await commands.ExecuteAsync(QueueCommand.PassOn(source.Id), stop).ConfigureAwait(false);
            if (IsFull(reply))
            {
                throw await ExplainFullAsync(commands, [source.Name], reply, stop).ConfigureAwait(false);
            }

            QueueFailures.ThrowUnlessOk(reply.Status, source.Name);
        } while (reply.Purged > 0);
    }

    /// <summary>Whether a command was refused because a subscriber, or its outbox, is full.</summary>
    public static bool IsFull(QueueReply reply) => reply is { Status: QueueStatus.QueueMessagesFull, Failed: > 0 };

    /// <summary>Names the full subscriber, which belongs to one of the given queues.</summary>
    public static async Task<WetwareException> ExplainFullAsync(
        PinnedCommands commands,
        string[] sources,
        QueueReply reply,
        CancellationToken stop
    )
    {
        try
        {
            foreach (var name in sources)
            {
                if (TryExplainFull(await commands.DescribeAsync(name, stop).ConfigureAwait(false), reply) is { } failure)
                {
                    return failure;
                }
            }
        }
        catch (WetwareException)
        {
            // The command had no effect, and the caller must learn that, even if the name is unknown.
        }

        return new(FailureReason.Exhausted, $"a subscriber of queue '{string.Join("' or '", sources)}' is full; nothing was published");
    }

    /// <summary>Returns null unless the reply names a full subscriber of this queue.</summary>
    public static WetwareException? TryExplainFull(QueueInfo source, QueueReply reply)
    {
        if (
            !IsFull(reply)
            || Array.Find(source.Subscribers, known =>
                known.Inlet > 0 && known.Inlet % QueueLimits.QueuesMax == reply.Failed % QueueLimits.QueuesMax
            )
                is not { } full
        )
        {
            return null;
        }

        return new(
            FailureReason.Exhausted,
            $"subscriber '{full.Name}' of queue '{source.Name}' is full, so no subscriber got the message; see 'ww queue info {full.Name}'"
        );
    }
}
