using System.Numerics;

namespace Wetware.Core;

/// <summary>Allocates the arrays that can be as large as the largest message or log segment.</summary>
/// <remarks>
/// Near a heap limit, the garbage collector queues its free regions of large objects to be returned to the system, a few at a time. Until
/// then, they count towards the limit, but cannot be used. A stream of 8 MiB messages so fails to allocate with half of a 192 MiB heap
/// free. Only an aggressive collection returns them at once, so one is forced after a failed allocation, and at no other time.
/// </remarks>
internal static class LargeArrays
{
    /// <summary>A buffer that is reused doubles its size up to this many bytes, and then grows in steps of this size.</summary>
    private const int StepBytes = 1 << 20;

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

    private static byte[] Allocate(int length, bool isPinned, bool isZeroed)
    {
        try
        {
            return New();
        }
        catch (OutOfMemoryException)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            return New();
        }

        byte[] New() => isZeroed ? GC.AllocateArray<byte>(length, isPinned) : GC.AllocateUninitializedArray<byte>(length, isPinned);
    }
}
