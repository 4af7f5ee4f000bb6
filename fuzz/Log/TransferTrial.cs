using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Log;

/// <summary>
/// A snapshot whose writing is interrupted and resumed must end with the right data. It must take nothing from another snapshot's file that
/// has been given its name.
/// </summary>
internal sealed class TransferTrial(ulong seed)
{
    private const int Chunk = LogLimits.SnapshotChunkBytes;

    private static readonly GroupId s_group = new(1);
    private static readonly SnapshotMetadata s_metadata = new(new(5), new(2), ConfState.Empty);
    private static readonly string s_name = FileNames.Snapshot(s_group, s_metadata.Index, s_metadata.Term);
    private static readonly string s_partial = FileNames.PartialSnapshot(s_group, s_metadata.Index, s_metadata.Term);

    private readonly SimulatedDisk _disk = new(seed);
    private Prng _random = new(seed);

    public void Run()
    {
        var data = Logs.Payload(1, seed, Chunk + _random.Between(0, 2000));
        Misname();
        Interrupt(data);
        Store(data);
        _disk.Crash();
        var store = Load();
        var snapshot = store.Find(s_group, s_metadata.Index, s_metadata.Term);
        TrialFailure.Unless(snapshot is not null);
        using (var reader = store.Open(s_group, snapshot!))
        {
            TrialFailure.Unless(reader.Reference == new SnapshotReference(data.Length, Crc32C.Of(data)));
            TrialFailure.Unless(!TrialFailure.Throws<LogFormatException>(() => reader.Verify()));
        }

        CutHeader(store);
    }

    private SnapshotStore Load()
    {
        var store = new SnapshotStore(_disk);
        store.Load(_disk.List(), []);
        return store;
    }

    private void Misname()
    {
        var (store, field) = (Load(), _random.Below(3));
        var (group, other) = (
            field == 0 ? new(2) : s_group,
            s_metadata with
            {
                Index = new(field == 1 ? 6UL : 5),
                Term = new(field == 2 ? 3UL : 2),
            }
        );
        using var own = store.Begin(s_group, s_metadata);
        using var writer = store.Begin(group, other);
        TrialFailure.Unless(TrialFailure.Throws<SnapshotBusyException>(() => store.Begin(s_group, s_metadata).Dispose()));
        writer.Write(new byte[Chunk]);
        writer.Complete();
        byte[][] impostors = [_disk.Contents(s_partial), _disk.Contents(FileNames.Snapshot(group, other.Index, other.Term))];
        own.Discard();
        TrialFailure.UnlessLive(!own.IsOpen);
        foreach (var impostor in impostors)
        {
            _disk.Replace(s_name, impostor);
            TrialFailure.Unless(Load().Find(s_group, s_metadata.Index, s_metadata.Term) is null);
        }

        _disk.Rename(s_name, s_partial);
        _disk.SyncFolder();
    }

    private void Interrupt(byte[] data)
    {
        if (_random.Chance(0.5))
        {
            _disk.Faults = new() { SyncFailChance = 1 };
            TrialFailure.Unless(TrialFailure.Throws<IOException>(() => Store(data)));
            _disk.Faults = DiskFaults.None;
        }
        else
        {
            _disk.CrashAtStep = _disk.Steps + _random.Between(0, 9);
            _ = TrialFailure.Throws<SimulatedCrashException>(() => Store(data));
        }

        _disk.Restart();
    }

    private void Store(byte[] data)
    {
        using var writer = Load().Begin(s_group, s_metadata);
        TrialFailure.Unless(writer.Bytes <= data.Length && writer.Checksum == Crc32C.Of(data.AsSpan(0, (int)writer.Bytes)));
        writer.Write(data.AsSpan((int)writer.Bytes));
        writer.Complete();
    }

    /// <summary>
    /// Truncates the header of an empty snapshot. The reader must notice that, although there is no data whose checksum could fail.
    /// </summary>
    private void CutHeader(SnapshotStore store)
    {
        using var writer = store.Begin(s_group, s_metadata);
        var empty = writer.Complete();
        _disk.Replace(s_name, _disk.Contents(s_name).AsSpan(0, _random.Between(0, SnapshotHeader.Bytes - 1)));
        using var reader = store.Open(s_group, empty);
        TrialFailure.Unless(TrialFailure.Throws<LogFormatException>(() => reader.VerifyOwn(0)));
    }
}
