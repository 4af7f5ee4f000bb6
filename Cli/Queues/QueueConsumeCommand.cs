using System.CommandLine;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Text;

namespace Wetware.Cli.Queues;

/// <summary><c>ww queue sub</c>: prints messages and acks them.</summary>
internal static class QueueConsumeCommand
{
    /// <summary>The longest wait in seconds, about 46 days, which a .NET timer still supports.</summary>
    private const double WaitSecondsMax = 4e6;

    public static Command Create()
    {
        var queue = QueuesCommand.Queue();
        var count = QueuePeekCommand.Count("Stop after this many messages. [default: when interrupted]");
        var wait = Durations.Seconds(
            "--wait",
            "Stop when the queue has been empty for this time. With too few messages for --count, the exit code is 1."
        );
        var (hex, framed, json) = (QueuePeekCommand.Hex(), Frames.Option("Print"), SharedOptions.Json());
        var command = new Command(
            "sub",
            "Consume messages: print each and ack it. If the command is killed in between, the message is delivered again."
        )
        {
            queue,
            count,
            wait,
            hex,
            framed,
            json,
        };
        var pipe = new PipeGuard(command, count);
        Conflicts.Refuse(command, framed, hex);
        Conflicts.Refuse(command, framed, json);
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, found, timeout, stop) =>
        {
            pipe.Require(parsed, "is acked");
            MessageText? text = parsed.GetValue(framed) ? null : new MessageText(parsed.GetValue(json), parsed.GetValue(hex));
            var all = parsed.GetValue(count) is > 0 and var some ? some : ulong.MaxValue;
            var idle = parsed.GetValue(wait) is { } seconds ? TimeSpan.FromSeconds(Math.Min(seconds, WaitSecondsMax)) : (TimeSpan?)null;
            var printed = await ConsumeAsync(Leases, all, text).ConfigureAwait(false);
            if (idle is { } time && parsed.GetValue(count) > printed)
            {
                throw new CommandException(
                    $"{printed} of {all} messages arrived; then the queue was empty for {DurationText.Format(time)}"
                );
            }

            IAsyncEnumerable<Lease> Leases(ConsumeOptions options) =>
                idle is { } limit ? IdleLimit.ConsumeAsync(found, options, limit, timeout, stop) : found.ConsumeAsync(options, stop);
        });
    }

    /// <param name="leases">Starts the consumer.</param>
    /// <param name="countMax">The number of messages after which to stop.</param>
    /// <param name="text">Formats a message as a line; null to print each message after a length prefix (<c>--framed</c>).</param>
    /// <returns>The number of messages that were printed.</returns>
    private static async Task<ulong> ConsumeAsync(Func<ConsumeOptions, IAsyncEnumerable<Lease>> leases, ulong countMax, MessageText? text)
    {
        var count = 0UL;
        Lease? last = null;
        WetwareException? unacked = null;
        var options = new ConsumeOptions
        {
            Wanted = () => countMax - count,
            OnDamaged = static failure => Console.Error.WriteLine($"ww: skipped: {Printable.Of(failure.Message)}"),
            OnError = Report,
        };
        try
        {
            await foreach (var lease in leases(options).ConfigureAwait(false))
            {
                last = lease;
                Print(lease, text);
                lease.Complete();
                if (++count == countMax)
                {
                    break;
                }
            }
        }
        catch (OperationCanceledException) when (unacked is not null)
        {
            // An interruption must not hide that a printed message may still be in the queue.
        }
        finally
        {
            if (last is { State: LeaseState.Held })
            {
                // A message that was not printed goes back after the prefetched ones, and so ahead of them.
                await last.PutBackAsync().ConfigureAwait(false);
            }
        }

        return unacked is null ? count : throw unacked;

        // An ack can also fail while the loop ends, which then throws nothing.
        void Report(WetwareException failure)
        {
            if (failure.Reason != FailureReason.Conflict)
            {
                unacked ??= failure;
                throw failure;
            }

            Console.Error.WriteLine($"ww: {Printable.Of(failure.Message)}");
        }
    }

    private static void Print(Lease lease, MessageText? text)
    {
        if (!(text is { } form ? ProgramOutput.TryWriteLine(form.Line(lease)) : ProgramOutput.TryWriteRaw(Frames.Of(lease.Payload.Span))))
        {
            throw new CommandException(
                "the output was closed. Messages that were still in the pipe are acked; --count takes an exact number"
            );
        }
    }
}
