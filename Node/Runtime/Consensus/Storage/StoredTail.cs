using Wetware.Core;

namespace Wetware.Host.Consensus.Storage;

/// <summary>A view of stored bytes that leaves out a number of bytes at their start.</summary>
/// <param name="all">The bytes. Disposed of with this.</param>
/// <param name="from">The number of bytes that are left out.</param>
internal sealed class StoredTail(IStoredBytes all, long from) : IStoredBytes
{
    public long Length => all.Length - from;

    public void Read(long position, Span<byte> destination) => all.Read(from + position, destination);

    public bool TryReadUnverified(long position, Span<byte> destination) => all.TryReadUnverified(from + position, destination);

    public IStoredBytes? OpenPart(long position) => all.OpenPart(from + position);

    public void Dispose() => all.Dispose();
}
