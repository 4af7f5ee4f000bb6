using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Keys;

/// <summary>
/// The recent changes of keys, from which a watcher continues at the revision that it has reached. Each replica has its own: it is not
/// replicated state, and starts empty after a restart. The oldest changes are forgotten when the log exceeds
/// <see cref="PayloadOptions.HistoryBytes"/>. Invariant: revisions are ascending, and all changes after <see cref="Forgotten"/> are
/// present.
/// </summary>
internal sealed class ChangeLog(PayloadOptions options)
{
    /// <summary>The bytes that each change takes in addition to its key and value.</summary>
    private const int OverheadBytes = 64;

    private readonly BlockQueue _bytes = new();
    private readonly PagedQueue<Change> _changes = new();

    /// <summary>The last revision of which changes may be missing.</summary>
    public ulong Forgotten { get; private set; }

    public long BytesHeld => _bytes.BytesHeld;

    private int Count => _changes.Count;

    public void Add(ulong revision, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ulong expires, bool isDeleted)
    {
        Invariant.Check(revision > Forgotten && (Count == 0 || revision >= _changes[^1].Revision));
        _changes.Enqueue(new Change(revision, _bytes.Store(key), _bytes.Store(value), expires, isDeleted));
        Shrink();
    }

    /// <summary>Whether <c>count</c> changes with <c>bytes</c> bytes in total fit into the history together.</summary>
    public bool CanHold(int count, long bytes) => bytes + ((long)count * OverheadBytes) <= options.HistoryBytes;

    /// <summary>
    /// Forgets old changes if the memory limit of this log has shrunk. It shrinks when more Raft groups share the node's memory.
    /// </summary>
    public void Trim() => Shrink();

    /// <summary>Forgets all changes up to a revision.</summary>
    public void Forget(ulong revision)
    {
        while (Count > 0 && _changes[0].Revision <= revision)
        {
            RemoveFirst();
        }

        Forgotten = Math.Max(Forgotten, revision);
    }

    /// <summary>Returns the index of the first change at or after <c>revision</c>. The index is valid until the log changes.</summary>
    public int Find(ulong revision)
    {
        var (low, high) = (0, _changes.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _changes[middle].Revision < revision ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>The change at an index; null after the last one.</summary>
    public Change? At(int index) => index < _changes.Count ? _changes[index] : null;

    /// <summary>Whether the changed key starts with <c>prefix</c>. Reserved keys, which only nodes use, never match.</summary>
    public bool Matches(in Change change, ReadOnlySpan<byte> prefix)
    {
        var key = Read(change.Key);
        return key.StartsWith(prefix) && !key.StartsWith(QueueLimits.ReservedNames);
    }

    public ReadOnlySpan<byte> Read(in Block block) => _bytes.Read(block);

    /// <summary>
    /// Forgets the oldest changes until the rest fits. The latest revision always stays, because watchers are waiting for it.
    /// </summary>
    private void Shrink()
    {
        while (_bytes.BytesUsed + ((long)Count * OverheadBytes) > options.HistoryBytes && _changes[0].Revision < _changes[^1].Revision)
        {
            RemoveFirst();
        }
    }

    private void RemoveFirst()
    {
        var change = _changes.Dequeue();
        _bytes.FreeOldest(change.Key);
        _bytes.FreeOldest(change.Value);
        Forgotten = change.Revision;
    }

    /// <summary>A change of a key.</summary>
    internal readonly record struct Change(ulong Revision, Block Key, Block Value, ulong Expires, bool IsDeleted);
}
