using System.Buffers;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Storage;
using Wetware.Raft;
using Wetware.Raft.Log;

namespace Wetware.Host.Tests.Consensus;

/// <summary>The logs of a node's groups in memory. Everything is durable at once.</summary>
internal sealed class MemoryLogs : ILogWriter
{
    private readonly Dictionary<GroupId, MemoryStorage> _storages = [];
    private readonly List<AppendJob> _appended = [];

    /// <summary>Creates the storage of a group, with a snapshot or empty.</summary>
    public MemoryStorage Begin(GroupId group, Snapshot? snapshot)
    {
        var storage = new MemoryStorage();
        if (snapshot is not null)
        {
            storage.Install(snapshot);
        }

        _storages.Add(group, storage);
        return storage;
    }

    public int Snapshots { get; private set; }

    /// <summary>The reads that a test has yet to run.</summary>
    public Queue<Func<Action>> Fetches { get; } = new();

    public void Fetch(GroupId group, Func<Action> read) => Fetches.Enqueue(read);

    /// <summary>Breaks the contract of a log: the waiting jobs will return last to first.</summary>
    public void ReverseJobs() => _appended.Reverse();

    public void Append(AppendJob job)
    {
        var (ready, storage) = (job.Ready, _storages[job.Group.Id]);
        if (!ready.HardState.IsEmpty)
        {
            storage.SetHardState(ready.HardState);
        }

        if (ready.Snapshot is { } snapshot)
        {
            storage.Install(snapshot);
        }

        storage.Append(ready.Entries.Span);
        _appended.Add(job);
    }

    public void StoreSnapshot(GroupId group, in SnapshotMetadata metadata, Action<IBufferWriter<byte>> write, Action<Snapshot?> then)
    {
        Snapshots++;
        var state = new ArrayBufferWriter<byte>();
        write(state);
        then(new Snapshot(metadata, state.WrittenMemory));
    }

    public bool Offer(GroupId group, Snapshot stored, LogRetention keep)
    {
        var keepFrom = keep.From(stored.Metadata.Index);
        var storage = _storages[group];
        storage.Offer(stored);
        if (keepFrom > storage.FirstIndex)
        {
            storage.Compact(keepFrom.Previous);
        }

        return true;
    }

    public LogSpace Space => LogSpace.Enough;

    public DiskFault Trouble { get; set; }

    /// <summary>The size that each group's log claims to have.</summary>
    public long Bytes { get; set; }

    public SpaceGrant Grant { get; init; } = SpaceGrant.Unlimited;

    /// <summary>What a group has last reported.</summary>
    public SpaceDemand Demand { get; private set; }

    public SpaceGrant Plan(GroupId group, in SpaceDemand demand)
    {
        Demand = demand;
        return Grant;
    }

    public long BytesOf(GroupId group) => Bytes;

    public void ReadSnapshot(GroupId group, Snapshot snapshot, Action<IStoredBytes> load) => load(new BytesInMemory(snapshot.Data));

    public void LoadSnapshot(GroupId group, Snapshot snapshot, Func<IStoredBytes, Action> load) => load(new BytesInMemory(snapshot.Data))();

    public void Tick()
    {
        // Nothing is deferred.
    }

    public bool Pump()
    {
        var jobs = _appended.ToArray();
        _appended.Clear();
        foreach (var job in jobs)
        {
            job.Group.Appended(job);
        }

        return jobs.Length > 0;
    }

    public void Flushed() { }
}
