using System.Buffers;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Host.Consensus.Storage;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Bench.Raft;

/// <summary>
/// A log that reports everything as durable at once and keeps it only in memory, to measure the Raft loop without a disk.
/// </summary>
internal sealed class MemoryLog : ILogWriter
{
    private const int EntryBytes = 64;

    private List<AppendJob> _appended = [];
    private List<AppendJob> _finishing = [];

    public MemoryStorage Storage { get; } = new();

    public void Append(AppendJob job)
    {
        if (!job.Ready.HardState.IsEmpty)
        {
            Storage.SetHardState(job.Ready.HardState);
        }

        Storage.Append(job.Ready.Entries.Span);
        _appended.Add(job);
    }

    public void StoreSnapshot(GroupId group, in SnapshotMetadata metadata, Action<IBufferWriter<byte>> write, Action<Snapshot?> then)
    {
        var state = new ArrayBufferWriter<byte>();
        write(state);
        then(new Snapshot(metadata, state.WrittenMemory));
    }

    public bool Offer(GroupId group, Snapshot stored, LogRetention keep)
    {
        var keepFrom = keep.From(stored.Metadata.Index);
        Storage.Offer(stored);
        if (keepFrom > Storage.FirstIndex)
        {
            Storage.Compact(keepFrom.Previous);
        }

        return true;
    }

    public LogSpace Space => LogSpace.Enough;

    // Without a size, no snapshot would ever be due, and the log would grow during the whole run.
    public long BytesOf(GroupId group) => EntryBytes * (long)(Storage.LastIndex - Storage.FirstIndex.Previous);

    public LogIndex FirstCached(GroupId group) => Storage.FirstIndex;

    public void ReadSnapshot(GroupId group, Snapshot snapshot, Action<IStoredBytes> load) => load(new BytesInMemory(snapshot.Data));

    public void LoadSnapshot(GroupId group, Snapshot snapshot, Func<IStoredBytes, Action> load) => load(new BytesInMemory(snapshot.Data))();

    public void Tick() { }

    public bool Pump()
    {
        (_appended, _finishing) = (_finishing, _appended);
        foreach (var job in _finishing)
        {
            job.Group.Appended(job);
        }

        var isAny = _finishing.Count > 0;
        _finishing.Clear();
        return isAny;
    }

    public void Flushed() { }
}
