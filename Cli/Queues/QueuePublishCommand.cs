using System.CommandLine;
using System.Text;
using Wetware.Cli.ConsoleIO;
using Wetware.Client;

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
        var command = new Command("pub", "Publish messages. When the command has ended, they survive the loss of a minority of the nodes.")
        {
            queue,
            message,
            file,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(message) is not null && result.GetValue(file) is not null)
            {
                result.AddError("specify a message or --file, not both.");
            }
        });
        var settings = new PublishSettings(command);
        var line = new ResultLine(command);
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, found, timeout, stop) =>
        {
            var options = settings.Read(parsed);
            var one =
                parsed.GetValue(message) is { } text ? Encoding.UTF8.GetBytes(text)
                : parsed.GetValue(file) is { } path ? await ReadAsync(path, stop).ConfigureAwait(false)
                : null;
            var (all, duplicates, refused) = one is null
                ? await new LinePublisher(queues, found, options, stop).RunAsync().ConfigureAwait(false)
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
        await using var input = path == "-" ? StandardInput.Open() : File.OpenRead(path);
        return await StandardInput.ReadAllAsync(input, cancellationToken).ConfigureAwait(false);
    }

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
            Console.Error.WriteLine($"ww: {duplicates} messages had keys that the queue knew, so they were not added");
        }

        if (refused > 0)
        {
            throw new CommandException($"{refused} messages were refused: the queue has accepted its limit ('ww queue info' shows it)");
        }
    }
}
