using System.CommandLine;
using System.Text;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Queues;

/// <summary><c>ww queue pub</c>: publishes messages.</summary>
internal static class QueuePublishCommand
{
    public static Command Create()
    {
        var queue = QueuesCommand.Queue();
        var message = new Argument<string?>("message")
        {
            Description = "The message. [default: each line of standard input is a message]",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var file = new Option<string?>("--file", "-f")
        {
            Description = "Publish the content of a file as one message; - for standard input.",
            HelpName = "file",
        };
        var framed = Frames.Option("From standard input, read");
        var command = new Command("pub", "Publish messages. When the command has ended, they survive the loss of a minority of the nodes.")
        {
            queue,
            message,
            file,
            framed,
        };
        Conflicts.Refuse(command, file, framed);
        command.Validators.Add(result =>
        {
            if (result.GetValue(message) is not null && (result.GetValue(file) is not null || result.GetValue(framed)))
            {
                result.AddError($"specify a message or {(result.GetValue(framed) ? framed.Name : file.Name)}, not both.");
            }
        });
        var settings = new PublishSettings(command);
        var line = new ResultLine(command);
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, found, timeout, stop) =>
        {
            var options = settings.Read(parsed);
            await using var input = StandardInput.Open();
            var messages = parsed.GetValue(framed) ? Frames.ReadAsync(input, stop) : InputLines.ReadAsync(stop);
            var one =
                parsed.GetValue(message) is { } text ? Encoding.UTF8.GetBytes(text)
                : parsed.GetValue(file) is { } path ? await ReadAsync(path, stop).ConfigureAwait(false)
                : options.Key is not null ? await OnlyAsync(messages, stop).ConfigureAwait(false)
                : null;
            var (all, duplicates, refused) = one is null
                ? await new LinePublisher(queues, found, options, stop).RunAsync(messages).ConfigureAwait(false)
                : await PublishAsync(found, one, options, stop).ConfigureAwait(false);
            line.Print(
                parsed,
                new
                {
                    queue = found.Name,
                    published = all - duplicates - refused,
                    duplicates,
                    refused,
                }
            );
            Report(duplicates, refused);
        });
    }

    private static async Task<byte[]> ReadAsync(string path, CancellationToken cancellationToken)
    {
        await using var input = StandardInput.Open(path);
        return await StandardInput.ReadAllAsync(input, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Reads the single message for <c>--key</c>. It waits for the end of the input, because further messages with the same key would be
    /// dropped as duplicates.
    /// </summary>
    /// <exception cref="WetwareOptionsException">There is not exactly one message.</exception>
    private static async Task<byte[]> OnlyAsync(IAsyncEnumerable<List<byte[]>> messages, CancellationToken stop) =>
        await messages.SelectMany(static arrived => arrived).Take(2).ToArrayAsync(stop).ConfigureAwait(false) switch
        {
            [var only] => only,
            [] => throw new WetwareOptionsException("--key needs a message, but standard input is empty"),
            _ => throw new WetwareOptionsException(
                "--key names one message, but standard input has several. Leave it out, or publish the input as one message with --file -"
            ),
        };

    private static async Task<(long All, long Duplicates, long Refused)> PublishAsync(
        PartitionedQueue queue,
        byte[] payload,
        PublishOptions options,
        CancellationToken cancellationToken
    )
    {
        var result = await queue.PublishAsync(payload, options, cancellationToken).ConfigureAwait(false);
        return (1, result.Outcome == PublishOutcome.Duplicate ? 1 : 0, result.Outcome == PublishOutcome.LimitReached ? 1 : 0);
    }

    /// <exception cref="CommandException">Some messages were refused.</exception>
    private static void Report(long duplicates, long refused)
    {
        if (duplicates > 0)
        {
            Console.Error.WriteLine($"ww: skipped {duplicates} duplicate{(duplicates == 1 ? "" : "s")}");
        }

        if (refused > 0)
        {
            throw new CommandException($"{refused} messages were refused: the queue has accepted its limit ('ww queue info' shows it)");
        }
    }
}
