using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Tells the cluster how a queue is used, and explains why one use keeps out another.</summary>
internal static class QueueUsers
{
    /// <summary>Records a use. Does nothing below the cluster level that records them.</summary>
    /// <exception cref="WetwareException">The queue has a use that excludes this one, a right is missing, or no quorum answered.</exception>
    public static Task DeclareAsync(PinnedCommands commands, QueueInfo queue, DeclaredUse use, CancellationToken stop) =>
        DeclareAsync(commands, queue, QueueCommand.Declare(queue.Id, use), stop);

    /// <summary>Records that an application has a handler for a queue. Writes nothing if the queue knows that.</summary>
    /// <inheritdoc cref="DeclareAsync(PinnedCommands, QueueInfo, DeclaredUse, CancellationToken)" path="/exception"/>
    public static Task DeclareHandlerAsync(PinnedCommands commands, QueueInfo queue, string application, CancellationToken stop)
    {
        if (queue.Traits.HasFlag(QueueTraits.Source))
        {
            throw new WetwareException(
                FailureReason.Invalid,
                $"its subscribers ({Quote(Subscriptions.NamesOf(queue))}) get all its messages, and its handler none; declare the handler "
                    + $"with AddSubscriber, or end each subscription with 'ww queue unsubscribe {WholeName(queue)} SUBSCRIBER' once its "
                    + "queue is empty"
            );
        }

        return queue.Consumers.Length >= QueueLimits.ConsumersMax || queue.Consumers.Contains(application, StringComparer.Ordinal)
            ? Task.CompletedTask
            : DeclareAsync(commands, queue, QueueCommand.Declare(queue.Id, DeclaredUse.Consumer) with { Application = application }, stop);
    }

    /// <summary>Records that a queue is that of a subscriber. Its first partition comes last, and so stands for all.</summary>
    /// <param name="commands">The client's commands.</param>
    /// <param name="source">The first partition of the subscriber's source.</param>
    /// <param name="queue">The subscriber's queue.</param>
    /// <param name="application">The application that has its handler; empty if this one has none.</param>
    /// <param name="stop">Cancels the call.</param>
    /// <exception cref="WetwareException">The queue has another use, a right is missing, or no quorum answered.</exception>
    public static async Task ClaimAsync(
        PinnedCommands commands,
        QueueInfo source,
        PartitionedQueue queue,
        string application,
        CancellationToken stop
    )
    {
        var first = await commands.DescribeAsync(queue.Partitions[0].Name, stop).ConfigureAwait(false);

        // A subscription from before cluster level 11 has no mark, and goes on as it is.
        var isDone = first.Traits.HasFlag(QueueTraits.Subscriber)
            ? application.Length == 0 || first.Consumers.Contains(application, StringComparer.Ordinal)
            : Subscriptions.NamesOf(source).Contains(first.Name);
        for (var i = queue.Partitions.Count - 1; i >= 0 && !isDone; i--)
        {
            var partition = i == 0 ? first : await commands.DescribeAsync(queue.Partitions[i].Name, stop).ConfigureAwait(false);
            var claim = QueueCommand.Declare(partition.Id, DeclaredUse.Subscriber) with { Application = application };
            await DeclareAsync(commands, partition, claim, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Says that another application has the queue of a subscriber.</summary>
    public static WetwareException Taken(string queue) =>
        new(
            FailureReason.Invalid,
            $"queue '{queue}' belongs to a subscriber of another application, and each would get only some of the events; subscribe with "
                + "another name, or give both the same ApplicationName to share them; if the other has gone for good, run "
                + $"'ww queue release {PartitionNames.QueueOf(queue) ?? queue}'"
        );

    /// <summary>Makes all partitions of a queue forget their consumers.</summary>
    /// <exception cref="WetwareException">The right to manage the queue is missing, or no quorum answered.</exception>
    public static async Task ReleaseAsync(PartitionedQueue queue, CancellationToken stop)
    {
        foreach (var partition in queue.Partitions)
        {
            var commands = partition.Commands.Current;
            var info = await commands.DescribeAsync(partition.Name, stop).ConfigureAwait(false);
            await DeclareAsync(commands, info, DeclaredUse.NoConsumers, stop).ConfigureAwait(false);
        }
    }

    /// <summary>Lists the recorded consumers of a queue for an operator.</summary>
    public static string ListConsumers(QueueInfo queue) =>
        queue.Traits.HasFlag(QueueTraits.Log) ? "none: it is a log"
        : queue.Consumers.Length == 0 ? "none"
        : string.Join(", ", queue.Consumers.Select(static name => name.Length == 0 ? "(unnamed)" : name).Distinct(StringComparer.Ordinal));

    /// <summary>Says what keeps subscribers or a log away from a queue, and what to do about it.</summary>
    /// <param name="queue">The queue.</param>
    /// <param name="rival">The use that the cluster has named.</param>
    /// <param name="application">The application that asks.</param>
    public static string Explain(QueueInfo queue, RivalUse rival, string application)
    {
        var name = WholeName(queue);
        const string Elsewhere = "publish the events to a queue of their own";
        return rival switch
        {
            RivalUse.Consumer => $"it would take the messages from {DescribeConsumers(queue, application)}; let that consumer subscribe "
                + $"too, or if it has gone for good, run 'ww queue release {name}'",
            RivalUse.Reader => "it would take the messages from the queue's readers; use a reader too, or remove their keys, which "
                + $"'ww kv ls {ReaderKeys.Prefix(queue.Name)}' lists",
            RivalUse.Retention => "the queue keeps its messages for readers, by a retention or DropsOldest; use a reader too, or move "
                + "that option to the subscriber's queueOptions",
            RivalUse.Log => $"it would erase the entries of that log; read it with FollowAsync, or {Elsewhere}",
            RivalUse.DeadLetters => "the queue holds dead letters, which would be stranded or lose their records; retry or remove them "
                + "first, with 'ww queue dead'",
            RivalUse.DeadLetterQueue =>
                "it is the dead-letter queue of another queue, whose letters could not be retried; give it a handler",
            _ =>
                $"the queue is paused, or has ConcurrencyMax or RateMax, and subscribers would pass that by; run 'ww queue resume {name}', "
                    + "or move the limit to the subscriber's queueOptions",
        };
    }

    /// <summary>Names the recorded consumers of a queue, apart from those of one application.</summary>
    private static string DescribeConsumers(QueueInfo queue, string except) =>
        Array.FindAll(queue.Consumers, name => name.Length > 0 && name != except) is [_, ..] names
            ? $"the handler of application {Quote(names)}"
            : "another consumer, such as a loop, an HTTP client or an earlier release";

    private static async Task DeclareAsync(PinnedCommands commands, QueueInfo queue, QueueCommand command, CancellationToken stop)
    {
        if (queue.Level < FeatureLevel.QueueUses)
        {
            return;
        }

        var reply = await commands.ExecuteAsync(command, stop).ConfigureAwait(false);
        if (reply.Status != QueueStatus.QueueInUse)
        {
            QueueFailures.ThrowUnlessOk(reply.Status, queue.Name);
            return;
        }

        throw command.Use switch
        {
            DeclaredUse.Log => new(
                FailureReason.Invalid,
                $"queue '{queue.Name}' cannot be a log, because {DescribeConsumers(queue, "")} deletes its entries; choose another name, "
                    + $"or if that consumer has gone for good, run 'ww queue release {queue.Name}'"
            ),
            DeclaredUse.Subscriber when !queue.Traits.HasFlag(QueueTraits.Subscriber) => new(
                FailureReason.Invalid,
                $"a subscriber needs a queue of its own, but {DescribeUse(queue, (RivalUse)reply.Failed, command.Application)}; "
                    + "give the subscriber another name"
            ),
            _ => Taken(queue.Name),
        };
    }

    private static string DescribeUse(QueueInfo queue, RivalUse rival, string application) =>
        rival switch
        {
            RivalUse.Log => "this one is a log",
            RivalUse.DeadLetterQueue => "this one is the dead-letter queue of another",
            RivalUse.Reader => "this one has a reader",
            RivalUse.Messages => "this one has messages that no subscription has brought",
            _ => $"{DescribeConsumers(queue, application)} consumes this one ('ww queue release {WholeName(queue)}' forgets that)",
        };

    private static string WholeName(QueueInfo queue) => PartitionNames.QueueOf(queue.Name) ?? queue.Name;

    private static string Quote(string[] names) => $"'{string.Join("', '", names)}'";
}
