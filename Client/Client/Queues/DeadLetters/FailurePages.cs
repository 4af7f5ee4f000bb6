using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Reads dead letters and pending retries by their positions. A page costs the same however many precede it. It can be shorter than asked
/// for: it ends at the size limit of an answer.
/// </summary>
internal static class FailurePages
{
    /// <summary>Reads dead letters in the order of a <see cref="DeadLetterSearch"/>, and counts all of them.</summary>
    public static async Task<(List<FoundLetter> Page, long Total)> DeadAsync(
        MessageQueue queue,
        long skip,
        int count,
        CancellationToken stop
    )
    {
        var commands = (await queue.BindAsync(stop).ConfigureAwait(false)).Commands;
        var own = await commands.DescribeAsync(queue.Name, stop).ConfigureAwait(false);
        var first = await AskAsync(queue, QueueQuery.ScanOf(ScanIndex.Dead, own.Id, (ulong)skip, count), stop).ConfigureAwait(false);
        if (first.Total is not { } stayed)
        {
            return await SearchAsync(queue, own, skip, count, stop).ConfigureAwait(false);
        }

        var page = FoundLetter.Among(first.Entries, own, own.Name);
        var total = (long)stayed;
        foreach (var (name, held) in first.Holders)
        {
            var position = skip + page.Count - total;
            if (page.Count < count && position >= 0 && position < (long)held)
            {
                var holder = await commands.DescribeAsync(name, stop).ConfigureAwait(false);
                var query = QueueQuery.ScanOf(ScanIndex.Received, holder.Id, (ulong)position, count - page.Count, own.Name);
                var answer = await AskAsync(queue, query, stop).ConfigureAwait(false);
                if (answer.Total is null)
                {
                    return await SearchAsync(queue, own, skip, count, stop).ConfigureAwait(false);
                }

                page.AddRange(FoundLetter.Among(answer.Entries, holder, own.Name));
            }

            total += (long)held;
        }

        return (page, total);
    }

    /// <summary>Reads the messages whose last attempt has failed, and counts all of them.</summary>
    public static async Task<(IReadOnlyList<ScannedMessage> Page, long Total)> RetriesAsync(
        MessageQueue queue,
        long skip,
        int count,
        CancellationToken stop
    )
    {
        var binding = await queue.BindAsync(stop).ConfigureAwait(false);
        var answer = await AskAsync(queue, QueueQuery.ScanOf(ScanIndex.Retries, binding.Id, (ulong)skip, count), stop)
            .ConfigureAwait(false);
        return answer.Total is { } total ? (answer.Entries, (long)total) : ([], 0);
    }

    /// <summary>Finds the dead letter of a queue that a page has shown at an offset of <c>holder</c>; empty if it is gone.</summary>
    public static async Task<List<FoundLetter>> FindAsync(MessageQueue queue, QueueInfo holder, ulong offset, CancellationToken stop)
    {
        var answer = await AskAsync(queue, QueueQuery.Scan(holder.Id, offset, count: 1), stop).ConfigureAwait(false);
        return FoundLetter.Among(answer.Entries.Where(message => message.Offset == offset), holder, queue.Name);
    }

    private static async Task<QueueAnswer> AskAsync(MessageQueue queue, QueueQuery query, CancellationToken stop)
    {
        var answer = await queue.Binding.Commands.QueryAsync(query, stop).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, queue.Name);
        return answer;
    }

    /// <summary>Without an index, reads all letters up to the page, and one more to learn whether there are any.</summary>
    private static async Task<(List<FoundLetter>, long)> SearchAsync(
        MessageQueue queue,
        QueueInfo own,
        long skip,
        int count,
        CancellationToken stop
    )
    {
        var search = await DeadLetterSearch.BeginAsync(queue, stop).ConfigureAwait(false);
        List<FoundLetter> page = [];
        var seen = 0L;
        var bytes = 0L;
        await foreach (var letter in search.PagesAsync(stop).SelectMany(static letters => letters).ConfigureAwait(false))
        {
            if (seen++ < skip)
            {
                continue;
            }

            if (page.Count == count || bytes >= QueueLimits.ScanBytesMax)
            {
                return (page, Math.Max(seen, (long)own.DeadLetterCount));
            }

            page.Add(letter);
            bytes += letter.Message.Payload.Length;
        }

        return (page, seen);
    }
}
