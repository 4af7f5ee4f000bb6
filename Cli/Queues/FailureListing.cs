using System.CommandLine;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Queues;

/// <summary>Prints failed messages with their causes, for <c>ww queue dead ls</c> and <c>ww queue retries</c>.</summary>
internal sealed class FailureListing
{
    private readonly Option<ulong> _count = QueuePeekCommand.Count("Print at most this many messages. [default: all]");
    private readonly Option<bool> _stack = new("--stack") { Description = "Also print the top frames of each exception." };
    private readonly Option<bool> _hex = QueuePeekCommand.Hex();

    /// <summary>Adds the options to a command.</summary>
    public FailureListing(Command command)
    {
        command.Add(_count);
        command.Add(_stack);
        command.Add(_hex);
        Result = new(command);
    }

    public ResultLine Result { get; }

    public Task PrintAsync(
        ParseResult parsed,
        PartitionedQueue queue,
        Func<MessageQueue, CancellationToken, IAsyncEnumerable<ScannedMessage>> list,
        TimeSpan timeout,
        CancellationToken stop
    )
    {
        var text = new MessageText(Result.IsJson(parsed), parsed.GetValue(_hex));
        return QueuePeekCommand.PrintAsync(ReadAsync(), parsed.GetValue(_count), text);

        async IAsyncEnumerable<ScannedMessage> ReadAsync()
        {
            foreach (var part in queue.Partitions)
            {
                await foreach (var message in RequestTimeout.WithinAsync(timeout, limit => list(part, limit), stop))
                {
                    // Standard output has only the payloads, because scripts pipe them on.
                    if (!text.IsJson)
                    {
                        Explain(message, queue.Partitions.Count > 1 ? $" of '{part.Name}'" : "", parsed.GetValue(_stack));
                    }

                    yield return message;
                }
            }
        }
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
