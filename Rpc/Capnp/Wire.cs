using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Wetware.Capnp;

/// <summary>
/// Raw reads and writes at positions that the caller has checked. The format is little-endian, like all processors that .NET supports in
/// production.
/// </summary>
internal static class Wire
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static T Read<T>(byte[] bytes, int position)
        where T : unmanaged
    {
        Debug.Assert(position >= 0 && position + Unsafe.SizeOf<T>() <= bytes.Length);
        return Unsafe.ReadUnaligned<T>(ref Unsafe.AddByteOffset(ref MemoryMarshal.GetArrayDataReference(bytes), (uint)position));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Write<T>(byte[] bytes, int position, T value)
        where T : unmanaged
    {
        Debug.Assert(position >= 0 && position + Unsafe.SizeOf<T>() <= bytes.Length);
        Unsafe.WriteUnaligned(ref Unsafe.AddByteOffset(ref MemoryMarshal.GetArrayDataReference(bytes), (uint)position), value);
    }

    /// <summary>The bits of an element: 64 for a pointer, 0 for inline structs, whose size is in a tag word before them.</summary>
    public static int BitsOf(ElementSize size) =>
        size switch
        {
            ElementSize.Void => 0,
            ElementSize.Bit => 1,
            ElementSize.Byte => 8,
            ElementSize.TwoBytes => 16,
            ElementSize.FourBytes => 32,
            ElementSize.EightBytes or ElementSize.Pointer => 64,
            _ => 0,
        };

    /// <summary>The layout of a list of scalars of this many bytes.</summary>
    public static ElementSize SizeOf(int bytes) =>
        bytes switch
        {
            1 => ElementSize.Byte,
            2 => ElementSize.TwoBytes,
            4 => ElementSize.FourBytes,
            _ => ElementSize.EightBytes,
        };

    /// <summary>The number of words for this many bits.</summary>
    public static int WordsOfBits(long bits) => (int)((bits + 63) >> 6);
}
