using Wetware.Core;
using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>
/// A backup: copies of the snapshot files of all Raft groups, one after another, group 1 last. A <see cref="BackupAttachment"/> can precede
/// them. Checksums cover all of it.
/// </summary>
internal sealed class SnapshotFile : IDisposable
{
    private readonly IFile _file;

    private SnapshotFile(IFile file, List<SnapshotReader> parts)
    {
        _file = file;
        Attachment = parts[0].Group == BackupAttachment.Group ? parts[0] : null;
        Groups = Attachment is null ? parts : parts[1..];
    }

    /// <summary>The snapshots. Valid until the file is disposed.</summary>
    public IReadOnlyList<SnapshotReader> Groups { get; }

    /// <summary>The data of the <see cref="BackupAttachment"/>; null if there is none. Valid until the file is disposed.</summary>
    public SnapshotReader? Attachment { get; }

    /// <summary>Opens a complete backup.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="LogFormatException">The file is not a snapshot, or is incomplete.</exception>
    public static SnapshotFile Open(string path)
    {
        var file = DiskFileSystem.OpenToRead(path);
        try
        {
            List<SnapshotReader> groups = [Read(new Tail(file, 0), path)];
            var end = groups[0].FileBytes;
            for (; groups[^1].Group != new GroupId(1) && end < file.Length; end += groups[^1].FileBytes)
            {
                groups.Add(Read(new Tail(file, end), $"{path} after byte {end}"));
            }

            var cause = end > file.Length ? "it was cut" : "something was appended to it";
            return end != file.Length ? throw new LogFormatException($"{path} has {file.Length} bytes instead of {end}: {cause}")
                : groups[^1].Group == BackupAttachment.Group ? throw new LogFormatException($"{path} has no group: it was cut")
                : groups[^1].Group != new GroupId(1)
                    ? throw new LogFormatException($"{path} ends after group {groups[^1].Group}: it was cut")
                : new SnapshotFile(file, groups);
        }
        catch (NotSupportedException failure)
        {
            file.Dispose();
            throw new IOException($"{path} is a pipe; save the backup in a file first", failure);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Returns how many bytes at the start of an incomplete backup are valid.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static long CountValidBytes(string path)
    {
        using var file = DiskFileSystem.OpenToRead(path);
        var valid = 0L;
        try
        {
            while (valid + SnapshotHeader.Bytes <= file.Length)
            {
                var (start, reader) = (valid, Read(new Tail(file, valid), path));
                for (var at = 0L; at < reader.Reference.Bytes; at += reader.ReadChunk(at).Length)
                {
                    valid = start + SnapshotChunk.OffsetOf(at / LogLimits.SnapshotChunkBytes);
                }

                valid = Math.Min(start + reader.FileBytes, file.Length);
            }
        }
        catch (LogFormatException)
        {
            // The transfer was interrupted here.
        }

        return valid;
    }

    /// <summary>Reads all snapshots and compares their checksums.</summary>
    /// <exception cref="LogFormatException">One is damaged.</exception>
    public void Verify()
    {
        Attachment?.Verify();
        foreach (var group in Groups)
        {
            group.Verify();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    private static SnapshotReader Read(IFile file, string path)
    {
        var bytes = new byte[SnapshotHeader.Bytes];
        return
            SnapshotHeader.TryRead(bytes.AsSpan(0, file.ReadAt(bytes, 0)), out var header) && header is { IsComplete: true, PartCount: 0 }
            ? new(file, path, header, store: null)
            : throw new LogFormatException($"{path} is not a backup");
    }

    /// <summary>A read-only view of a file from an offset on.</summary>
    private sealed class Tail(IFile all, long from) : IFile
    {
        public long Length => all.Length - from;

        public int ReadAt(Span<byte> destination, long offset) => all.ReadAt(destination, from + offset);

        public void WriteAt(ReadOnlySpan<byte> source, long offset) => throw new NotSupportedException();

        public void Sync() => throw new NotSupportedException();

        public void Dispose()
        {
            // The backup owns the file.
        }
    }
}
