using System.CommandLine;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

namespace Wetware.Cli.Queues;

/// <summary><c>ww queue sub</c>: prints messages and acks them.</summary>
internal static class QueueConsumeCommand
{
    /// <summary>Messages that are leased at a time, and acks in progress.</summary>
    private const int Batch = 64;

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
            var all = parsed.GetValue(count) is > 0 and var some ? some : ulong.MaxValue;
            await ConsumeAsync(found, all, text, stop).ConfigureAwait(false);
        });
    }

    private static async Task ConsumeAsync(PartitionedQueue queue, ulong countMax, MessageText text, CancellationToken cancellationToken)
    {
        var (acks, count) = (new Queue<Task>(), 0UL);
        // It leases no more than it prints, because a message that is given back loses its place.
        var options = new ConsumeOptions
        {
            Prefetch = Batch,
            Wanted = () => countMax - count,
            OnDamaged = static failure => Console.Error.WriteLine($"ww: skipped: {Printable.Of(failure.Message)}"),
        };
        try
        {
            await foreach (var lease in queue.ConsumeAsync(options, cancellationToken).ConfigureAwait(false))
            {
                await PrintAsync(lease, text).ConfigureAwait(false);
                // An interruption must not leave a printed message in the queue.
                acks.Enqueue(AckAsync(lease));
                while (acks.TryPeek(out var oldest) && (oldest.IsCompleted || acks.Count > Batch))
                {
                    await acks.Dequeue().ConfigureAwait(false);
                }

                if (++count == countMax)
                {
                    return;
                }
            }
        }
        finally
        {
            await Task.WhenAll(acks).ConfigureAwait(false);
        }
    }

    private static async Task AckAsync(Lease lease)
    {
        if (!await lease.TryAckAsync(CancellationToken.None).ConfigureAwait(false))
        {
            var name = Printable.Of(lease.Queue.Name);
            await Console
                .Error.WriteLineAsync($"ww: the lease of message {lease.Offset} of queue '{name}' is lost; it may be delivered again")
                .ConfigureAwait(false);
        }
    }

    /// <summary>Prints a message, or gives it back.</summary>
    private static async Task PrintAsync(Lease lease, MessageText text)
    {
        try
        {
            if (!ProgramOutput.TryWriteLine(text.Line(lease)))
            {
                throw new CommandException(
                    "the output was closed. Messages that were still in the pipe are acked; --count takes an exact number"
                );
            }
        }
        catch
        {
            await lease.ReleaseAsync().ConfigureAwait(false);
            throw;
        }
    }
}
