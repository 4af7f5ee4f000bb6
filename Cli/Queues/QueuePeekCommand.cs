using System.CommandLine;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Queues;

/// <summary><c>ww queue peek</c>: prints messages without consuming them.</summary>
internal static class QueuePeekCommand
{
    /// <summary>
    /// The time between two commits of the position that the cluster stores for a named reader (<c>--reader</c>). After a crash, the
    /// messages since the last commit are read again.
    /// </summary>
    private static readonly TimeSpan s_commitAfter = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan s_commitMax = TimeSpan.FromSeconds(5);

    public static Command Create()
    {
        var queue = QueuesCommand.Queue();
        var from = new Option<ulong>("--from") { Description = "Start at this offset, as printed by --json.", HelpName = "offset" };
        var since = Durations.Moment(
            "--since",
            "Start with the messages from this time on, or up to a second before: 2026-12-24T18:00Z, or 5m for five minutes ago."
        );
        var readerName = new Option<string?>("--reader")
        {
            Description = "Continue where the last reader with this name stopped, and remember the position. A new name starts at --from.",
            HelpName = "name",
        };
        var skips = new Option<bool>("--skip-removed")
        {
            Description = "With --reader, go on if messages were removed before it got them. Otherwise that is an error.",
        };
        var follow = new Option<bool>("--follow", "-f", "--watch") { Description = "Wait for new messages until interrupted." };
        var count = Count("Print at most this many messages. [default: all]");
        var (hex, json) = (Hex(), SharedOptions.Json());
        var command = new Command("peek", "Print the messages of a queue in the order of their publication, and leave them there.")
        {
            queue,
            from,
            since,
            readerName,
            skips,
            follow,
            count,
            hex,
            json,
        };
        var pipe = new PipeGuard(command, count);
        Conflicts.Refuse(command, from, since);
        return QueuesCommand.WithPartitions(command, queue, async (parsed, queues, all, timeout, stop) =>
        {
            var text = new MessageText(parsed.GetValue(json), parsed.GetValue(hex));
            var start = parsed.GetValue(since) is { } time ? QueuePosition.Since(time) : QueuePosition.At(parsed.GetValue(from));
            if (!parsed.GetValue(follow) && parsed.GetValue(readerName) is null && parsed.GetValue(from) == 0)
            {
                await PrintAsync(ScanAsync(all, start, timeout, stop), parsed.GetValue(count), text).ConfigureAwait(false);
                return;
            }

            if (parsed.GetValue(readerName) is not null)
            {
                pipe.Require(parsed, "counts as read for --reader");
            }

            var found = QueuesCommand.Only(all);
            var reader = parsed.GetValue(readerName) is { } name
                ? await queues.OpenReaderAsync(found, name, start, stop).ConfigureAwait(false)
                : null;
            var first = reader?.Position ?? await found.OffsetOfAsync(start, stop).ConfigureAwait(false);
            var messages = parsed.GetValue(follow)
                ? found.FollowUntilOutageAsync(QueuePosition.At(first), stop)
                : RequestTimeout.WithinAsync(timeout, limit => found.ScanAsync(first, deadOnly: false, limit), stop);
            if (reader is not null && !parsed.GetValue(skips))
            {
                messages = WithoutGapsAsync(messages, reader, stop);
            }

            await PrintAsync(messages, parsed.GetValue(count), text, reader).ConfigureAwait(false);
        });
    }

    internal static Option<bool> Hex() => new("--hex") { Description = "Print messages in hexadecimal." };

    internal static Option<ulong> Count(string description) => SharedOptions.Limit("--count", description, "messages", "-n");

    /// <summary>Reads one partition after another.</summary>
    internal static async IAsyncEnumerable<ScannedMessage> ScanAsync(
        PartitionedQueue queue,
        QueuePosition start,
        TimeSpan timeout,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        foreach (var partition in queue.Partitions)
        {
            var first = await partition.OffsetOfAsync(start, stop).ConfigureAwait(false);
            await foreach (
                var message in RequestTimeout
                    .WithinAsync(timeout, limit => partition.ScanAsync(first, deadOnly: false, limit), stop)
                    .ConfigureAwait(false)
            )
            {
                yield return message;
            }
        }
    }

    /// <summary>Prints messages. With a named reader, it also stores the position after the last printed message in the cluster.</summary>
    internal static async Task PrintAsync(
        IAsyncEnumerable<ScannedMessage> messages,
        ulong countMax,
        MessageText text,
        QueueReader? reader = null
    )
    {
        var (count, next, committed) = (0UL, reader?.Position ?? 0, Stopwatch.StartNew());
        try
        {
            await foreach (var message in (reader is null ? messages : WithPausesAsync(messages, CommitAsync)).ConfigureAwait(false))
            {
                if (!ProgramOutput.TryWriteLine(text.Line(message)))
                {
                    return;
                }

                next = message.Offset + 1;
                if (++count == countMax)
                {
                    return;
                }

                if (committed.Elapsed > s_commitAfter)
                {
                    await CommitAsync().ConfigureAwait(false);
                    committed.Restart();
                }
            }
        }
        finally
        {
            await CommitAsync().ConfigureAwait(false);
        }

        async ValueTask CommitAsync()
        {
            if (reader is not null && next > reader.Position)
            {
                // Commit the position even after an interruption, because the messages have already been printed.
                using var limit = new CancellationTokenSource(s_commitMax);
                try
                {
                    await reader.CommitAsync(next - 1, cancellationToken: limit.Token).ConfigureAwait(false);
                }
                catch (OperationCanceledException)
                {
                    throw new CommandException("the position may not have been stored, so the next reader may print some messages again");
                }
            }
        }
    }

    /// <summary>Passes a reader's messages on, and fails at the first that is missing.</summary>
    private static async IAsyncEnumerable<ScannedMessage> WithoutGapsAsync(
        IAsyncEnumerable<ScannedMessage> messages,
        QueueReader reader,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var next = reader.Position;

        // A queue that has lost all its messages returns none by which the gap would show.
        var end = await reader.Queue.OffsetOfAsync(QueuePosition.End, stop).ConfigureAwait(false);
        await foreach (var message in messages.WithCancellation(stop).ConfigureAwait(false))
        {
            RequireNext(message.Offset);
            next++;
            yield return message;
        }

        RequireNext(end);

        void RequireNext(ulong offset)
        {
            if (offset > next)
            {
                throw reader.Missed(new(next, offset - next), "to go on, add --skip-removed (in C#, pass a callback to ReadAsync)");
            }
        }
    }

    /// <summary>Passes messages on, and calls a function whenever none has come for a while.</summary>
    private static async IAsyncEnumerable<ScannedMessage> WithPausesAsync(IAsyncEnumerable<ScannedMessage> messages, Func<ValueTask> paused)
    {
        using var stop = new CancellationTokenSource();
        await using var source = messages.GetAsyncEnumerator(stop.Token);
        while (true)
        {
            var next = source.MoveNextAsync().AsTask();
            await ((Task)next.WaitAsync(s_commitAfter)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            try
            {
                if (!next.IsCompleted)
                {
                    await paused().ConfigureAwait(false);
                }
            }
            catch
            {
                // An async enumerator cannot be disposed while MoveNextAsync is pending, so cancel that call and wait for it.
                await stop.CancelAsync().ConfigureAwait(false);
                await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw;
            }

            if (!await next.ConfigureAwait(false))
            {
                yield break;
            }

            yield return source.Current;
        }
    }
}
