using System.Numerics;

namespace Wetware.Core;

/// <summary>Allocates the arrays that can be as large as the largest message or log segment.</summary>
/// <remarks>
/// Near a heap limit, the garbage collector queues its free regions of large objects to be returned to the system, a few at a time. Until
/// then, they count towards the limit, but cannot be used. A stream of 8 MiB messages so fails to allocate with half of a 192 MiB heap
/// free. Only an aggressive collection returns them at once. One is forced after a failed allocation, and before a large one that would
/// leave no room for small objects, because the code that allocates those cannot try again.
/// </remarks>
internal static class LargeArrays
{
    /// <summary>A buffer that is reused doubles its size up to this many bytes, and then grows in steps of this size.</summary>
    private const int StepBytes = 1 << 20;

    /// <summary>The bytes below the heap limit that large arrays leave for small objects.</summary>
    private const long HeadroomBytes = 16 << 20;

    /// <summary>A collection is forced early only if it can return this many bytes, or a full heap would get one per array.</summary>
    private const long ReturnedBytesMin = 8 << 20;

    /// <summary>Returns an array of undefined content.</summary>
    public static byte[] Allocate(int length, bool isPinned = false) => Allocate(length, isPinned, isZeroed: false);

    public static byte[] AllocateZeroed(int length, bool isPinned = false) => Allocate(length, isPinned, isZeroed: true);

    /// <summary>Returns a buffer of undefined content for at least <c>length</c> bytes, with some room for longer ones.</summary>
    public static byte[] AllocateRounded(int length) =>
        Allocate(
            length <= StepBytes ? (int)BitOperations.RoundUpToPowerOf2((uint)length) : (length + StepBytes - 1) / StepBytes * StepBytes
        );

    public static byte[] Copy(ReadOnlySpan<byte> bytes)
    {
        var copy = bytes.IsEmpty ? [] : Allocate(bytes.Length);
        bytes.CopyTo(copy);
        return copy;
    }

    /// <summary>Whether free memory must be returned to the system before an array is allocated.</summary>
    /// <param name="length">The bytes of the array.</param>
    /// <param name="kept">The bytes of the objects that the last collection has kept.</param>
    /// <param name="committed">The bytes that count towards the limit, with the free regions.</param>
    /// <param name="limit">The heap limit.</param>
    internal static bool NeedsRoom(int length, long kept, long committed, long limit) =>
        committed + length + HeadroomBytes > limit && committed - kept >= ReturnedBytesMin;

    private static void ReturnFreeMemory() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);

    private static byte[] Allocate(int length, bool isPinned, bool isZeroed)
    {
        if (length >= StepBytes && HeapRoom.Process.IsTight)
        {
            // These figures are of the last collection. What was allocated since may all have been committed anew.
            var last = GC.GetGCMemoryInfo();
            var kept = last.HeapSizeBytes - last.FragmentedBytes;
            var committed = last.TotalCommittedBytes + Math.Max(0, GC.GetTotalMemory(forceFullCollection: false) - kept);
            if (NeedsRoom(length, kept, committed, last.TotalAvailableMemoryBytes))
            {
                ReturnFreeMemory();
            }
        }

        try
        {
            return New();
        }
        catch (OutOfMemoryException)
        {
            ReturnFreeMemory();
            return New();
        }

        byte[] New() => isZeroed ? GC.AllocateArray<byte>(length, isPinned) : GC.AllocateUninitializedArray<byte>(length, isPinned);
    }
}
