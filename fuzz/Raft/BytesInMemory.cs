using Wetware.Core;

namespace Wetware.Fuzz.Raft;

/// <summary>Stored bytes that are in memory. They must not be read after they were disposed of.</summary>
internal sealed class BytesInMemory(ReadOnlyMemory<byte> bytes) : IStoredBytes
{
    public bool IsDisposed { get; private set; }

    /// <summary>Reads everything, and disposes of the source.</summary>
    public static byte[] ReadAll(IStoredBytes source)
    {
        var all = new byte[source.Length];
        source.Read(0, all);
        source.Dispose();
        return all;
    }

    public long Length => bytes.Length;

    public void Read(long position, Span<byte> destination)
    {
        ObjectDisposedException.ThrowIf(IsDisposed, this);
        bytes.Span.Slice((int)position, destination.Length).CopyTo(destination);
    }

    public void Dispose() => IsDisposed = true;
}
