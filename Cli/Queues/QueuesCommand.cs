using System.CommandLine;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Text;
using Wetware.Protocol.Changes;

namespace Wetware.Cli.Queues;

/// <summary><c>ww queue</c>: the replicated queues and their messages.</summary>
internal static class QueuesCommand
{
    public static Command Create() =>
        new(
            "queue",
            "Use the replicated queues. A message survives the loss of a minority of the nodes, and is delivered until it is acked."
        )
        {
            New(),
            QueueUpdateCommand.Create(),
            List(),
            Info(),
            QueuePublishCommand.Create(),
            QueueConsumeCommand.Create(),
            QueuePeekCommand.Create(),
            QueueDropCommand.Create(),
            Purge(),
            Remove(),
            Pause("pause", "Deliver no messages of a queue, and spend no attempts. Publishing goes on.", isPaused: true),
            Pause("resume", "Deliver the messages of a paused queue again.", isPaused: false),
            QueueUnsubscribeCommand.Create(),
            QueueReleaseCommand.Create(),
            RetriesCommand.Create(),
            DeadCommand.Create(),
        };

    internal static Argument<string> Queue() => new("queue") { Description = "The name of the queue. 'ww queue ls' lists them." };

    /// <summary>
    /// Returns the only partition of a queue. Commands that take offsets need this, because each partition has its own offsets.
    /// </summary>
    /// <exception cref="CommandException">The queue has several partitions.</exception>
    internal static MessageQueue Only(PartitionedQueue queue) =>
        queue.Partitions is [var only]
            ? only
            : throw new CommandException($"queue '{queue.Name}' has partitions; name one of them, such as '{queue.Partitions[0].Name}'");

    /// <summary>Adds the options for a connection, and runs a command with the queue that its argument names.</summary>
    /// <param name="command">The command.</param>
    /// <param name="queue">The argument with the name of the queue.</param>
    /// <param name="run">The command's work. Its TimeSpan argument is the timeout for each answer of the node.</param>
    internal static Command WithPartitions(
        Command command,
        Argument<string> queue,
        Func<ParseResult, QueueClient, PartitionedQueue, TimeSpan, CancellationToken, Task> run
    ) => WithQueues(command, async (parsed, queues, timeout, stop) =>
        {
            var name = parsed.GetValue(queue)!;
            var found = await RequestTimeout
                .WithinAsync(timeout, limit => queues.FindPartitionedAsync(name, limit), stop)
                .ConfigureAwait(false);
            await run(parsed, queues, found, timeout, stop).ConfigureAwait(false);
        });

    private static Command WithQueues(Command command, Func<ParseResult, QueueClient, TimeSpan, CancellationToken, Task> run) =>
        ConnectOptions.Connected(command, (parsed, client, timeout, stop) => run(parsed, client.Session.Queues, timeout, stop));

    private static Command New()
    {
        var queue = new Argument<string>("queue") { Description = "Its name: 1 to 255 bytes of UTF-8." };
        var command = new Command("create", "Create a queue. If it exists with the same options, nothing happens.") { queue };
        var settings = new QueueSettings(command);
        var partitions = new Option<int>("--partitions")
        {
            Description = "Divide it into this many queues, which its consumers share. Messages of a message group stay together.",
            HelpName = "number",
            DefaultValueFactory = static _ => 1,
        };
        var group = new Option<string?>("--placement-group")
        {
            Description = "Its placement group; 'any' lets the cluster choose. [default: 1, and 'any' for partitions]",
            HelpName = "number|any",
        };
        command.Validators.Add(result =>
        {
            if (
                result.GetResult(partitions) is { Implicit: false }
                && result.GetValue(partitions) is (< 1 or > PartitionedQueue.PartitionsMax) and var count
            )
            {
                result.AddError($"--partitions must be between 1 and {PartitionedQueue.PartitionsMax}, not '{count}'.");
            }
        });
        command.Add(partitions);
        command.Add(group);
        var result = new ResultLine(command);
        return WithQueues(command, async (parsed, queues, timeout, stop) =>
        {
            var name = parsed.GetValue(queue)!;
            queues = (parsed.GetValue(group) ?? (parsed.GetValue(partitions) > 1 ? "any" : null)) is { } wanted
                ? queues.Placed(Placement(wanted))
                : queues;
            var count = parsed.GetValue(partitions);
            var opened = await RequestTimeout
                .WithinAsync(timeout, limit => queues.OpenPartitionedAsync(name, count, settings.Read(parsed), limit), stop)
                .ConfigureAwait(false);
            if (opened.Partitions[0].Options is { Dedupe: true } or { DeadLetters.Length: > 0 })
            {
                await QueueUpdateCommand.WarnAsync(queues, name, timeout, stop).ConfigureAwait(false);
            }

            foreach (var partition in opened.Partitions)
            {
                result.Print(
                    parsed,
                    new
                    {
                        queue = partition.Name,
                        group = partition.Group.Value,
                        placementGroup = partition.Group.Value,
                    }
                );
            }
        });
    }

    private static QueuePlacement Placement(string text)
    {
        try
        {
            return text == "any" ? QueuePlacement.Spread
                : NumberText.Whole<ulong>(text) is > 0 and var number ? QueuePlacement.In(new GroupId(number))
                : throw Invalid();
        }
        catch (ValueException)
        {
            throw Invalid();
        }

        CommandException Invalid() => new($"--placement-group must be 'any' or a number from 'ww group ls', not '{text}'");
    }

    private static Command List()
    {
        var json = SharedOptions.Json();
        var command = new Command("ls", "List the queues with their numbers of messages.") { json };
        return WithQueues(command, async (parsed, queues, timeout, stop) =>
        {
            var listing = await RequestTimeout.WithinAsync(timeout, queues.ListAvailableAsync, stop).ConfigureAwait(false);
            Print(listing.Queues, parsed.GetValue(json));
            if (listing.Gap is { } gap)
            {
                throw new WetwareException(FailureReason.Unavailable, Printable.Of(gap));
            }
        });
    }

    private static void Print(IReadOnlyList<Protocol.Queues.QueueInfo> all, bool isJson)
    {
        if (isJson)
        {
            foreach (var queue in all)
            {
                Console.WriteLine(QueueText.Json(queue));
            }

            return;
        }

        var hasGroups = all.Any(static queue => queue.Id.Group.Value > 1);
        var hasWaiting = all.Any(static queue => queue.Stats.Waiting > 0);
        Console.WriteLine(
            $"{"READY", 9}{Waiting("WAITING")} {"DELAYED", 9} {"LEASED", 9} {"DEAD", 9} {"OLDEST", 9}"
                + $"{(hasGroups ? "  GROUP" : "")}  QUEUE"
        );
        // The partitions of a queue are listed together, in the order of their numbers.
        var families = all.GroupBy(static queue => queue.Name.Split('#')[0], StringComparer.Ordinal);
        foreach (var queue in families.SelectMany(static family => family.OrderBy(static one => (one.Name.Length, one.Name))))
        {
            var (stats, name) = (queue.Stats, Printable.Of(hasGroups ? $"{queue.Id.Group.Value, 5}  {queue.Name}" : queue.Name));
            Console.WriteLine(
                $"{stats.Ready, 9}{Waiting($"{stats.Waiting}")} {stats.Delayed, 9} {stats.Leased, 9} {queue.DeadLetterCount, 9} "
                    + $"{AgeDisplay.Oldest(stats), 9}  {name}{(queue.IsPaused ? "  (paused)" : "")}"
            );
        }

        string Waiting(string text) => hasWaiting ? $" {text, 9}" : "";
    }

    private static Command Info()
    {
        var (queue, json) = (Queue(), SharedOptions.Json());
        var command = new Command("info", "Show the options and counts of a queue.") { queue, json };
        return WithPartitions(command, queue, async (parsed, queues, found, timeout, stop) =>
        {
            foreach (var partition in found.Partitions)
            {
                var info = await RequestTimeout
                    .WithinAsync(timeout, limit => queues.DescribeAsync(partition.Name, limit), stop)
                    .ConfigureAwait(false);
                Console.WriteLine(parsed.GetValue(json) ? QueueText.Json(info) : QueueText.Describe(info));
            }
        });
    }

    private static Command Pause(string verb, string description, bool isPaused)
    {
        var queue = Queue();
        var command = new Command(verb, description) { queue };
        var result = new ResultLine(command);
        return WithPartitions(command, queue, async (parsed, _, found, _, stop) =>
        {
            await Task.WhenAll(found.Partitions.Select(part => QueuePause.SetAsync(part, isPaused, stop))).ConfigureAwait(false);
            result.Print(parsed, new { queue = found.Name, paused = isPaused }, $"queue '{Printable.Of(found.Name)}' is {verb}d");
        });
    }

    private static Command Purge()
    {
        var queue = Queue();
        var command = new Command("purge", "Remove all messages that were published until now. Their deduplication keys stay.") { queue };
        var result = new ResultLine(command);
        var change = new ChangeOptions(command, result, Yes());
        return WithPartitions(command, queue, async (parsed, _, found, timeout, stop) =>
        {
            if (await ConfirmAsync(parsed, change, found, [], timeout, stop) is not { } messages)
            {
                return;
            }

            long[] counts;
            using (var progress = new RemovalProgress(messages))
            {
                counts = await Task.WhenAll(found.Partitions.Select(part => part.PurgeAsync(progress.Add, stop))).ConfigureAwait(false);
            }

            var left = await Subscriptions.CountLeftAsync(found.Partitions, stop).ConfigureAwait(false);
            var text = $"removed {counts.Sum()} messages";
            if (left.Count == 0)
            {
                result.Print(parsed, new { queue = found.Name, removed = counts.Sum() }, text);
                return;
            }

            var summary = new
            {
                queue = found.Name,
                removed = counts.Sum(),
                subscribers = left,
            };
            result.Print(parsed, summary, $"{text}; {Printable.Of(Subscriptions.DescribeLeft(left))}");
        });
    }

    private static Command Remove()
    {
        var queue = Queue();
        var command = new Command("rm", "Delete a queue with its messages and deduplication keys.") { queue };
        var result = new ResultLine(command);
        var change = new ChangeOptions(command, result, Yes());
        return ConnectOptions.Connected(command, async (parsed, client, timeout, stop) =>
        {
            var name = parsed.GetValue(queue)!;
            if (!await change.ShowIfDryAsync(parsed, limit => client.Session.DryRun.DeleteQueueAsync(name, limit), timeout, stop))
            {
                return;
            }

            var queues = client.Session.Queues;
            var found = await RequestTimeout
                .WithinAsync(timeout, limit => queues.FindRemainsAsync(name, limit), stop)
                .ConfigureAwait(false);
            var subscriptions = await RequestTimeout.WithinAsync(timeout, limit => DryRunClient.OfSubscriptionsAsync(found, limit), stop);
            if (await ConfirmAsync(parsed, change, found, subscriptions, timeout, stop) is not { } messages)
            {
                return;
            }

            using (var progress = new RemovalProgress(messages))
            {
                await Task.WhenAll(found.Partitions.Select(part => queues.DeleteAsync(part.Name, progress.Add, stop)))
                    .ConfigureAwait(false);
            }

            result.Print(parsed, new { queue = name, deleted = true });
        });
    }

    private static ConfirmationFlag Yes() => ChangeOptions.Yes("Do it even if there are messages.");

    /// <returns>The number of messages to remove; null for a dry run.</returns>
    /// <exception cref="CommandException">Messages would be lost, and the user has not confirmed that.</exception>
    private static async Task<long?> ConfirmAsync(
        ParseResult parsed,
        ChangeOptions change,
        PartitionedQueue queue,
        Effect[] others,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        var counts = await Task.WhenAll(queue.Partitions.Select(part => RequestTimeout.WithinAsync(timeout, part.StatsAsync, stop)));
        return change.Require(parsed, new([.. DryRunClient.OfPurge(queue.Name, counts).Effects, .. others]))
            ? counts.Sum(static one => (long)(one.Open + one.Dead))
            : null;
    }
}
