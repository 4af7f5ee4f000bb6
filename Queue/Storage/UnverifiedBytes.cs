using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>Wraps a damaged file for one read that skips the file's checksum. The caller must verify the record by its own hash.</summary>
internal sealed class UnverifiedBytes(IStoredBytes file) : IStoredBytes
{
    public long Length => file.Length;

    /// <summary>Whether the file has the bytes that were asked for.</summary>
    public bool IsPresent { get; private set; }

    public void Read(long position, Span<byte> destination) => IsPresent = file.TryReadUnverified(position, destination);

    /// <summary>Does nothing, because the underlying file belongs to its chunk.</summary>
    public void Dispose() { }
}
