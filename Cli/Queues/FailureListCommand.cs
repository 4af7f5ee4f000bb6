using System.CommandLine;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Queues;

/// <summary><c>ww queue dead ls</c> and <c>ww queue retries</c>: print failed messages with their causes.</summary>
internal static class FailureListCommand
{
    public static Command Dead() =>
        Create("ls", "Print the dead messages of a queue, also those in its dead-letter queue.", static (letters, stop) =>
            letters.ListAsync(stop)
        );

    public static Command Retries() =>
        Create("retries", "Print the messages that have failed, and get another attempt.", static (letters, stop) =>
            letters.ListPendingRetriesAsync(stop)
        );

    private static Command Create(
        string verb,
        string description,
        Func<DeadLetterClient, CancellationToken, IAsyncEnumerable<ScannedMessage>> list
    )
    {
        var queue = QueuesCommand.Queue();
        var count = QueuePeekCommand.Count("Print at most this many messages. [default: all]");
        var stack = new Option<bool>("--stack") { Description = "Also print the top frames of each exception." };
        var (hex, json) = (QueuePeekCommand.Hex(), SharedOptions.Json());
        var command = new Command(verb, $"{description} Offsets and causes go to standard error.") { queue, count, stack, hex, json };
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, found, timeout, stop) =>
        {
            var text = new MessageText(parsed.GetValue(json), parsed.GetValue(hex));
            await QueuePeekCommand.PrintAsync(ReadAsync(), parsed.GetValue(count), text).ConfigureAwait(false);

            async IAsyncEnumerable<ScannedMessage> ReadAsync()
            {
                foreach (var part in found.Partitions)
                {
                    await foreach (
                        var message in RequestTimeout.WithinAsync(timeout, limit => list(queues.DeadLettersOf(part), limit), stop)
                    )
                    {
                        // Standard output has only the payloads, because scripts pipe them on.
                        if (!text.IsJson)
                        {
                            Explain(message, found.Partitions.Count > 1 ? $" of '{part.Name}'" : "", parsed.GetValue(stack));
                        }

                        yield return message;
                    }
                }
            }
        });
    }

    private static void Explain(ScannedMessage message, string partition, bool showsStack)
    {
        var letter = message.State == MessageState.Dead ? message.DeadLetter : null;
        var trace = TraceHeaders.FindTraceId(message.Headers);
        string?[] facts =
        [
            $"offset {message.Offset}{partition}",
            $"attempts {letter?.Attempts ?? message.Attempts}",
            (letter?.Time ?? message.Retry?.Time) is { } time ? $"failed {time:u}" : null,
            message.Retry?.Due is { } due ? $"next {due:u}" : null,
            trace is null ? null : $"trace {trace}",
        ];
        var error = (letter?.Error ?? message.Retry?.Error) is [_, ..] given ? given : "no reason was given";
        Console.Error.WriteLine(Printable.Of($"{string.Join(", ", facts.OfType<string>())}: {error}"));
        var frames = showsStack ? letter?.StackTrace ?? message.Retry?.StackTrace : null;
        foreach (var line in frames?.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? [])
        {
            Console.Error.WriteLine($"  {Printable.Of(line)}");
        }
    }
}
