using System.CommandLine;
using Wetware.Client;

namespace Wetware.Cli;

/// <summary><c>ww queue sub</c>: prints messages and acks them.</summary>
internal static class QueueConsumeCommand
{
    public static Command Create()
    {
        var queue = QueuesCommand.Queue();
        var count = QueuePeekCommand.Count("Stop after this many messages. [default: when interrupted]");
        var (hex, json) = (QueuePeekCommand.Hex(), SharedOptions.Json());
        var command = new Command(
            "sub",
            "Consume messages: print each and ack it. If the command is killed in between, the message is delivered again."
        )
        {
            queue,
            count,
            hex,
            json,
        };
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, found, timeout, stop) =>
        {
            var text = new MessageText(parsed.GetValue(json), parsed.GetValue(hex));
            await ConsumeAsync(found, parsed.GetValue(count), text, stop).ConfigureAwait(false);
        });
    }

    private static async Task ConsumeAsync(PartitionedQueue queue, ulong countMax, MessageText text, CancellationToken cancellationToken)
    {
        var options = ConsumeOptions.Default;
        if (countMax is > 0 and < 8)
        {
            // Other consumers do not have to wait for messages that this one will not print.
            options = options with { Prefetch = (int)countMax };
        }

        var count = 0UL;
        await foreach (var lease in queue.ConsumeAsync(options, cancellationToken).ConfigureAwait(false))
        {
            await using (lease.ConfigureAwait(false))
            {
                Console.WriteLine(text.Line(lease));
                await lease.AckAsync(cancellationToken).ConfigureAwait(false);
            }

            if (++count == countMax)
            {
                return;
            }
        }
    }
}
