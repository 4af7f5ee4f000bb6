using System.Text;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;

namespace Wetware.Queue;

/// <summary>
/// Adds and removes the records of dead letters and of pending retries for all queues, and keeps their totals and indexes. Invariant: the
/// totals are those of all records, each record belongs to a live message, and each dead letter is in one group, none of which is empty.
/// </summary>
/// <remarks>The limits on the records are the same for all replicas, and can exceed a replica's memory. So records move to disk.</remarks>
internal sealed class DeadLetterLedger(RecordPager pager)
{
    private readonly Dictionary<string, List<LetterGroup>> _bySource = [with(StringComparer.Ordinal)];

    // Both are replicated, because they decide whether another record may be added.
    private long _letterBytes;
    private long _retryBytes;
    private int _groups;

    // What the names of source queues add to a snapshot, beyond the bytes that each record counts anyway.
    private long _longNameBytes;

    public RecordPager Pager => pager;

    public StackTraces Stacks { get; } = new();

    public UnloggedDeaths Unlogged { get; set; }

    /// <summary>The dead letters that were moved to another queue.</summary>
    public IEnumerable<(string Source, LetterGroup Group)> Moved =>
        from source in _bySource
        from one in source.Value
        where one.HasMoved
        select (source.Key, one);

    /// <summary>About how many bytes the records take in a snapshot.</summary>
    public long Bytes => _letterBytes + _retryBytes + Stacks.Bytes + _longNameBytes;

    /// <summary>About how many bytes of memory the records need even if all their pages are on disk.</summary>
    public long BytesNeeded =>
        ((long)pager.Count * Limits.RecordPageOverheadBytes) + ((long)_groups * Limits.LetterGroupBytes) + Stacks.Bytes;

    /// <summary>The records' contribution to the digest (the hash of the replicated state); 0 without records.</summary>
    public ulong HashSum { get; private set; }

    public bool IsFull => _letterBytes >= Limits.DeadLetterBytesMax;

    public bool HasRoomForRetry => _retryBytes < Limits.RetryBytesMax;

    public DeadLetterRecord? Find(LiveQueue queue, ulong offset) => Find(queue.Letters, offset);

    public DeadLetterRecord? FindRetry(LiveQueue queue, ulong offset) => Find(queue.Retries, offset);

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
        Add(queue.Letters, offset, record);
        _letterBytes += record.Bytes;
        HashSum += HashOf(queue, offset, record);

        var source = Encoding.UTF8.GetString(record.Source);
        if (!queue.LetterGroups.TryGetValue(source, out var group))
        {
            group = queue.LetterGroups[source] = new(record.Source, queue, pager);
            _groups++;
            _bySource.TryAdd(source, []);
            _bySource[source].Add(group);
        }

        group.Records.Add(offset, []);
        group.Bytes += record.PayloadBytes + record.Bytes;
        queue.UndeliverableLetters += group.HasMoved && Undeliverable.IsCauseOf(record) ? 1 : 0;
    }

    /// <summary>Removes the dead-letter record of a message, if it has one.</summary>
    public void Remove(LiveQueue queue, ulong offset)
    {
        if (Find(queue, offset) is not { } record)
        {
            return;
        }

        Remove(queue.Letters, offset, record);
        _letterBytes -= record.Bytes;
        HashSum -= HashOf(queue, offset, record);

        var source = Encoding.UTF8.GetString(record.Source);
        var group = queue.LetterGroups[source];
        group.Records.Remove(offset);
        group.Bytes -= record.PayloadBytes + record.Bytes;
        queue.UndeliverableLetters -= group.HasMoved && Undeliverable.IsCauseOf(record) ? 1 : 0;
        if (group.Records.Count == 0)
        {
            _groups--;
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
        Add(queue.Retries, offset, record);
        _retryBytes += record.Bytes;
        HashSum += ~HashOf(queue, offset, record);
    }

    /// <summary>Removes the record of a message's last failed attempt, if it has one.</summary>
    public void RemoveRetry(LiveQueue queue, ulong offset)
    {
        if (FindRetry(queue, offset) is { } record)
        {
            Remove(queue.Retries, offset, record);
            _retryBytes -= record.Bytes;
            HashSum -= ~HashOf(queue, offset, record);
        }
    }

    private DeadLetterRecord? Find(RecordSet records, ulong offset) =>
        records.TryFind(offset, out var bytes) ? DeadLetterRecord.Decode(bytes, Stacks.All) : null;

    private void Add(RecordSet records, ulong offset, DeadLetterRecord record)
    {
        records.Add(offset, record.Encode(stackalloc byte[DeadLetterRecord.EncodedBytesMax]));
        Stacks.Retain(record.Stack);
        _longNameBytes += LongNameBytesOf(record);
    }

    private void Remove(RecordSet records, ulong offset, DeadLetterRecord record)
    {
        records.Remove(offset);
        Stacks.Release(record.Stack);
        _longNameBytes -= LongNameBytesOf(record);
    }

    private static int LongNameBytesOf(DeadLetterRecord record) => Math.Max(0, record.Source.Length - Limits.DeadLetterNameBytes);

    private static ulong HashOf(LiveQueue queue, ulong offset, DeadLetterRecord record) =>
        StateHash.Mix(StateHash.Mix((ulong)queue.Number, offset), record.Hash);
}
