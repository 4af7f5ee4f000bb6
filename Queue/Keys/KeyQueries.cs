using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Keys;

/// <summary>Answers queries about keys.</summary>
/// <param name="state">The state.</param>
/// <param name="answer">Receives the answer.</param>
internal readonly ref struct KeyQueries(QueueState state, Wire.Answer.Builder answer)
{
    /// <summary>
    /// The maximum number of keys that a query examines, returned or not, which bounds its time. It is below the limit for an answer,
    /// because an answer with changes must also include the remaining changes of its last revision.
    /// </summary>
    private const int PassedMax = QueueLimits.KeyAnswerCountMax - QueueLimits.OperationsMax;

    /// <summary>The maximum number of values that one listing reads from the disk, so that it delays commands only briefly.</summary>
    private const int ReadsMax = 64;

    public void Get(ReadOnlySpan<byte> key)
    {
        var entry = state.Keys.Find(key, state.Clock);
        var list = Begin(entry.Exists ? 1 : 0, isLast: true);
        if (entry.Exists)
        {
            Write(list[0], entry);
        }
    }

    public void List(Wire.Query.List.Reader query)
    {
        if (query.Prefix.Span.Length > QueueLimits.KeyNameBytesMax || query.After.Span.Length > QueueLimits.KeyNameBytesMax)
        {
            answer.Status = Wire.Status.Malformed;
            return;
        }

        if (query.Ahead is > 0 and <= QueueLimits.TicketsAheadMax && TryListTickets(query))
        {
            return;
        }

        var (count, bytes, skipped, reads, isLast) = (0, 0L, 0L, 0, true);
        for (
            var entry = Unexpired(First(query), query, ref skipped);
            entry.Exists;
            entry = Unexpired(state.Keys.Next(), query, ref skipped), count++
        )
        {
            bytes += entry.Key.Length + entry.Record.ValueLength;
            reads += state.Keys.Large.IsOnDisk(entry.Record) ? 1 : 0;
            if (
                count > 0
                && (bytes > BytesMax(query.Bytes) || reads > ReadsMax || skipped > QueueLimits.ScanBytesMax || count == PassedMax)
            )
            {
                isLast = false;
                break;
            }
        }

        var list = Begin(count, isLast);
        for (var i = 0; i < count; i++)
        {
            Write(list[i], Unexpired(i == 0 ? First(query) : state.Keys.Next(), query, ref skipped));
        }
    }

    public void Changes(Wire.Query.Changes.Reader query)
    {
        var prefix = query.Prefix.Span;
        var (log, from) = (state.Keys.Changes, query.From);
        var isQueued = state.IsQueued(prefix, query.Token, query.Ahead);
        if (isQueued == true)
        {
            var none = answer.InitKeys();
            none.Revision = Math.Max(from, state.Keys.Revision + 1);
            return;
        }

        // The status Compacted makes the watcher list the keys again. A lock waiter whose turn has come gets it too, but only if this
        // replica has reached the waiter's revision. A lagging replica may simply not have the earlier waiters' keys yet.
        if (from <= log.Forgotten || (isQueued == false && from <= state.Keys.Revision))
        {
            answer.Status = from == 0 ? Wire.Status.Malformed : Wire.Status.Compacted;
            return;
        }

        var bytesMax = BytesMax(query.Bytes);
        var (found, bytes, next, passed) = (new List<ChangeLog.Change>(), 0L, Math.Max(from, state.Keys.Revision + 1), 0);
        for (var index = log.Find(from); log.At(index) is { } change; index++)
        {
            // An answer ends only between two revisions, because the next query can only continue at the start of a revision.
            if ((bytes > bytesMax || ++passed > PassedMax) && index > 0 && log.At(index - 1)?.Revision != change.Revision)
            {
                next = change.Revision;
                break;
            }

            if (log.Matches(change, prefix))
            {
                found.Add(change);
                bytes += change.Key.Length + change.Value.Length;
            }
        }

        var keys = answer.InitKeys();
        keys.Revision = next;
        var list = keys.InitList(found.Count);
        for (var i = 0; i < found.Count; i++)
        {
            var (wire, change) = (list[i], found[i]);
            wire.SetKey(log.Read(change.Key));
            wire.SetValue(log.Read(change.Value));
            (wire.Revision, wire.Expires, wire.IsDeleted) = (change.Revision, state.Dates.DateOf(change.Expires), change.IsDeleted);
        }
    }

    private static long BytesMax(uint asked) => asked is 0 or > QueueLimits.ScanBytesMax ? QueueLimits.ScanBytesMax : asked;

    private bool TryListTickets(Wire.Query.List.Reader query)
    {
        var prefix = query.Prefix.Span;
        if (!prefix.StartsWith("locks/"u8) || state.Keys.Tickets.Find(prefix, query.Token, query.Ahead, state.Clock) is not { } tickets)
        {
            return false;
        }

        var list = Begin(tickets.Count, isLast: true);
        for (var i = 0; i < tickets.Count; i++)
        {
            Write(list[i], state.Keys.Find(tickets[i]));
        }

        return true;
    }

    private KeyEntry First(Wire.Query.List.Reader query)
    {
        var after = query.After.Span;
        var entry = state.Keys.From(after.SequenceCompareTo(query.Prefix.Span) > 0 ? after : query.Prefix.Span);
        return entry.Exists && entry.Key.SequenceEqual(after) ? state.Keys.Next() : entry;
    }

    /// <summary>
    /// Returns the first unexpired key of the listing, from <c>entry</c> on. Adds the bytes of the expired keys that it reads to
    /// <c>skipped</c>.
    /// </summary>
    private KeyEntry Unexpired(KeyEntry entry, Wire.Query.List.Reader query, scoped ref long skipped)
    {
        for (entry = Listed(entry, query); entry.Exists && entry.Record.End <= state.Clock; )
        {
            skipped += entry.Cost - entry.Record.Large.Length;
            entry = Listed(state.Keys.Skip(state.Clock, query.Prefix.Span), query);
        }

        return entry;
    }

    /// <summary>
    /// The first key from <c>entry</c> on that belongs in the listing. A listing has either only reserved keys, which nodes use internally,
    /// or only others.
    /// </summary>
    private KeyEntry Listed(KeyEntry entry, Wire.Query.List.Reader query)
    {
        var reserved = QueueLimits.ReservedNames;
        if (entry.Exists && !query.Reserved && entry.Key.StartsWith(reserved))
        {
            entry = state.Keys.From([.. reserved[..^1], (byte)(reserved[^1] + 1)]);
        }
        else if (entry.Exists && query.Reserved && entry.Key.SequenceCompareTo(reserved) < 0)
        {
            entry = state.Keys.From(reserved);
        }

        return entry.Exists && entry.Key.StartsWith(query.Prefix.Span) && entry.Key.StartsWith(reserved) == query.Reserved
            ? entry
            : default;
    }

    private Capnp.StructListBuilder<Wire.KeyValue.Builder> Begin(int count, bool isLast)
    {
        var keys = answer.InitKeys();
        (keys.Revision, keys.IsLast) = (state.Keys.Revision, isLast);
        return keys.InitList(count);
    }

    private void Write(Wire.KeyValue.Builder wire, KeyEntry entry)
    {
        wire.SetKey(entry.Key);
        wire.SetValue(state.Keys.ValueOf(entry));
        wire.Revision = entry.Revision;
        wire.IsOverdue = state.Dates.IsOverdue(entry.Revision, entry.Record.Expires, state.Clock);
        wire.PostponedSeconds = state.Dates.PostponedSeconds(entry.Revision);

        // Clients get the expiry as a date. Reserved keys keep the replicated time, because nodes compare it with the clock in the answer.
        wire.Expires = entry.Key.StartsWith(QueueLimits.ReservedNames) ? entry.Record.Expires : state.Dates.DateOf(entry.Record.Expires);
    }
}
