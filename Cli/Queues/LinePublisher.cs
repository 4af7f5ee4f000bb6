using Wetware.Cli.ConsoleIO;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Cli.Queues;

/// <summary>Publishes each line or frame of standard input. Lines that have arrived together share a transaction.</summary>
internal sealed class LinePublisher(QueueClient queues, PartitionedQueue queue, PublishOptions options, CancellationToken stop)
{
    /// <summary>The maximum number of messages in one transaction. Further messages go into the next transaction.</summary>
    private const int BatchCountMax = 2048;

    private static readonly TimeSpan s_quiet = TimeSpan.FromSeconds(2);

    private long _duplicates;
    private long _refused;
    private long _done;

    /// <param name="input">The lines, in the batches in which they arrive.</param>
    /// <returns>
    /// The number of all lines, of those skipped as duplicates, and of those refused because the queue has reached its limit of accepted
    /// messages.
    /// </returns>
    /// <exception cref="WetwareException">A line has failed. The message says how many were published.</exception>
    public async Task<(long All, long Duplicates, long Refused)> RunAsync(IAsyncEnumerable<List<byte[]>> input)
    {
        using var progress = new ProgressLine();
        var read = 0L;
        await foreach (var lines in input.SelectMany(static all => all.Chunk(BatchCountMax)).ConfigureAwait(false))
        {
            // Send one transaction for each partition. A transaction across partitions would only store the messages for other partitions
            // in an outbox (a queue from which they are forwarded later), and so could not report what those partitions refuse.
            var parts = lines.Select(line => (Number: ++read, Bytes: line)).GroupBy(line => queue.Choose(OptionsOf(line.Bytes)));
            try
            {
                await Task.WhenAll(parts.Select(part => SendAsync(part.Key, [.. part]))).ConfigureAwait(false);
            }
            catch (WetwareException failure)
            {
                var others = queue.Partitions.Count == 1 ? $"The {_done} lines before it" : $"{_done} of the first {read} lines";
                throw new WetwareException(failure.Reason, $"{failure.Message}. {others} were published");
            }

            if (Console.IsInputRedirected && progress.Elapsed > s_quiet && read > BatchCountMax)
            {
                progress.Show($"{read} lines published");
            }
        }

        return (_done, _duplicates, _refused);
    }

    private PublishOptions OptionsOf(byte[] line) => queue.Partitions[0].Options.Dedupe ? options with { Key = line } : options;

    private async Task SendAsync(MessageQueue partition, (long Number, byte[] Bytes)[] lines)
    {
        try
        {
            var batch = queues.Transaction().AsPlainPublish();
            Array.ForEach(lines, line => batch.Publish(partition, line.Bytes, OptionsOf(line.Bytes)));
            var results = await batch.CommitAsync(stop).ConfigureAwait(false);
            Interlocked.Add(ref _duplicates, results.Count(static result => result.Outcome == PublishOutcome.Duplicate));
            Interlocked.Add(ref _refused, results.Count(static result => result.Outcome == PublishOutcome.LimitReached));
            Interlocked.Add(ref _done, lines.Length);
        }
        catch (WetwareException failure)
            when (lines.Length > 1
                && failure is { Reason: FailureReason.TooLarge or FailureReason.Exhausted, InnerException: not StorageException }
            )
        {
            // Split the batch and try again, so that the result does not depend on which lines arrived together.
            await SendAsync(partition, lines[..(lines.Length / 2)]).ConfigureAwait(false);
            await SendAsync(partition, lines[(lines.Length / 2)..]).ConfigureAwait(false);
        }
        catch (WetwareException failure)
        {
            var which = lines.Length == 1 ? "line" : "from line";
            throw new WetwareException(failure.Reason, $"{which} {lines[0].Number}: {failure.Message}");
        }
    }
}
