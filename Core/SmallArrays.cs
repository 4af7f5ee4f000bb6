using System.Collections.Concurrent;
using System.Numerics;

namespace Wetware.Core;

/// <summary>
/// The pool of small arrays. Their sizes are powers of two, and each size has its own limit. Each thread keeps one
/// array of each size, which needs no synchronization. Safe for concurrent use.
/// </summary>
internal static class SmallArrays
{
    /// <summary>Bytes of the largest small array.</summary>
    public const int BytesMax = BytesMin << (Sizes - 1);

    private const int BytesMin = 16;
    private const int Sizes = 11;

    /// <summary>The most arrays of one size that the pool keeps. A busy connection has about as many calls in progress.</summary>
    private const int CountMax = 4096;

    /// <summary>
    /// The maximum bytes of kept arrays of one size. <see cref="TightBytesMax"/> applies while the heap is near its limit.
    /// </summary>
    private const int KeptBytesMax = 8 << 20;
    private const int TightBytesMax = 512 << 10;

    private static readonly Shelf[] s_shelves = [.. Enumerable.Range(0, Sizes).Select(static size => new Shelf(BytesMin << size))];

    [ThreadStatic]
    private static byte[]?[]? t_own;

    /// <summary>Returns an array of undefined content with at least <c>length</c> bytes.</summary>
    public static byte[] Rent(int length)
    {
        if (length == 0)
        {
            return [];
        }

        var size = SizeOf(length);
        if (t_own is { } own && own[size] is { } array)
        {
            own[size] = null;
            return array;
        }

        return s_shelves[size].TryTake() ?? GC.AllocateUninitializedArray<byte>(BytesMin << size);
    }

    /// <summary>Takes back an array from <see cref="Rent"/>.</summary>
    public static void Return(byte[] array)
    {
        if (array.Length == 0)
        {
            return;
        }

        var (size, own) = (SizeOf(array.Length), t_own ??= new byte[Sizes][]);
        Invariant.Check(array.Length == BytesMin << size && own[size] != array);
        if (own[size] is { } older)
        {
            s_shelves[size].Put(older);
        }

        own[size] = array;
    }

    /// <summary>Releases the shared arrays to the garbage collector. Each thread keeps its own.</summary>
    public static void Clear()
    {
        foreach (var shelf in s_shelves)
        {
            while (shelf.TryTake() is not null)
            {
                // The array is dropped, and so becomes garbage.
            }
        }
    }

    private static int SizeOf(int length) => BitOperations.Log2((uint)(length - 1) | (BytesMin - 1)) + 1 - BitOperations.Log2(BytesMin);

    /// <summary>The shared arrays of one size.</summary>
    private sealed class Shelf(int bytes)
    {
        private readonly ConcurrentQueue<byte[]> _arrays = [];
        private int _count;

        public byte[]? TryTake()
        {
            if (_arrays.TryDequeue(out var array))
            {
                Interlocked.Decrement(ref _count);
            }

            return array;
        }

        public void Put(byte[] array)
        {
            var count = Interlocked.Increment(ref _count);
            if (count <= CountMax && (count * bytes <= TightBytesMax || (!HeapRoom.Process.IsTight && count * bytes <= KeptBytesMax)))
            {
                _arrays.Enqueue(array);
            }
            else
            {
                Interlocked.Decrement(ref _count);
            }
        }
    }
}
