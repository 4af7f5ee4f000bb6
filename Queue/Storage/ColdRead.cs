using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>
/// A range of a file that a query or a command needs, and that no cache has. The caller of <c>QueueMachine</c> fetches the range, and then
/// repeats its call.
/// </summary>
internal sealed class ColdRead(IStoredBytes file, long position, int length)
{
    /// <summary>
    /// The fetched bytes. They are published only when complete, because a read that has timed out may still finish on its thread.
    /// </summary>
    private volatile byte[]? _bytes;

    public bool IsFetched => _bytes is not null;

    /// <summary>
    /// Reads the range from the disk, blocking the calling thread, which can be any. Returns false if the file is damaged or deleted.
    /// </summary>
    public bool TryFetch()
    {
        var bytes = ByteArrays.Rent(length);
        try
        {
            file.Read(position, bytes.AsSpan(0, length));
            _bytes = bytes;
            return true;
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Reads the range if that needs no wait for the disk, and returns whether it did.</summary>
    public bool TryFetchCached()
    {
        var bytes = ByteArrays.Rent(length);
        if (!file.TryReadCached(position, bytes.AsSpan(0, length)))
        {
            ByteArrays.Return(bytes);
            return false;
        }

        _bytes = bytes;
        return true;
    }

    /// <summary>Copies the fetched bytes if the request is for this range. Files never change, so the bytes cannot be stale.</summary>
    public bool TryCopy(IStoredBytes source, long at, Span<byte> destination) =>
        source == file && at == position && destination.Length == length && IsFetched && _bytes.AsSpan(0, length).TryCopyTo(destination);

    public void Release()
    {
        if (_bytes is { } bytes)
        {
            _bytes = null;
            ByteArrays.Return(bytes);
        }
    }
}
