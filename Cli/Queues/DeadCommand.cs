using System.CommandLine;
using System.Diagnostics;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

namespace Wetware.Cli.Queues;

/// <summary><c>ww queue dead</c>: messages that have used all their attempts.</summary>
internal static class DeadCommand
{
    /// <summary>Messages of a transaction.</summary>
    private const int BatchCountMax = 1024;

    public static Command Create() =>
        new("dead", "Show, deliver again or remove dead messages, which have used all their attempts.")
        {
            List(),
            Change(
                "retry",
                "Deliver dead messages again. Their attempts start from zero.",
                "delivered again",
                static (batch, queue, offset) => batch.Revive(queue, offset)
            ),
            Change("drop", "Remove dead messages.", "removed", static (batch, queue, offset) => batch.Drop(queue, offset)),
        };

    private static Command List()
    {
        var queue = QueuesCommand.Queue();
        var count = QueuePeekCommand.Count("Print at most this many messages. [default: all]");
        var (hex, json) = (QueuePeekCommand.Hex(), SharedOptions.Json());
        var command = new Command("ls", "Print the dead messages of a queue.") { queue, count, hex, json };
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, found, timeout, stop) =>
        {
            var text = new MessageText(parsed.GetValue(json), parsed.GetValue(hex));
            var dead = QueuePeekCommand.ScanAsync(found, default, deadOnly: true, timeout, stop);
            await QueuePeekCommand.PrintAsync(dead, parsed.GetValue(count), text).ConfigureAwait(false);
        });
    }

    private static Command Change(string name, string description, string done, Action<QueueTransaction, MessageQueue, ulong> change)
    {
        var queue = QueuesCommand.Queue();
        var offsets = new Argument<ulong[]>("offset")
        {
            Description = "The offsets of messages, as printed by 'ww queue dead ls --json'. [default: all]",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var command = new Command(name, description) { queue, offsets };
        var result = new ResultLine(command);
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, found, timeout, stop) =>
        {
            var (named, count) = (parsed.GetValue(offsets)!, 0L);
            using var progress = new ProgressLine();
            var clock = Stopwatch.StartNew();
            foreach (var one in named.Length > 0 ? [QueuesCommand.Only(found)] : found.Partitions)
            {
                var all =
                    named.Length > 0
                        ? named.ToAsyncEnumerable()
                        : RequestTimeout.WithinAsync(timeout, limit => DeadAsync(one, limit), stop);
                await ChangeAsync(queues, one, all, change, Count, stop).ConfigureAwait(false);
            }

            progress.Clear();
            result.Print(parsed, new { queue = found.Name, messages = count }, $"{done}: {count} messages");

            void Count(int changed)
            {
                count += changed;
                if (changed == BatchCountMax)
                {
                    progress.Show($"{done}: {count} messages so far", clock.Elapsed);
                }
            }
        });
    }

    /// <summary>Delivers all dead messages of a queue again, and returns their number.</summary>
    public static Task<long> RetryAllAsync(QueueClient queues, MessageQueue queue, CancellationToken stop) =>
        ChangeAsync(queues, queue, DeadAsync(queue, stop), static (batch, found, offset) => batch.Revive(found, offset), null, stop);

    private static IAsyncEnumerable<ulong> DeadAsync(MessageQueue queue, CancellationToken stop) =>
        queue.ScanAsync(0, deadOnly: true, stop).Select(static message => message.Offset);

    private static async Task<long> ChangeAsync(
        QueueClient queues,
        MessageQueue queue,
        IAsyncEnumerable<ulong> offsets,
        Action<QueueTransaction, MessageQueue, ulong> change,
        Action<int>? progress,
        CancellationToken stop
    )
    {
        var count = 0L;
        await foreach (var part in offsets.Chunk(BatchCountMax).WithCancellation(stop).ConfigureAwait(false))
        {
            var batch = queues.Transaction();
            Array.ForEach(part, offset => change(batch, queue, offset));
            await batch.CommitAsync(stop).ConfigureAwait(false);
            count += part.Length;
            progress?.Invoke(part.Length);
        }

        return count;
    }
}
