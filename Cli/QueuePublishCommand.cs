using System.CommandLine;
using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Cli;

/// <summary><c>ww queue pub</c>: publishes messages.</summary>
internal static class QueuePublishCommand
{
    /// <summary>Payload bytes of a transaction, after which the largest message still fits in its command.</summary>
    private const int BatchBytesMax = (QueueLimits.CommandBytesMax - QueueLimits.PayloadBytesMax) / 2;

    /// <summary>Messages of a transaction.</summary>
    private const int BatchCountMax = 1024;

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
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, found, timeout, stop) =>
        {
            var options = settings.Read(parsed);
            if (parsed.GetValue(message) is { } text)
            {
                await PublishAsync(found, Encoding.UTF8.GetBytes(text), options, stop).ConfigureAwait(false);
            }
            else if (parsed.GetValue(file) is { } path)
            {
                await PublishAsync(found, await ReadAsync(path, stop).ConfigureAwait(false), options, stop).ConfigureAwait(false);
            }
            else
            {
                await PublishLinesAsync(queues, found, options, stop).ConfigureAwait(false);
            }
        });
    }

    private static Task<byte[]> ReadAsync(string path, CancellationToken cancellationToken) =>
        path == "-" ? StandardInput.ReadAllAsync(cancellationToken) : File.ReadAllBytesAsync(path, cancellationToken);

    private static async Task PublishAsync(
        PartitionedQueue queue,
        byte[] payload,
        PublishOptions options,
        CancellationToken cancellationToken
    )
    {
        var result = await queue.PublishAsync(payload, options, cancellationToken).ConfigureAwait(false);
        Report(result.Outcome == PublishOutcome.Duplicate ? 1 : 0, result.Outcome == PublishOutcome.LimitReached ? 1 : 0);
    }

    /// <summary>
    /// Publishes each line. Lines that have already arrived share a transaction. So a file is fast, and a typed line is published at once.
    /// </summary>
    private static async Task PublishLinesAsync(
        QueueClient queues,
        PartitionedQueue queue,
        PublishOptions options,
        CancellationToken cancellationToken
    )
    {
        using var input = new StreamReader(StandardInput.Open(), Encoding.UTF8);
        var (duplicates, refused, number) = (0L, 0L, 0L);
        CommandException? wrong = null;
        var next = input.ReadLineAsync(cancellationToken).AsTask();
        while (await next.ConfigureAwait(false) is { } line)
        {
            var (batch, count, bytes) = (queues.Transaction(), 0, 0);
            while (line is not null)
            {
                number++;
                var payload = Encoding.UTF8.GetBytes(line);
                try
                {
                    var own = queue.Partitions[0].Options.Dedupe ? options with { Key = payload } : options;
                    batch.Publish(queue.Choose(own), payload, own);
                }
                catch (WetwareException invalid)
                {
                    wrong = new CommandException($"line {number}: {invalid.Message}. The {number - 1} lines before it were published");
                    break;
                }

                bytes += payload.Length;
                next = input.ReadLineAsync(cancellationToken).AsTask();
                line = ++count < BatchCountMax && bytes < BatchBytesMax && next.IsCompletedSuccessfully ? next.Result : null;
            }

            foreach (var result in await batch.CommitAsync(cancellationToken).ConfigureAwait(false))
            {
                duplicates += result.Outcome == PublishOutcome.Duplicate ? 1 : 0;
                refused += result.Outcome == PublishOutcome.LimitReached ? 1 : 0;
            }

            if (wrong is not null)
            {
                throw wrong;
            }
        }

        Report(duplicates, refused);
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
