using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>What is left of a file that fails its checksum, for one read. The hash of a record decides whether it is sound.</summary>
internal sealed class UnverifiedBytes(IStoredBytes file) : IStoredBytes
{
    public long Length => file.Length;

    /// <summary>Whether the file has the bytes that were asked for.</summary>
    public bool IsPresent { get; private set; }

    public void Read(long position, Span<byte> destination) => IsPresent = file.TryReadUnverified(position, destination);

    /// <summary>Does nothing, because the underlying file belongs to its chunk.</summary>
    public void Dispose() { }
}
