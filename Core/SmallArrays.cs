using System.Numerics;
using Wetware.Core.Threading;

namespace Wetware.Core;

/// <summary>
/// The pool of small arrays. Their sizes are powers of two, and each size has its own limit. Each thread keeps a few arrays of each size,
/// which need no lock, and exchanges half of them at a time with the shared pool. Safe for concurrent use.
/// </summary>
internal static class SmallArrays
{
    /// <summary>Bytes of the largest small array.</summary>
    public const int BytesMax = BytesMin << (Sizes - 1);

    private const int BytesMin = 16;
    private const int Sizes = 11;

    /// <summary>
    /// The maximum number of arrays of one size that the pool keeps. It is about the number of RPC calls that a busy connection has in
    /// progress.
    /// </summary>
    private const int CountMax = 4096;

    /// <summary>
    /// The maximum bytes of kept arrays of one size. <see cref="TightBytesMax"/> applies while the heap is near its limit.
    /// </summary>
    private const int KeptBytesMax = 8 << 20;
    private const int TightBytesMax = 512 << 10;

    /// <summary>
    /// The maximum number of arrays of one size that a thread keeps. <c>OwnBytesMax</c> limits their total size, but one array is always
    /// allowed.
    /// </summary>
    private const int OwnMax = 16;
    private const int OwnBytesMax = 8 << 10;

    private static readonly ArrayShelf[] s_shelves = [.. Enumerable.Range(0, Sizes).Select(static _ => new ArrayShelf())];

    [ThreadStatic]
    private static Own[]? t_own;

    /// <summary>Returns an array of undefined content with at least <c>length</c> bytes.</summary>
    public static byte[] Rent(int length)
    {
        if (length == 0)
        {
            return [];
        }

        var size = SizeOf(length);
        ref var own = ref OwnOf(size);
        if (own.Count == 0 && (s_shelves[size].Count == 0 || (own.Count = s_shelves[size].Take(own.Arrays.AsSpan(0, own.Half))) == 0))
        {
            return GC.AllocateUninitializedArray<byte>(BytesMin << size);
        }

        var array = own.Arrays[--own.Count]!;
        own.Arrays[own.Count] = null;
        return array;
    }

    /// <summary>Takes back an array from <see cref="Rent"/>.</summary>
    public static void Return(byte[] array)
    {
        if (array.Length == 0)
        {
            return;
        }

        var size = SizeOf(array.Length);
        ref var own = ref OwnOf(size);
        Invariant.Check(array.Length == BytesMin << size && (own.Count == 0 || own.Arrays[own.Count - 1] != array));
        if (own.Count == own.Arrays.Length)
        {
            own.Count -= own.Half;
            Share(size, own.Arrays.AsSpan(own.Count));
        }

        own.Arrays[own.Count++] = array;
    }

    /// <summary>Releases the shared arrays to the garbage collector. Each thread keeps its own.</summary>
    public static void Clear()
    {
        foreach (var shelf in s_shelves)
        {
            _ = shelf.Clear();
        }
    }

    private static int SizeOf(int length) => BitOperations.Log2((uint)(length - 1) | (BytesMin - 1)) + 1 - BitOperations.Log2(BytesMin);

    private static ref Own OwnOf(int size)
    {
        ref var own = ref (t_own ??= new Own[Sizes])[size];
        own.Arrays ??= new byte[Math.Clamp(OwnBytesMax / (BytesMin << size), 1, OwnMax)][];
        return ref own;
    }

    /// <summary>
    /// Moves a thread's arrays to the shared pool for their size, or leaves them to the garbage collector if that pool is full.
    /// </summary>
    private static void Share(int size, Span<byte[]?> arrays)
    {
        var count = s_shelves[size].Count + arrays.Length;
        var bytes = count * (BytesMin << size);
        if (count <= CountMax && (bytes <= TightBytesMax || (!HeapRoom.Process.IsTight && bytes <= KeptBytesMax)))
        {
            s_shelves[size].Put(arrays);
        }

        arrays.Clear();
    }

    /// <summary>The arrays of one size that one thread keeps.</summary>
    private struct Own
    {
        public byte[]?[] Arrays;
        public int Count;

        public readonly int Half => (Arrays.Length + 1) / 2;
    }
}
