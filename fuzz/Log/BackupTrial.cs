using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Raft.Log.Format;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>
/// A backup file yields its data only if it is intact. Otherwise, its valid prefix must end before the defect. This trial uses a real file.
/// </summary>
internal sealed class BackupTrial(ulong seed)
{
    private const int Chunk = LogLimits.SnapshotChunkBytes;

    private readonly List<byte> _file = [];
    private readonly List<(GroupId Group, SnapshotReference Data)> _snapshots = [];

    // Where each header and each chunk ends.
    private readonly List<int> _ends = [0];
    private readonly List<int> _chunkEnds = [];
    private Prng _random = new(seed);

    public void Run()
    {
        var hasAttachment = _random.Chance(0.5);
        Array.ForEach([hasAttachment ? BackupAttachment.Group : new(3), new(2), new(1)], Add);
        var path = Path.GetTempFileName();
        try
        {
            Check(path, [.. _file], hasAttachment);
        }
        finally
        {
            File.Delete(path);
        }
    }

    private static void Put(string path, ReadOnlySpan<byte> bytes)
    {
        // Overwrite in place. Truncating the file to zero length first would make the file system flush it, which is slow.
        using var file = File.OpenWrite(path);
        file.Write(bytes);
        file.SetLength(bytes.Length);
    }

    private static bool IsRefused(string path, ReadOnlySpan<byte> bytes)
    {
        Put(path, bytes);
        return Throws<LogFormatException>(() =>
        {
            using var backup = SnapshotFile.Open(path);
            backup.Verify();
        });
    }

    private void Add(GroupId group)
    {
        var (data, start) = (_random.Bytes(_random.Pick(0, 1, 100, Chunk, Chunk + 1)), _file.Count);
        _snapshots.Add((group, new(data.Length, Crc32C.Of(data))));
        _file.AddRange(new SnapshotHeader(group, new(default, default, ConfState.Empty), data.Length, Crc32C.Of(data), true).Encode());
        _ends.Add(_file.Count);
        foreach (var (number, piece) in data.Chunk(Chunk).Index())
        {
            byte[] chunk = [.. new byte[SnapshotChunk.HeaderBytes], .. piece];
            SnapshotChunk.Seal(chunk, number, piece.Length);
            _file.AddRange(chunk);
            _ends.Add(_file.Count);
            _chunkEnds.Add(_file.Count);
        }

        if (group == BackupAttachment.Group)
        {
            CheckFraming(new(_snapshots[^1].Data), data, [.. _file[start..]]);
        }
    }

    private void CheckFraming(BackupAttachment attachment, byte[] data, byte[] file)
    {
        Unless(attachment.FileBytes == file.Length);
        for (var round = 0; round < 12; round++)
        {
            var (one, other) = (Border(), Border());
            var (at, read) = (Math.Min(one, other), new byte[Math.Abs(one - other)]);
            var source = attachment.DataFor(at, read.Length);
            attachment.Frame(at, data.AsSpan((int)source.Start, source.Bytes), read);
            Unless(file.AsSpan(at).StartsWith(read));
            var chunks = _ends
                .Zip(_ends.Skip(1))
                .Skip(1)
                .Where(chunk => Math.Max(at, chunk.First) < Math.Min(at + read.Length, chunk.Second));
            UnlessLive(source.Bytes == chunks.Sum(static chunk => chunk.Second - chunk.First - SnapshotChunk.HeaderBytes));
        }

        int Border() => Math.Clamp(_random.Pick<int>([.. _ends]) + _random.Between(-1, 1), 0, file.Length);
    }

    private void Check(string path, byte[] whole, bool hasAttachment)
    {
        Unless(!IsRefused(path, whole));
        using (var backup = SnapshotFile.Open(path))
        {
            Unless(backup.Groups.Select(static one => (one.Group, one.Reference)).SequenceEqual(_snapshots.Skip(hasAttachment ? 1 : 0)));
            Unless(backup.Attachment?.Reference == (hasAttachment ? _snapshots[0].Data : null));
        }

        RequireValid(path, whole.Length);
        foreach (var end in _chunkEnds)
        {
            whole[end - 1] ^= 1;
            Unless(IsRefused(path, whole));
            RequireValid(path, end - 1);
            whole[end - 1] ^= 1;
        }

        foreach (var cut in _ends.Skip(1).Select(end => Math.Min(whole.Length - 1, end + _random.Between(-1, 1))))
        {
            Unless(IsRefused(path, whole.AsSpan(0, cut)));
            RequireValid(path, cut);
        }

        var header = new SnapshotHeader(new(1), new(default, default, ConfState.Empty), 0, 0, IsComplete: true);
        Unless(IsRefused(path, [.. whole, .. header.Encode()]) && IsRefused(path, (header with { IsComplete = false }).Encode()));
    }

    private void RequireValid(string path, int intact)
    {
        var valid = SnapshotFile.CountValidBytes(path);
        Unless(valid <= intact);
        UnlessLive(valid == _ends.FindLast(end => end <= intact));
    }
}
