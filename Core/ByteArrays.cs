using System.Buffers;
using System.Numerics;
using Wetware.Core.Threading;

namespace Wetware.Core;

/// <summary>
/// Lends byte arrays, and keeps returned ones for reuse. <see cref="ArrayPool{T}.Shared"/> keeps 32 arrays of each size for each processor.
/// That is too much after a burst of large messages, and too little for a stream of small ones. So this pool limits the total bytes that it
/// keeps, not the number of arrays. Small arrays (up to 16 KiB) are left to <c>SmallArrays</c>; the others are called large. Safe for
/// concurrent use.
/// </summary>
internal static class ByteArrays
{
    /// <summary>The maximum bytes that the pool keeps in large arrays. Further returned arrays are left to the garbage collector.</summary>
    public const long KeptBytesMax = 64L << 20;

    /// <summary>The maximum bytes that are kept in large arrays while the heap is near its limit.</summary>
    public const long TightBytesMax = 4L << 20;

    /// <summary>The number of array sizes between two powers of two. So an array is at most a quarter larger than requested.</summary>
    private const int StepsPerDoubling = 4;

    private static readonly bool s_poisons = AppContext.TryGetSwitch("Wetware.PoisonsBuffers", out var isOn) && isOn;
    private static readonly ArrayShelf?[] s_kept = new ArrayShelf?[ClassOf(Array.MaxLength) + 1];
    private static long s_keptBytes;

    /// <summary>The bytes of the large arrays that are kept now.</summary>
    public static long KeptBytes => Volatile.Read(ref s_keptBytes);

    /// <summary>
    /// Returns an array of undefined content with at least <c>length</c> bytes. Return it to the pool, or leave it to the garbage
    /// collector.
    /// </summary>
    public static byte[] Rent(int length)
    {
        if (length <= SmallArrays.BytesMax)
        {
            return SmallArrays.Rent(length);
        }

        var size = SizeFor(length);
        byte[]? array = null;
        if (ShelfOf(size).Take(new(ref array)) == 0)
        {
            return LargeArrays.Allocate(size);
        }

        Interlocked.Add(ref s_keptBytes, -size);
        return array!;
    }

    /// <summary>Takes back an array from <see cref="Rent"/>. There must be no other reference to it.</summary>
    public static void Return(byte[] array)
    {
        Poison(array);
        if (array.Length <= SmallArrays.BytesMax)
        {
            SmallArrays.Return(array);
            return;
        }

        Invariant.Check(array.Length == SizeFor(array.Length));
        var kept = Interlocked.Add(ref s_keptBytes, array.Length);
        if (kept <= TightBytesMax || (!HeapRoom.Process.IsTight && kept <= KeptBytesMax))
        {
            ShelfOf(array.Length).Put(array);
        }
        else
        {
            Interlocked.Add(ref s_keptBytes, -array.Length);
        }
    }

    /// <summary>
    /// Overwrites released memory if the runtime switch <c>Wetware.PoisonsBuffers</c> is on, so that tests notice its further use.
    /// </summary>
    public static void Poison(byte[] released)
    {
        if (s_poisons)
        {
            released.AsSpan().Fill(0xDD);
        }
    }

    /// <summary>Leaves all kept arrays to the garbage collector.</summary>
    public static void Clear()
    {
        SmallArrays.Clear();
        foreach (var shelf in s_kept)
        {
            Interlocked.Add(ref s_keptBytes, -(shelf?.Clear() ?? 0));
        }
    }

    private static ArrayShelf ShelfOf(int size) => LazyInitializer.EnsureInitialized(ref s_kept[ClassOf(size)], static () => new());

    /// <summary>
    /// Returns the index of the size class for a size from <see cref="SizeFor"/>: 20 KiB is class 56, 24 KiB is 57, and 40 KiB is 60.
    /// </summary>
    private static int ClassOf(int size)
    {
        var doublings = BitOperations.Log2((uint)size - 1);
        return (doublings * StepsPerDoubling) + ((size - 1 - (1 << doublings)) / ((1 << doublings) / StepsPerDoubling));
    }

    private static int SizeFor(int length)
    {
        var step = (int)(BitOperations.RoundUpToPowerOf2((uint)length) / 2 / StepsPerDoubling);
        return (int)Math.Min(((long)length + step - 1) / step * step, Array.MaxLength);
    }
}
