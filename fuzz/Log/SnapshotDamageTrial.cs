using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Damages the files of a snapshot beyond repair. No reader gets wrong data, and opening the log again does not delete the damaged files.
/// </summary>
internal sealed class SnapshotDamageTrial(ulong seed)
{
    private const int Piece = 64;

    private static readonly GroupId s_group = new(1);
    private static readonly SnapshotMetadata s_metadata = new(new(5), new(2), ConfState.Empty);
    private static readonly string s_name = FileNames.Snapshot(s_group, s_metadata.Index, s_metadata.Term);

    private readonly SimulatedDisk _disk = new(seed) { IsPrompt = true };
    private readonly byte[] _data = Logs.Payload(1, seed, 3 * Piece);
    private Prng _random = new(seed);

    public void Run()
    {
        var files = new WatchedDisk(_disk, seed);
        using (var log = WriteAheadLog.Open(files, Logs.Small))
        {
            DamageOwnFile(log, files);
            DamagePart(log, files);
        }

        UnlessLive(files.OpenFiles == 0);
        DamageList(files);
    }

    private void DamageOwnFile(WriteAheadLog log, WatchedDisk files)
    {
        using var writer = log.Snapshots.Begin(s_group, s_metadata);
        var unfinished = _disk.Contents(FileNames.PartialSnapshot(s_group, s_metadata.Index, s_metadata.Term));
        writer.Write(_data);
        var (snapshot, whole) = (writer.Complete(), _disk.Contents(s_name));
        var (header, chunk) = (whole[..SnapshotHeader.Bytes], whole[SnapshotHeader.Bytes..]);
        Unless(Fails([.. header, .. Chunk(_data.Length)], static reader => reader.Verify()));
        Unless(Fails([.. header, .. Chunk(_random.Between(1, _data.Length - 1))], static reader => reader.VerifyOwn(0)));
        Unless(
            Fails([.. new byte[header.Length], .. chunk], static reader => reader.VerifyOwn(0))
                && !log.Snapshots.CorrectBits(s_group, snapshot)
        );
        Unless(!Fails([.. unfinished, .. chunk], reader => Unless(reader.ReadChunk(0).SequenceEqual(_data))));
        Unless(Fails(whole[..^_random.Between(1, chunk.Length)], Read) && !log.Snapshots.CorrectBits(s_group, snapshot));
        Unless(Fails(whole, reader =>
            {
                files.IsUnreadable = true;
                Read(reader);
            }));
        Unless(Throws<IOException>(() => log.Snapshots.Open(s_group, snapshot).Dispose()));
        files.IsUnreadable = false;
        log.Snapshots.Parts.Trust();
        _disk.Delete(s_name);
        var unknown = Throws<IOException>(() => log.Snapshots.Open(new(2), snapshot).Dispose());
        UnlessLive(unknown && log.Snapshots.Parts.DamagedFiles.Count == 0);
        Unless(Throws<IOException>(() => log.Snapshots.Open(s_group, snapshot).Dispose()) && log.Snapshots.Parts.IsSnapshotDamaged);

        bool Fails(byte[] file, Action<SnapshotReader> read)
        {
            _disk.Replace(s_name, file);
            using var reader = log.Snapshots.Open(s_group, snapshot);
            return Throws<LogFormatException>(() => read(reader));
        }
    }

    private void Read(SnapshotReader reader)
    {
        Unless(!reader.TryReadUnverified(0, new byte[_data.Length]));
        reader.Verify();
    }

    private byte[] Chunk(int bytes)
    {
        var chunk = _random.Bytes(SnapshotChunk.HeaderBytes + bytes);
        SnapshotChunk.Seal(chunk, 0, bytes);
        return chunk;
    }

    /// <summary>
    /// Damages a part (a separate file with some of the snapshot's data). The snapshot is padded so that its list of parts reaches or
    /// crosses the end of a checksummed chunk.
    /// </summary>
    private void DamagePart(WriteAheadLog log, WatchedDisk files)
    {
        using var writer = log.Snapshots.Begin(s_group, s_metadata);
        foreach (var piece in _data.Chunk(Piece))
        {
            writer.WritePart(piece).Dispose();
        }

        writer.Write(new byte[LogLimits.SnapshotChunkBytes - _random.Pick(30, 3 * PartTable.RowBytes)]);
        var snapshot = writer.Complete();
        log.Group(s_group).Install(snapshot);
        log.Commit();
        using var reader = log.Snapshots.Open(s_group, snapshot);
        var read = new byte[Piece];
        _disk.CorruptAt(FileNames.Part(2), _random.Between(0, Piece - 1));
        reader.Read(0, read);
        Unless(Throws<LogFormatException>(() => reader.Read(Piece, read)));
        reader.Read(0, read);
        Unless(_data.AsSpan().StartsWith(read) && reader.OpenPart(1) is null);
        files.IsUnreadable = true;
        UnlessLive(!Throws<LogFormatException>(() => reader.Read(0, read)));
        files.IsUnreadable = false;
        _disk.CorruptAt(s_name, _disk.Contents(s_name).Length - 1);
        Unless(log.Snapshots.CorrectBits(s_group, snapshot));
        log.Snapshots.Open(s_group, snapshot).Dispose();
        reader.Dispose();
        UnlessLive(Throws<ObjectDisposedException>(() => reader.Read(0, read)));
    }

    private void DamageList(WatchedDisk files)
    {
        var places = _random.Pick<int[]>([20, 20 + (SnapshotHeader.Bytes / 2)], [_disk.Contents(s_name).Length - 1]);
        Array.ForEach(places, at => _disk.CorruptAt(s_name, at));
        using (var log = WriteAheadLog.Open(files, Logs.Small))
        {
            Unless(log.Group(s_group).LacksSnapshot == (places.Length == 2) && files.IsLinked(s_name, null));
            using var writer = log.Snapshots.Begin(s_group, s_metadata with { Index = new(6) });
            log.Group(s_group).Append(2, 6, 6);
            log.Group(s_group).Offer(writer.Complete());
            UnlessLive(log.Snapshots.Find(s_group, new(6), new(2)) is { } offered && offered == log.Group(s_group).LatestSnapshot);
            log.Commit();
        }

        using var again = WriteAheadLog.Open(files, Logs.Small);
        Unless(files.IsLinked(FileNames.Part(3), null) && again.Group(s_group).LatestSnapshot?.Metadata.Index.Value == 6);
        UnlessLive(files.IsLinked(s_name, null) == (places.Length == 1));
    }
}
