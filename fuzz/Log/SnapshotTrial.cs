using System.Collections.Immutable;
using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Checks a snapshot after a power failure. Some of its data is in its own file, and some in parts: separate files that snapshots can
/// share. Every way to read it gives its data, or reports damage.
/// </summary>
internal sealed class SnapshotTrial(ulong seed)
{
    private const int Chunk = LogLimits.SnapshotChunkBytes;
    private static readonly GroupId s_group = new(1);

    private readonly SimulatedDisk _disk = new(seed) { IsPrompt = true };
    private readonly List<(int At, int Bytes)> _parts = [];
    private Prng _random = new(seed);
    private byte[] _data = [];

    public void Run()
    {
        var members = new ConfState
        {
            Voters = Nodes(),
            VotersOutgoing = Nodes(),
            Learners = Nodes(),
            LearnersNext = Nodes(),
            Witnesses = Nodes(),
            AutoLeave = _random.Chance(0.5),
        };
        var metadata = new SnapshotMetadata(new(10), new(2), members);
        Store(metadata);
        using var log = WriteAheadLog.Open(_disk, Logs.Small);
        var snapshot = log.Group(s_group).LatestSnapshot;
        TrialFailure.Unless(
            snapshot is { Metadata: { Index.Value: 10, Term.Value: 2 } } && snapshot.Metadata.ConfState.IsEquivalentTo(members)
        );
        TrialFailure.Unless(!log.Group(new(2)).LacksSnapshot);
        using var reader = log.Snapshots.Open(s_group, snapshot!);
        Read(reader);
        Export(reader);
        Damage(log, snapshot!, reader);
    }

    private static bool IsSound(SnapshotReader reader)
    {
        try
        {
            for (var at = 0; reader.VerifyOwn(at) is > 0 and var bytes; )
            {
                at += bytes;
            }

            return true;
        }
        catch (LogFormatException)
        {
            return false;
        }
    }

    private ImmutableArray<NodeId> Nodes() =>
        [.. Enumerable.Range(_random.Between(1, 9), _random.Between(0, 3)).Select(static id => new NodeId((ulong)id))];

    private void Store(SnapshotMetadata metadata)
    {
        using var log = WriteAheadLog.Open(_disk, Logs.Small);
        using var writer = log.Snapshots.Begin(s_group, metadata);
        for (var pieces = _random.Between(1, 5); pieces > 0; pieces--)
        {
            var piece = new byte[_random.Chance(0.3) ? Chunk - (_data.Length % Chunk) + _random.Between(0, 1) : _random.Between(1, 2000)];
            _random.Fill(piece);
            if (_random.Chance(0.4))
            {
                _parts.Add((_data.Length, piece.Length));
                writer.WritePart(piece).Dispose();
            }
            else
            {
                writer.Write(piece);
            }

            _data = [.. _data, .. piece];
        }

        log.Group(s_group).Install(writer.Complete());
        using var other = log.Snapshots.Begin(new(2), metadata with { Index = new(5) });
        log.Group(new(2)).Install(other.Complete());
        log.Commit();
        using var rival = log.Snapshots.Begin(s_group, metadata with { Term = new(1) });
        log.Snapshots.Drop(s_group, rival.Complete());
        TrialFailure.Unless(log.Snapshots.Find(s_group, metadata.Index, metadata.Term) is not null);
        log.Snapshots.Prune(log.Group(s_group));
        _disk.Crash();
    }

    /// <summary>Returns some random ranges, the whole length, and the last byte.</summary>
    private IEnumerable<(int At, int Bytes)> Ranges(int length) =>
        Enumerable
            .Range(0, 3)
            .Select(_ => _random.Between(0, length - 1))
            .Select(at => (at, _random.Between(1, length - at)))
            .Concat([(0, length), (length - 1, 1)]);

    private void Read(SnapshotReader reader)
    {
        var verified = 0L;
        reader.Verify(bytes => verified = bytes);
        TrialFailure.Unless(verified == _data.Length && reader.Reference == new SnapshotReference(_data.Length, Crc32C.Of(_data)));
        TrialFailure.Unless(IsSound(reader) && new[] { -1, _data.Length, _data.Length + 1 }.All(at => reader.ReadChunk(at).IsEmpty));
        foreach (var (at, bytes) in Ranges(_data.Length))
        {
            var (read, unverified) = (new byte[bytes], new byte[bytes]);
            reader.Read(at, read);
            TrialFailure.Unless(_data.AsSpan(at, bytes).SequenceEqual(read));
            TrialFailure.Unless(reader.TryReadUnverified(at, unverified) && unverified.SequenceEqual(read));
            TrialFailure.Unless(reader.ReadChunk(at).SequenceEqual(_data.AsSpan(at..Math.Min(_data.Length, ((at / Chunk) + 1) * Chunk))));
        }

        foreach (var (at, bytes) in _parts)
        {
            using var part = reader.OpenPart(at);
            TrialFailure.Unless(part?.Length == bytes);
        }
    }

    /// <summary>
    /// A backup contains the file that the snapshot would be if it had no parts. A backup's attachment (extra data, such as blobs) has the
    /// same format.
    /// </summary>
    private void Export(SnapshotReader reader)
    {
        var (file, framed) = (FileOf(s_group, reader.Metadata), FileOf(BackupAttachment.Group, new(default, default, ConfState.Empty)));
        var attachment = new BackupAttachment(reader.Reference);
        TrialFailure.Unless(reader.FileBytes == file.Length && attachment.FileBytes == file.Length);
        TrialFailure.Unless(reader.ReadFile(new byte[2], file.Length - 1) == 1);
        foreach (var (at, bytes) in Ranges(file.Length).Append((SnapshotHeader.Bytes, 1)))
        {
            var (read, source) = (new byte[bytes], attachment.DataFor(at, bytes));
            TrialFailure.Unless(reader.ReadFile(read, at) == bytes && file.AsSpan(at, bytes).SequenceEqual(read));
            attachment.Frame(at, _data.AsSpan((int)source.Start, source.Bytes), read);
            TrialFailure.Unless(framed.AsSpan(at, bytes).SequenceEqual(read));
        }
    }

    private byte[] FileOf(GroupId group, SnapshotMetadata metadata)
    {
        var disk = new SimulatedDisk(0);
        var store = new SnapshotStore(disk);
        using (var interrupted = store.Begin(group, metadata))
        {
            // The next writer continues after the whole chunks, unless they are discarded.
            var isWrong = _random.Chance(0.3);
            interrupted.Write(isWrong ? new byte[_data.Length] : _data);
            if (isWrong)
            {
                interrupted.Discard();
            }
        }

        using var writer = store.Begin(group, metadata);
        writer.Write(_data.AsSpan((int)writer.Bytes));
        _ = writer.Complete();
        return disk.Contents(disk.List().Single());
    }

    private void Damage(WriteAheadLog log, Snapshot snapshot, SnapshotReader reader)
    {
        var name = FileNames.Snapshot(s_group, snapshot.Metadata.Index, snapshot.Metadata.Term);
        var whole = _disk.Contents(name);
        TrialFailure.Unless(!log.Snapshots.CorrectBits(s_group, snapshot));
        _disk.CorruptAt(
            name,
            _random.Chance(0.3) ? SnapshotHeader.Bytes + _random.Between(0, 7) : _random.Between(SnapshotHeader.Bytes, whole.Length - 1)
        );
        TrialFailure.Unless(!IsSound(reader) && log.Snapshots.Parts.DamagedFiles.Count == 1);
        TrialFailure.Unless(log.Snapshots.CorrectBits(s_group, snapshot) && _disk.Contents(name).SequenceEqual(whole));
        _disk.CorruptAt(name, _random.Between(0, SnapshotHeader.Bytes - 1));
        TrialFailure.Unless(!IsSound(reader));
        using var again = log.Snapshots.Open(s_group, snapshot);
        TrialFailure.Unless(again.Reference == reader.Reference && again.Metadata.ConfState.IsEquivalentTo(snapshot.Metadata.ConfState));
    }
}
