using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue;

/// <summary>Answers queries about keys.</summary>
/// <param name="state">The state.</param>
/// <param name="answer">Receives the answer.</param>
internal readonly ref struct KeyQueries(QueueState state, Wire.Answer.Builder answer)
{
    /// <summary>
    /// Keys that a query passes, whether it returns them or not, so that it takes little time. Changes of the same revision can follow.
    /// </summary>
    private const int PassedMax = QueueLimits.KeyAnswerCountMax - QueueLimits.OperationsMax;

    /// <summary>Values that a list reads from the disk, one by one, so that it delays commands only a little.</summary>
    private const int ReadsMax = 64;

    public void Get(ReadOnlySpan<byte> key)
    {
        var slot = key.Length > QueueLimits.KeyNameBytesMax ? 0 : state.Keys.Find(key);
        Write(slot == 0 ? [] : [slot], isLast: true);
    }

    public void List(Wire.Query.List.Reader query)
    {
        var prefix = query.Prefix.Span;
        var after = query.After.Span;
        if (prefix.Length > QueueLimits.KeyNameBytesMax || after.Length > QueueLimits.KeyNameBytesMax)
        {
            answer.Status = Wire.Status.Malformed;
            return;
        }

        var isAfter = after.SequenceCompareTo(prefix) >= 0 && !after.IsEmpty;
        var bytesMax = BytesMax(query.Bytes);
        var (found, bytes, reads, isLast) = (new List<int>(), 0L, 0, true);
        foreach (var slot in state.Keys.From(isAfter ? after : prefix, isAfter))
        {
            ref readonly var record = ref state.Keys[slot];
            var key = state.KeyBytes.Read(record.Key);
            if (!key.StartsWith(prefix))
            {
                break;
            }

            if (key.StartsWith(QueueLimits.ReservedNames) != query.Reserved)
            {
                continue;
            }

            bytes += record.Key.Length + record.ValueLength;
            reads += state.Keys.Large.IsOnDisk(record) ? 1 : 0;
            if (found.Count > 0 && (bytes > bytesMax || reads > ReadsMax || found.Count == PassedMax))
            {
                isLast = false;
                break;
            }

            found.Add(slot);
        }

        Write(found, isLast);
    }

    public void Changes(Wire.Query.Changes.Reader query)
    {
        var prefix = query.Prefix.Span;
        var (log, from) = (state.Keys.Changes, query.From);
        if (from <= log.Forgotten)
        {
            answer.Status = from == 0 ? Wire.Status.Malformed : Wire.Status.Compacted;
            return;
        }

        var bytesMax = BytesMax(query.Bytes);
        var (found, bytes, next, passed) = (new List<ChangeLog.Change>(), 0L, Math.Max(from, state.Keys.Revision + 1), 0);
        for (var index = log.Find(from); log.At(index) is { } change; index++)
        {
            // All changes of a revision are in one answer, so that it can be continued at the next one.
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
            (wire.Revision, wire.Expires, wire.IsDeleted) = (change.Revision, change.Expires, change.IsDeleted);
        }
    }

    private static long BytesMax(uint asked) => asked is 0 or > QueueLimits.ScanBytesMax ? QueueLimits.ScanBytesMax : asked;

    private void Write(List<int> slots, bool isLast)
    {
        var keys = answer.InitKeys();
        (keys.Revision, keys.IsLast) = (state.Keys.Revision, isLast);
        var list = keys.InitList(slots.Count);
        for (var i = 0; i < slots.Count; i++)
        {
            ref readonly var record = ref state.Keys[slots[i]];
            var wire = list[i];
            wire.SetKey(state.KeyBytes.Read(record.Key));
            wire.SetValue(state.Keys.ValueOf(slots[i]));
            (wire.Revision, wire.Expires) = (record.Revision, record.Expires);
        }
    }
}
