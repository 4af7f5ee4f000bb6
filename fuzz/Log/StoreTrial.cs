using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Snapshots that differ only in their group, index or term are written, used, dropped and pruned in any order. A model says which files
/// exist.
/// </summary>
internal sealed class StoreTrial(ulong seed)
{
    private static readonly byte[] s_chunk = Logs.Payload(1, 1, LogLimits.SnapshotChunkBytes + 1);

    private readonly SimulatedDisk _disk = new(seed) { IsPrompt = true };
    private readonly Item[] _items =
    [
        new(new(1), new(2), new(1)),
        new(new(2), new(2), new(1)),
        new(new(1), new(2), new(2)),
        new(new(1), new(1), new(1)),
        new(new(1), new(3), new(1)),
    ];
    private Prng _random = new(seed);

    public void Run()
    {
        Action<WriteAheadLog, Item>[] steps = [Begin, Begin, Begin, Begin, Complete, Complete, Close, Use, Use, Drop, Prune];
        for (var life = 0; life < 2; life++)
        {
            var files = new WatchedDisk(_disk, _random.Next());
            using (var log = WriteAheadLog.Open(files, Logs.Small))
            {
                Array.ForEach(_items, static item => (item.IsListed, item.IsBegun) = (item.Stored is not null, item.Partial is not null));
                for (var step = 0; step < 70; step++)
                {
                    _random.Pick(steps)(log, _random.Chance(0.2) ? _items[0] : _random.Pick(_items));
                    Array.ForEach(_items, item => Compare(log, files, item));
                }

                Array.ForEach(_items, item => Close(log, item));
                UnlessLive(_disk.List().Count(static name => FileNames.TryPart(name, out _)) == _items.Sum(static item => item.Parts));
                Array.ForEach(_items, static item => item.Parts = Math.Min(1, item.Parts));
            }

            UnlessLive(files.OpenFiles == 0);
        }
    }

    private static void Close(WriteAheadLog log, Item item)
    {
        item.Writer?.Dispose();
        item.Writer = null;
    }

    private static void Use(WriteAheadLog log, Item item)
    {
        if (item.Stored is { } snapshot)
        {
            log.Snapshots.Completed(item.Group, snapshot);

            // The last writer's file has replaced the earlier ones, so their parts go.
            item.Parts = item is { IsBegun: true, Partial: null } ? 1 : item.Parts;
            (item.IsListed, item.IsBegun) = (true, item.Writer is not null);
        }
    }

    /// <summary>Drops a snapshot while a reader has it open. The reader must still work.</summary>
    private static void Drop(WriteAheadLog log, Item item)
    {
        if (item.Stored is { } snapshot)
        {
            using var reader = log.Snapshots.Open(item.Group, snapshot);
            log.Snapshots.Drop(item.Group, snapshot);
            Unless(!Throws<LogFormatException>(() => reader.Verify()) && reader.Reference.Encode().Span.SequenceEqual(snapshot.Data.Span));
            reader.Dispose();
            if (item.IsListed || item is { IsBegun: true, Writer: null })
            {
                item.Delete();
            }

            item.IsBegun = item.Writer is not null;
        }
    }

    private static void Compare(WriteAheadLog log, WatchedDisk files, Item item)
    {
        var name = FileNames.Snapshot(item.Group, item.Index, item.Term);
        var found = log.Snapshots.Find(item.Group, item.Index, item.Term);
        Unless(found is null || (item.IsListed && (found.Metadata.Index, found.Metadata.Term) == (item.Index, item.Term)));
        Unless(files.IsSynced(name));
        UnlessExactly(!files.IsLinked(name, null), item.Stored is null);
        UnlessExactly(!files.IsLinked(FileNames.PartialSnapshot(item.Group, item.Index, item.Term), null), item.Partial is null);
        UnlessLive((found is not null) == item.IsListed);
    }

    private void Begin(WriteAheadLog log, Item item)
    {
        var voter = new NodeId(_random.Pick(1UL, 1UL, 2UL));
        var (isFree, metadata) = (item.Writer is null, new SnapshotMetadata(item.Index, item.Term, ConfState.OfVoters(voter)));
        UnlessExactly(!Throws<SnapshotBusyException>(() => item.Writer = log.Snapshots.Begin(item.Group, metadata)), isFree);
        if (isFree)
        {
            UnlessExactly(item.Writer!.Bytes > 0, item.IsBegun && item.Partial == (voter, true));
            item.Writer.Write(item.Writer.Bytes == 0 && _random.Chance(0.4) ? s_chunk : []);
            (item.IsBegun, item.Partial) = (true, (voter, item.Writer.Bytes > 0));
        }
    }

    private void Complete(WriteAheadLog log, Item item)
    {
        if (item.Writer is { } writer)
        {
            writer.WritePart(_random.Bytes(9)).Dispose();
            (item.Stored, item.Partial, item.Parts) = (writer.Complete(), null, item.Parts + 1);
            UnlessLive(!writer.IsOpen);
            Close(log, item);
        }
    }

    private void Prune(WriteAheadLog log, Item latest)
    {
        var group = log.Group(latest.Group);
        group.LatestSnapshot = latest.IsListed ? latest.Stored : null;
        log.Snapshots.Prune(group);
        foreach (var item in _items.Where(item => latest.IsListed && item.Group == latest.Group && item.Index <= latest.Index))
        {
            if (item.Index < latest.Index && (item.IsListed || item is { IsBegun: true, Partial: null }))
            {
                item.Delete();
            }

            (item.Partial, item.IsBegun) = (item.IsBegun ? null : item.Partial, false);
            Close(log, item);
        }
    }

    private sealed record Item(GroupId Group, LogIndex Index, Term Term)
    {
        public SnapshotWriter? Writer { get; set; }

        /// <summary>The incomplete file; null if there is none.</summary>
        public (NodeId Voter, bool HasChunk)? Partial { get; set; }

        /// <summary>The complete file; null if there is none.</summary>
        public Snapshot? Stored { get; set; }

        /// <summary>
        /// Whether the store remembers this snapshot's last writer. Only then can a new writer resume the incomplete file.
        /// </summary>
        public bool IsBegun { get; set; }

        public bool IsListed { get; set; }

        public int Parts { get; set; }

        public void Delete() => (Stored, IsListed, Parts) = (null, false, 0);
    }
}
