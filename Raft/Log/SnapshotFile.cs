using Wetware.Raft.Log.Files;
using Wetware.Raft.Log.Format;

namespace Wetware.Raft.Log;

/// <summary>A copy of a snapshot's file in any folder: a backup. Checksums cover all of it.</summary>
public static class SnapshotFile
{
    /// <summary>Opens a complete snapshot.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="LogFormatException">The file is not a snapshot, or is incomplete.</exception>
    public static SnapshotReader Open(string path)
    {
        var file = DiskFileSystem.OpenToRead(path);
        try
        {
            var reader = Read(file, path);
            return reader.FileBytes == file.Length
                ? reader
                : throw new LogFormatException($"{path} has {file.Length} bytes instead of {reader.FileBytes}: it was cut");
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

    /// <summary>Returns the index of an incomplete snapshot, and how many of its bytes are valid.</summary>
    /// <returns>False if nothing can be reused.</returns>
    public static bool TryResume(string path, out ulong index, out long bytes)
    {
        (index, bytes) = (0, 0);
        using var file = DiskFileSystem.OpenToRead(path);
        if (file.Length < SnapshotHeader.Bytes)
        {
            return false;
        }

        SnapshotReader reader;
        try
        {
            reader = Read(file, path);
        }
        catch (LogFormatException)
        {
            return false;
        }

        var at = 0L;
        try
        {
            while (at < reader.Reference.Bytes)
            {
                at += reader.ReadChunk(at).Length;
            }
        }
        catch (LogFormatException)
        {
            // The transfer was interrupted here.
        }

        (index, bytes) = (reader.Metadata.Index.Value, SnapshotChunk.OffsetOf(at / LogLimits.SnapshotChunkBytes));
        return true;
    }

    private static SnapshotReader Read(IFile file, string path)
    {
        var bytes = new byte[SnapshotHeader.Bytes];
        return
            SnapshotHeader.TryRead(bytes.AsSpan(0, file.ReadAt(bytes, 0)), out var header) && header is { IsComplete: true, PartCount: 0 }
            ? new(file, path, header, store: null)
            : throw new LogFormatException($"{path} is not a backup");
    }
}
