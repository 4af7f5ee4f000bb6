using Wetware.Client;

namespace Wetware.Fuzz.EndToEnd.Drills.Serializability;

/// <summary>Two watches and two readers that run until the last transaction. One of each resumes from its position again and again.</summary>
internal sealed class Observers(WetwareSession session, MessageQueue journal)
{
    private readonly Task<List<KeyChange>>[] _watches = [WatchAsync(session, 0, int.MaxValue), WatchAsync(session, 0, 10)];
    private readonly Task<List<Transaction>>[] _readers = [ReadAsync(journal, int.MaxValue), ReadAsync(journal, 7)];

    /// <summary>Compares what they saw with the committed transactions. Returns null if nothing is missing, repeated or out of order.</summary>
    public async Task<string?> FindFaultAsync(Transaction[] order)
    {
        await Task.WhenAll([.. _watches, .. _readers]).WaitAsync(TimeSpan.FromMinutes(1));
        if ((await Task.WhenAll(_readers)).Any(read => !read.SequenceEqual(order)))
        {
            return "a reader differs from the journal";
        }

        // A third watch resumes after the first listing. The nodes have compacted their logs and restarted since.
        var seen = await Task.WhenAll(_watches);
        var early = seen[0][..(seen[0].FindIndex(static change => change.Kind == KeyChangeKind.Listed) + 1)];
        var late = await WatchAsync(session, early[^1].Revision + 1, int.MaxValue).WaitAsync(TimeSpan.FromMinutes(1));
        early.AddRange(late);
        return seen.Append(early).Select(changes => FindFault(changes, order)).FirstOrDefault(static fault => fault is not null);
    }

    private static string? FindFault(List<KeyChange> changes, Transaction[] order)
    {
        // A listing is the state after some transaction, and the changes continue from there.
        var expected = order.SelectMany(static one => new[] { ($"k/{one.First}", one.Id), ($"k/{one.Second}", one.Id) }).ToArray();
        var (next, listing) = (0, default(Dictionary<string, int>));
        foreach (var change in changes)
        {
            if (change.Kind == KeyChangeKind.Reset)
            {
                listing = [];
            }
            else if (change.Kind == KeyChangeKind.Listed)
            {
                var end = Array.FindLastIndex(expected, one => listing!.ContainsValue(one.Id)) + 1;
                var state = expected[..end]
                    .GroupBy(static one => one.Item1)
                    .ToDictionary(static key => key.Key, static key => key.Last().Id);
                if (end < next || !state.ToHashSet().SetEquals(listing!))
                {
                    return $"the listing at revision {change.Revision} is no state of the keys, or an old one";
                }

                (next, listing) = (end, null);
            }
            else if (listing is not null)
            {
                listing[change.Key] = IdOf(change);
            }
            else if (next == expected.Length || expected[next++] != (change.Key, IdOf(change)))
            {
                return $"the watch has {change.Key} = {IdOf(change)} at revision {change.Revision}, which is not the next change";
            }
        }

        return next == expected.Length ? null : "the watch has missed the last changes";
    }

    private static int IdOf(KeyChange change) => BitConverter.ToInt32(change.Value.Span);

    /// <summary>
    /// Watches the keys until the last transaction, and restarts the watch after every <c>changesEach</c> changes. Each transaction changes
    /// two keys, so an even number makes the restart fall between two transactions.
    /// </summary>
    private static async Task<List<KeyChange>> WatchAsync(WetwareSession session, ulong from, int changesEach)
    {
        var (changes, isListing, last) = (new List<KeyChange>(), false, 0);
        for (; last < 2; from = changes[^1].Revision + 1)
        {
            var count = 0;
            await foreach (var change in session.Keys.ListAndWatchAsync("k/", from))
            {
                changes.Add(change);
                isListing = change.Kind == KeyChangeKind.Reset || (isListing && change.Kind != KeyChangeKind.Listed);
                count = isListing || change.Kind == KeyChangeKind.Listed ? 0 : count + 1;
                last += change.Kind == KeyChangeKind.Put && IdOf(change) == Transaction.LastId ? 1 : 0;
                if ((last >= 2 && !isListing) || count == changesEach)
                {
                    break;
                }
            }
        }

        return changes;
    }

    private static async Task<List<Transaction>> ReadAsync(MessageQueue journal, int messagesEach)
    {
        var read = new List<Transaction>();
        while (read is not [.., { Id: Transaction.LastId }])
        {
            await foreach (var message in journal.FollowAsync(QueuePosition.At((ulong)read.Count)).Take(messagesEach))
            {
                read.Add(Transaction.Decode(message.Payload));
                if (read[^1].Id == Transaction.LastId)
                {
                    break;
                }
            }
        }

        return read;
    }
}
