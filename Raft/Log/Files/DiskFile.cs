using Microsoft.Win32.SafeHandles;
using Wetware.Core.Files;

namespace Wetware.Raft.Log.Files;

/// <summary>A file of a real disk.</summary>
internal sealed class DiskFile(SafeFileHandle handle, string path, DiskThrottle? throttle = null) : IFile
{
    // A second handle that bypasses the kernel's cache. Its writes are on disk when they return. Null if the system does not support it.
    private SafeFileHandle? _direct;
    private bool _isDirectTried;
    private bool _isDisposed;
    private FileLink? _link;

    // The bytes that were written since a throttled write last paused.
    private long _stepped;

    public long Length => RandomAccess.GetLength(handle);

    /// <summary>
    /// Converts an access-denied error to an <see cref="IOException"/>, so that the log handles it like any other disk failure.
    /// </summary>
    public static IOException Denied(string path, UnauthorizedAccessException failure) =>
        new($"{path}: permission denied; the user that runs this node must be able to write there", failure);

    public int ReadAt(Span<byte> destination, long offset)
    {
        var total = 0;
        while (total < destination.Length)
        {
            var read = RandomAccess.Read(handle, destination[total..], offset + total);
            if (read == 0)
            {
                break;
            }

            total += read;
        }

        return total;
    }

    public void WriteAt(ReadOnlySpan<byte> source, long offset) => Write(handle, source, offset);

    public void Sync() => DiskSync.SyncData(handle, path);

    public unsafe void WriteDurably(ReadOnlySpan<byte> source, long offset)
    {
        throttle?.BeginWrite(source.Length);
        try
        {
            // The memory is pinned from the check of its address to the end of the write.
            fixed (byte* start = source)
            {
                if (!NativeDisk.IsAligned((nint)start, source.Length, offset) || !TryWriteDirect(source, offset))
                {
                    WriteAt(source, offset);
                    Sync();
                }
            }
        }
        finally
        {
            throttle?.EndWrite();
        }
    }

    void IFile.WriteThrottled(ReadOnlySpan<byte> source, long offset) => WriteInSteps(handle, source, offset, throttle);

    void IFile.WriteUncached(ReadOnlySpan<byte> source, long offset, bool isThrottled)
    {
        using var direct = NativeDisk.TryOpenDirect(handle, syncs: false);
        try
        {
            WriteInSteps(direct ?? handle, source, offset, isThrottled ? throttle : null);
        }
        catch (IOException failure) when (NativeDisk.IsRefused(failure))
        {
            WriteInSteps(handle, source, offset, isThrottled ? throttle : null);
        }
    }

    public void Shorten(long length)
    {
        try
        {
            RandomAccess.SetLength(handle, length);
        }
        catch (UnauthorizedAccessException failure)
        {
            throw Denied(path, failure);
        }
    }

    public void Deallocate(long offset) => NativeDisk.PunchHole(handle, offset, Length - offset);

    /// <summary>Whether a file name currently refers to this open file. The file may have been renamed since it was opened.</summary>
    public bool IsLinked(string folder, string name) => (_link?.Name == name ? _link : _link = new FileLink(handle, folder, name)).IsIntact;

    public void Dispose()
    {
        _direct?.Dispose();
        if (Interlocked.Exchange(ref _isDisposed, true))
        {
            return;
        }

        if (FileLink.IsDeleted(handle) && Length >= DeletedFile.LargeBytes)
        {
            DeletedFile.Close(handle, path, throttle);
        }
        else
        {
            handle.Dispose();
        }
    }

    private void WriteInSteps(SafeFileHandle to, ReadOnlySpan<byte> source, long offset, DiskThrottle? limit)
    {
        while (!source.IsEmpty)
        {
            var step = limit?.StepBytes ?? int.MaxValue;
            var piece = source[..Math.Min(step, source.Length)];
            Write(to, piece, offset);
            source = source[piece.Length..];
            offset += piece.Length;
            _stepped += piece.Length;
            if (_stepped >= step)
            {
                // The last, partial page is left out of the writeback, because the next write may add to it.
                NativeDisk.StartWriteback(to, 0, offset & -Environment.SystemPageSize);
                _stepped = 0;
                limit?.Pause();
            }
        }
    }

    private bool TryWriteDirect(ReadOnlySpan<byte> source, long offset)
    {
        if (!_isDirectTried)
        {
            _isDirectTried = true;
            _direct = NativeDisk.TryOpenDirect(handle, syncs: true);
        }

        if (_direct is null)
        {
            return false;
        }

        try
        {
            Write(_direct, source, offset);
            return true;
        }
        catch (IOException failure) when (NativeDisk.IsRefused(failure))
        {
            // The alignment that a disk requires is only known when it rejects a write. A rejected write has no effect.
            _direct.Dispose();
            _direct = null;
            return false;
        }
    }

    private void Write(SafeFileHandle to, ReadOnlySpan<byte> source, long offset)
    {
        try
        {
            RandomAccess.Write(to, source, offset);
        }
        catch (IOException failure) when (DiskSync.IsFull(failure))
        {
            throw new DiskFullException($"no room for {source.Length} bytes at {offset} of {path}", failure);
        }
        catch (UnauthorizedAccessException failure)
        {
            throw Denied(path, failure);
        }
        catch (ArgumentOutOfRangeException failure)
        {
            // .NET throws this when the write exceeds the system's limit on the size of files.
            throw new IOException($"{path} cannot grow: {failure.Message}", failure);
        }
    }
}
