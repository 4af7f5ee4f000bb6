using Wetware.Core;

namespace Wetware.Queue.Applications.Records;

/// <summary>A chunk of records that is in memory. It stays readable after its disposal.</summary>
internal sealed class MemoryChunk(ReadOnlyMemory<byte> bytes) : IStoredBytes
{
    public long Length => bytes.Length;

    public void Read(long position, Span<byte> destination) => bytes.Span.Slice((int)position, destination.Length).CopyTo(destination);

    public void Dispose() { }
}
