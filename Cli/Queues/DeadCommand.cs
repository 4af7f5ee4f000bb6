using System.CommandLine;
using Wetware.Cli.Changes;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Queues;

/// <summary><c>ww queue dead</c>: lists, retries and drops dead messages, which have used up all their delivery attempts.</summary>
internal static class DeadCommand
{
    /// <summary>The most messages in one transaction. No progress is shown for fewer messages than this.</summary>
    private const int BatchCountMax = QueueLimits.RedriveCountMax;

    public static Command Create() =>
        new("dead", "Show, deliver again or remove dead messages, which have used all their attempts.") { List(), Retry(), Drop() };

    private static Command List()
    {
        var queue = QueuesCommand.Queue();
        var command = new Command(
            "ls",
            "Print the dead messages of a queue, also those in its dead-letter queue. Offsets and causes go to standard error."
        )
        {
            queue,
        };
        var listing = new FailureListing(command);
        return QueuesCommand.WithPartitions(command, queue, (parsed, queues, found, timeout, stop) =>
            listing.PrintAsync(parsed, found, (part, limit) => queues.DeadLettersOf(part).ListAsync(limit), timeout, stop)
        );
    }

    private static Command Retry()
    {
        var (queue, offsets) = (QueuesCommand.Queue(), Offsets("all"));
        var command = new Command(
            "retry",
            "Deliver dead messages again, and move those in a dead-letter queue back to their source. Their attempts start from zero."
        )
        {
            queue,
            offsets,
        };
        var result = new ResultLine(command);
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, found, _, stop) =>
        {
            var (named, sum) = (parsed.GetValue(offsets)!, default(RetryResult));
            using var progress = new ProgressLine();
            foreach (var one in named.Length > 0 ? [QueuesCommand.Only(found)] : found.Partitions)
            {
                var letters = queues.DeadLettersOf(one);
                var part = await (named.Length > 0 ? letters.RetryAsync(named, stop) : letters.RetryAllAsync(Show, stop)).ConfigureAwait(
                    false
                );

                // All partitions share one dead-letter queue, so each reports the same messages that have no source queue to return to. For
                // that count, take the maximum, not the sum.
                sum = new(sum.Retried + part.Retried, sum.Leased + part.Leased, Math.Max(sum.WithoutSource, part.WithoutSource));
            }

            progress.Clear();
            var holder = found.Partitions[0].Options.DeadLetters is [_, ..] other
                ? $"queue '{Printable.Of(other)}'"
                : "their dead-letter queue";
            if (sum == default && found.Partitions[0].Options.AttemptsMax == 0)
            {
                // A message bus's dead letters have no record in another placement group.
                var open = (long)(await found.Partitions[0].StatsAsync(stop)).Open;
                Warn(open, $"in queue '{Printable.Of(found.Name)}' are not recorded as dead letters, and stay; see 'ww queue peek'");
            }

            Warn(sum.Leased, $"stay in {holder}, because a consumer holds them");
            Warn(sum.WithoutSource, $"stay in {holder}, because their source is unknown or gone; see 'ww queue peek'");
            result.Print(
                parsed,
                new
                {
                    queue = found.Name,
                    messages = sum.Retried,
                    leased = sum.Leased,
                    withoutSource = sum.WithoutSource,
                },
                $"delivered again: {sum.Retried} messages"
            );

            void Show(long count) => ShowProgress(progress, "delivered again", sum.Retried + count);
        });
    }

    private static Command Drop()
    {
        var (queue, offsets) = (QueuesCommand.Queue(), Offsets("all that have not moved to a dead-letter queue"));
        var all = new Option<bool>("--all") { Description = "Remove all, also those that have moved to a dead-letter queue." };
        var command = new Command("drop", "Remove dead messages.") { queue, offsets, all };
        command.Validators.Add(given =>
        {
            if (given.GetResult(all) is { Implicit: false } && given.GetResult(offsets) is { Tokens.Count: > 0 })
            {
                given.AddError("Give either offsets or --all.");
            }
        });
        var result = new ResultLine(command);
        var change = new ChangeOptions(command, result, ChangeOptions.Yes("Without offsets, remove all and do not ask."));
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, found, timeout, stop) =>
        {
            var named = parsed.GetValue(offsets)!;
            var isAll = parsed.GetValue(all);
            if (!change.Require(parsed, await AssessDropAsync(found, named.Length, isAll, timeout, stop)))
            {
                return;
            }

            var count = (named, isAll) switch
            {
                ([_, ..], _) => await queues.DeadLettersOf(QueuesCommand.Only(found)).DropAsync(named, stop),
                (_, true) => (await Task.WhenAll(found.Partitions.Select(part => queues.DeadLettersOf(part).DropAllAsync(stop)))).Sum(),
                _ => await DropStayedAsync(queues, found, timeout, stop),
            };
            result.Print(parsed, new { queue = found.Name, messages = count }, $"removed: {count} messages");
        });
    }

    /// <summary>
    /// Assesses a drop of dead messages. Dropping all of them is dangerous: that command has no offsets, so a script whose list of
    /// offsets happens to be empty would run it by accident.
    /// </summary>
    private static async Task<Assessment> AssessDropAsync(
        PartitionedQueue queue,
        int named,
        bool isAll,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        var subject = $"queue {queue.Name}";
        if (named > 0)
        {
            return new([
                new(EffectKind.DataLost, ConditionSeverity.Info, subject, $"up to {named} dead messages of queue '{queue.Name}' are lost"),
            ]);
        }

        var counts = await Task.WhenAll(
            queue.Partitions.Select(part => RequestTimeout.WithinAsync(timeout, limit => CountAsync(part, isAll, limit), stop))
        );
        var dead = counts.Sum();
        var message = $"no offset is given, so all {dead} dead messages of queue '{queue.Name}' would be lost";
        return new(dead > 0 ? [new(EffectKind.DataLost, ConditionSeverity.Critical, subject, message)] : []);
    }

    private static async Task<long> CountAsync(MessageQueue queue, bool includesMoved, CancellationToken stop) =>
        includesMoved ? (await FailurePages.DeadAsync(queue, skip: 0, count: 0, stop)).Total : (long)(await queue.StatsAsync(stop)).Dead;

    private static async Task<long> DropStayedAsync(QueueClient queues, PartitionedQueue queue, TimeSpan timeout, CancellationToken stop)
    {
        var count = 0L;
        using var progress = new ProgressLine();
        foreach (var one in queue.Partitions)
        {
            var dead = RequestTimeout.WithinAsync(timeout, limit => one.ScanAsync(0, deadOnly: true, limit), stop);
            await foreach (var part in dead.Select(static message => message.Offset).Chunk(BatchCountMax).ConfigureAwait(false))
            {
                await part.Aggregate(queues.Transaction(), (batch, offset) => batch.Drop(one, offset))
                    .CommitAsync(stop)
                    .ConfigureAwait(false);
                ShowProgress(progress, "removed", count += part.Length);
            }
        }

        progress.Clear();
        if (queue.Partitions[0].Options.DeadLetters is [_, ..] other)
        {
            await Console
                .Error.WriteLineAsync(
                    $"ww: those that have moved to queue '{Printable.Of(other)}' stay; name their offsets, or add --all",
                    CancellationToken.None
                )
                .ConfigureAwait(false);
        }

        return count;
    }

    private static Argument<ulong[]> Offsets(string byDefault) =>
        new("offset")
        {
            Description = $"The offsets of messages, as printed by 'ww queue dead ls'. [default: {byDefault}]",
            Arity = ArgumentArity.ZeroOrMore,
        };

    private static void ShowProgress(ProgressLine progress, string done, long count)
    {
        if (count >= BatchCountMax)
        {
            progress.Show($"{done}: {count} messages so far");
        }
    }

    private static void Warn(long count, string text)
    {
        if (count > 0)
        {
            Console.Error.WriteLine($"ww: {count} messages {text}");
        }
    }
}
