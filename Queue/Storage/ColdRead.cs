using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>A range of a file that a query needs, and that no cache has. Its caller reads it, and asks again.</summary>
internal sealed class ColdRead(IStoredBytes file, long position, int length)
{
    private byte[]? _bytes;

    /// <summary>Waits for the disk, on any thread. Returns false if the file is damaged or deleted.</summary>
    public bool TryFetch()
    {
        var bytes = ByteArrays.Rent(length);
        try
        {
            file.Read(position, bytes.AsSpan(0, length));
            _bytes = bytes;
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Answers a read, if it is for this range. Files never change, so the bytes are still valid.</summary>
    public bool TryCopy(IStoredBytes source, long at, Span<byte> destination) =>
        source == file && at == position && destination.Length == length && _bytes.AsSpan(0, length).TryCopyTo(destination);

    public void Release() => ByteArrays.Return(_bytes!);
}
