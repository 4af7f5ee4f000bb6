using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Rpc.Transport;

/// <summary>The bytes of one received message, with its segment table. Pooled. Its owner releases it once.</summary>
internal sealed class Frame
{
    private const int KeptBytesMin = 256;

    private static readonly ObjectPool<Frame> s_pool = new(Limits.PooledObjectsMax);

    /// <summary>The array for small messages, which stays with the frame. Large messages use the shared array pool.</summary>
    private byte[] _small = [];

    /// <summary>Memory that is at least <see cref="Length"/> long.</summary>
    public byte[] Bytes { get; private set; } = [];

    /// <summary>
    /// The size of the message in bytes. While the message is still arriving, the number of bytes that have been allocated for it.
    /// </summary>
    public int Length { get; private set; }

    /// <summary>Rents a frame whose memory is uninitialized.</summary>
    public static Frame Rent(int length)
    {
        var frame = s_pool.TryRent() ?? new Frame();
        Invariant.Check(frame.Length == 0);
        if (frame.Bytes.Length < length)
        {
            frame.Bytes = length <= Limits.FrameBytesKept ? frame._small = new byte[KeptBytes(length)] : ByteArrays.Rent(length);
        }

        frame.Length = length;
        return frame;
    }

    /// <summary>Gets more memory, and keeps the content.</summary>
    public void Grow(int length)
    {
        Invariant.Check(length > Length && Length > Limits.FrameBytesKept);
        if (Bytes.Length < length)
        {
            var grown = ByteArrays.Rent(length);
            Bytes.AsSpan(0, Length).CopyTo(grown);
            ByteArrays.Return(Bytes);
            Bytes = grown;
        }

        Length = length;
    }

    /// <summary>
    /// Passes ownership of the array to the caller, if it is from the pool <see cref="ByteArrays"/>; otherwise returns null. After a
    /// success, only <see cref="Release"/> may be called on the frame.
    /// </summary>
    public byte[]? TryTakeArray()
    {
        if (Bytes.Length <= Limits.FrameBytesKept)
        {
            return null;
        }

        var taken = Bytes;
        Bytes = _small;
        return taken;
    }

    /// <summary>Returns the frame and its memory to their pools.</summary>
    public void Release()
    {
        Invariant.Check(Length > 0);
        Length = 0;
        if (Bytes.Length > Limits.FrameBytesKept)
        {
            ByteArrays.Return(Bytes);
            Bytes = _small;
        }

        ByteArrays.Poison(_small);
        s_pool.Return(this);
    }

    // Rounds up to a power of two. Most frames of a program have similar sizes, so a pooled array soon fits all of them.
    private static int KeptBytes(int length) => (int)System.Numerics.BitOperations.RoundUpToPowerOf2((uint)Math.Max(length, KeptBytesMin));
}
