using Wetware.Protocol.Queues;

namespace Wetware.Queue;

/// <summary>Zeros that stand for lost payloads during a <see cref="Salvage"/>.</summary>
internal sealed class LostPayloads
{
    private byte[]? _zeros;

    public bool WasRead => _zeros is not null;

    /// <summary>The dead letters that were made of them.</summary>
    public HashSet<(int Queue, ulong Offset)> Copies { get; } = [];

    /// <exception cref="IOException">It is a block of a packed queue, whose content decides what later commands do.</exception>
    public ReadOnlySpan<byte> Read(int queue, int length) =>
        queue > 0
            ? (_zeros ??= new byte[QueueLimits.StoredBytesMax]).AsSpan(0, length)
            : throw new IOException("a damaged file has URLs of a crawl that the rest of the log needs");

    /// <summary>Called for each payload that is stored.</summary>
    public void Follow(int queue, ulong offset, ReadOnlySpan<byte> payload)
    {
        if (payload.Overlaps(_zeros))
        {
            Copies.Add((queue, offset));
        }
    }
}
