using System.Globalization;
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

    /// <summary>
    /// Subscribes queues to the partitions of a source. Those of one partition begin in one command, and none begins unless all partitions
    /// agree. It writes nothing for queues that are subscribers already.
    /// </summary>
    /// <exception cref="WetwareException">A queue cannot subscribe, the cluster's level is too low, or no quorum answered.</exception>
    public static async Task AddAsync(
        QueueCommands client,
        IEnumerable<(QueueInfo Source, QueueInfo[] Subscribers)> partitions,
        CancellationToken stop
    )
    {
        var commands = client.Current;
        List<(QueueInfo Source, QueueCommand Command)> planned = [];
        foreach (var (source, subscribers) in partitions)
        {
            List<Subscriber> added = [];
            foreach (var subscriber in subscribers)
            {
                if (!await HasAsync(commands, source, subscriber, stop).ConfigureAwait(false))
                {
                    RequireFit(source, subscriber);
                    added.Add(new(subscriber.Name, subscriber.Id));
                }
            }

            if (added.Count > 0)
            {
                planned.Add((source, QueueCommand.Subscribe(source.Id, [.. added]) with { Application = client.Application }));
            }
        }

        var trials = planned.Skip(1).Select(static one => (one.Source, Command: one.Command with { IsTrial = true }));
        foreach (var (source, command) in trials.Concat(planned))
        {
            var reply = await commands.ExecuteAsync(command, stop).ConfigureAwait(false);
            var name = command.Subscribers[0].Name;
            if (reply.Status == QueueStatus.Full)
            {
                var why = $"a queue can have {QueueLimits.SubscribersMax} subscribers; see 'ww queue unsubscribe'";
                throw Refused(FailureReason.Exhausted, source, name, why);
            }

            if (reply.Status == QueueStatus.QueueInUse)
            {
                throw Refused(FailureReason.Invalid, source, name, QueueUsers.Explain(source, (RivalUse)reply.Failed, client.Application));
            }

            QueueFailures.ThrowUnlessOk(reply.Status, source.Name);
        }
    }

    /// <summary>Says what the subscribers of a purged queue still have; null if it has no subscribers.</summary>
    public static async Task<string?> DescribeLeftAsync(IEnumerable<MessageQueue> partitions, CancellationToken stop)
    {
        var left = await CountLeftAsync(partitions, stop).ConfigureAwait(false);
        return left.Count == 0 ? null : DescribeLeft(left);
    }

    /// <inheritdoc cref="DescribeLeftAsync"/>
    public static string DescribeLeft(IReadOnlyDictionary<string, long?> left)
    {
        var counts = left.Select(static one =>
            $"'{one.Key}' has {one.Value?.ToString(CultureInfo.InvariantCulture) ?? "an unknown number"}"
        );
        return $"its subscribers keep their copies: {string.Join(", ", counts)}; purge their queues until they stay empty";
    }

    /// <summary>
    /// The number of messages that each subscriber of a queue has, or that are on their way to it; null for one that this client cannot
    /// see. Does not fail.
    /// </summary>
    public static async Task<SortedDictionary<string, long?>> CountLeftAsync(IEnumerable<MessageQueue> partitions, CancellationToken stop)
    {
        var left = new SortedDictionary<string, long?>(StringComparer.Ordinal);
        foreach (var partition in partitions)
        {
            foreach (var subscriber in (await TryDescribeAsync(partition.Name).ConfigureAwait(false))?.Subscribers ?? [])
            {
                if (!left.TryGetValue(subscriber.Name, out var count))
                {
                    var stats = (await TryDescribeAsync(subscriber.Name).ConfigureAwait(false))?.Stats;
                    count = (long?)(stats?.Open + stats?.Dead);
                }

                left[subscriber.Name] = count + subscriber.InOutbox;
            }

            async Task<QueueInfo?> TryDescribeAsync(string name)
            {
                try
                {
                    return await partition.Binding.Commands.TryDescribeAsync(name, stop).ConfigureAwait(false);
                }
                catch (WetwareException)
                {
                    // The purge has succeeded, so its report must not fail the call.
                    return null;
                }
            }
        }

        return left;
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
            $"subscriber '{full.Name}' of queue '{source.Name}' is full, or its BytesMax or AcceptedMax excludes the message, so no "
                + $"subscriber got it; see 'ww queue info {full.Name}'"
        );
    }

    /// <summary>
    /// After a split, a subscription keeps the former id. A new one would start a second outbox, which could overtake the first.
    /// </summary>
    private static async Task<bool> HasAsync(PinnedCommands commands, QueueInfo source, QueueInfo subscriber, CancellationToken stop) =>
        Array.Find(source.Subscribers, known => known.Name == subscriber.Name)?.Id is { } id
        && await commands.Moves.AreSameAsync(id, subscriber.Id, stop).ConfigureAwait(false);

    private static void RequireFit(QueueInfo source, QueueInfo subscriber)
    {
        // A lower level could not tell whom the subscriber takes messages from.
        if (source.Level < FeatureLevel.QueueUses)
        {
            throw new WetwareException(
                FailureReason.Unsupported,
                $"subscriber '{subscriber.Name}' needs cluster level {FeatureLevel.QueueUses}; see 'ww upgrade finalize'"
            );
        }

        if (subscriber.Options.Dedupe)
        {
            var why = $"it has deduplication, and copies have no key; deduplicate in '{source.Name}' instead";
            throw Refused(FailureReason.Invalid, source, subscriber.Name, why);
        }

        if (subscriber.Subscribers.Length > 0)
        {
            throw Refused(FailureReason.Invalid, source, subscriber.Name, "it has subscribers itself");
        }
    }

    private static WetwareException Refused(FailureReason reason, QueueInfo source, string subscriber, string why) =>
        new(reason, $"queue '{subscriber}' cannot subscribe to '{source.Name}': {why}");
}
