using Wetware.Core;

namespace Wetware.Host.Services.Machines.Runner;

/// <summary>A range of a snapshot's own file. Its disposal disposes of <c>snapshot</c>.</summary>
internal sealed class SnapshotRange(IStoredBytes snapshot, long start, int length) : IStoredBytes
{
    public long Length => length;

    public void Read(long position, Span<byte> destination) => snapshot.Read(start + position, destination);

    public void Dispose() => snapshot.Dispose();
}
