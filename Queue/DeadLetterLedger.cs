using System.Text;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;

namespace Wetware.Queue;

/// <summary>
/// Adds and removes the records of dead letters and of pending retries for all queues, and keeps their totals and indexes. Invariant: the
/// totals are those of all records, each record belongs to a live message, and each dead letter is in one group, none of which is empty.
/// </summary>
internal sealed class DeadLetterLedger
{
    private readonly Dictionary<string, List<LetterGroup>> _bySource = new(StringComparer.Ordinal);

    // Both are replicated, because they decide whether another record may be added.
    private long _letterBytes;
    private long _retryBytes;

    public StackTraces Stacks { get; } = new();

    public UnloggedDeaths Unlogged { get; set; }

    /// <summary>The dead letters that were moved to another queue.</summary>
    public IEnumerable<(string Source, LetterGroup Group)> Moved =>
        from source in _bySource
        from one in source.Value
        where one.HasMoved
        select (source.Key, one);

    /// <summary>About how many bytes of memory the records take.</summary>
    public long Bytes => _letterBytes + _retryBytes + Stacks.Bytes;

    /// <summary>The records' contribution to the digest (the hash of the replicated state); 0 without records.</summary>
    public ulong HashSum { get; private set; }

    public bool IsFull => _letterBytes >= Limits.DeadLetterBytesMax;

    public bool HasRoomForRetry => _retryBytes < Limits.RetryBytesMax;

    public static DeadLetterRecord? Find(LiveQueue queue, ulong offset) => queue.Letters.Find(offset);

    /// <summary>The dead letters of a queue, by the queues that hold them.</summary>
    public IReadOnlyList<LetterGroup> From(ReadOnlySpan<byte> source) =>
        _bySource.Count > 0 && _bySource.TryGetValue(Encoding.UTF8.GetString(source), out var groups) ? groups : Array.Empty<LetterGroup>();

    /// <summary>Makes a record, with the texts cut to their limits.</summary>
    public DeadLetterRecord NewRecord(byte[] source, ulong offset, uint attempts, AttemptFailure failure, ulong time) =>
        new(source, offset, attempts, DeadLetterRecord.Shorten(failure.Error, QueueLimits.ErrorBytesMax).ToArray(), time)
        {
            Stack = Stacks.Intern(failure.Stack, Limits.StackBytesTotalMax),
        };

    public void Set(LiveQueue queue, ulong offset, DeadLetterRecord record)
    {
        Remove(queue, offset);
        queue.Letters = queue.Letters.Add(offset, record);
        Stacks.Retain(record.Stack);
        _letterBytes += record.Bytes;
        HashSum += HashOf(queue, offset, record);

        var source = Encoding.UTF8.GetString(record.Source);
        if (!queue.LetterGroups.TryGetValue(source, out var group))
        {
            group = queue.LetterGroups[source] = new(record.Source, queue);
            _bySource.TryAdd(source, []);
            _bySource[source].Add(group);
        }

        group.Records = group.Records.Add(offset, record);
        group.Bytes += record.PayloadBytes + record.Bytes;
    }

    /// <summary>Removes the dead-letter record of a message, if it has one.</summary>
    public void Remove(LiveQueue queue, ulong offset)
    {
        if (Find(queue, offset) is not { } record)
        {
            return;
        }

        queue.Letters = queue.Letters.Remove(offset);
        Stacks.Release(record.Stack);
        _letterBytes -= record.Bytes;
        HashSum -= HashOf(queue, offset, record);

        var source = Encoding.UTF8.GetString(record.Source);
        var group = queue.LetterGroups[source];
        group.Records = group.Records.Remove(offset);
        group.Bytes -= record.PayloadBytes + record.Bytes;
        if (group.Records.Count == 0)
        {
            queue.LetterGroups.Remove(source);
            _bySource[source].Remove(group);
            if (_bySource[source].Count == 0)
            {
                _bySource.Remove(source);
            }
        }
    }

    public void SetRetry(LiveQueue queue, ulong offset, DeadLetterRecord record)
    {
        RemoveRetry(queue, offset);
        queue.Retries = queue.Retries.Add(offset, record);
        Stacks.Retain(record.Stack);
        _retryBytes += record.Bytes;
        HashSum += ~HashOf(queue, offset, record);
    }

    /// <summary>Removes the record of a message's last failed attempt, if it has one.</summary>
    public void RemoveRetry(LiveQueue queue, ulong offset)
    {
        if (queue.Retries.Find(offset) is { } record)
        {
            queue.Retries = queue.Retries.Remove(offset);
            Stacks.Release(record.Stack);
            _retryBytes -= record.Bytes;
            HashSum -= ~HashOf(queue, offset, record);
        }
    }

    private static ulong HashOf(LiveQueue queue, ulong offset, DeadLetterRecord record) =>
        StateHash.Mix(StateHash.Mix((ulong)queue.Number, offset), record.Hash);
}
