using System.Runtime.CompilerServices;

namespace Wetware.Capnp;

/// <summary>A pointer word (encoding specification, "Structs", "Lists", "Inter-Segment Pointers", "Capabilities").</summary>
internal readonly struct WirePointer(ulong word)
{
    public const uint StructKind = 0;
    public const uint ListKind = 1;
    public const uint FarKind = 2;
    public const uint OtherKind = 3;

    public bool IsNull => word == 0;

    public uint Kind => (uint)word & 3;

    /// <summary>The signed distance in words from the end of the pointer to its target.</summary>
    public int Offset => (int)(uint)word >> 2;

    public int DataWords => (ushort)(word >> 32);

    public int PointerCount => (int)(word >> 48);

    public int StructWords => DataWords + PointerCount;

    public ElementSize ElementSize => (ElementSize)((uint)(word >> 32) & 7);

    /// <summary>The number of elements. For a list of inline structs, the number of words without the tag word.</summary>
    public int ListCount => (int)(word >> 35);

    // Inlined, because a call would take the address of this struct and so prevent the JIT from keeping it in a register.
    public bool IsByteList
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => (word & 0x0000_0007_0000_0003UL) == (ListKind | ((ulong)ElementSize.Byte << 32));
    }

    /// <summary>In the tag word before a list of inline structs: the number of elements.</summary>
    public int TagCount => (int)((uint)word >> 2);

    public bool IsDoubleFar => (word & 4) != 0;

    /// <summary>
    /// For a far (inter-segment) pointer: the words from the start of the target segment to the landing pad, which points to the object.
    /// </summary>
    public int FarOffset => (int)((uint)word >> 3);

    public uint FarSegment => (uint)(word >> 32);

    public bool IsCapability => (uint)word == OtherKind;

    public uint CapabilityIndex => (uint)(word >> 32);

    public static WirePointer Struct(int offset, int dataWords, int pointers) =>
        new((uint)(offset << 2) | ((ulong)(uint)dataWords << 32) | ((ulong)(uint)pointers << 48));

    public static WirePointer List(int offset, ElementSize size, int count) =>
        new((uint)(offset << 2) | ListKind | ((ulong)size << 32) | ((ulong)(uint)count << 35));

    public static WirePointer Far(int offset, uint segment, bool isDouble) =>
        new(((uint)offset << 3) | (isDouble ? 4u : 0u) | FarKind | ((ulong)segment << 32));

    public static WirePointer Capability(uint index) => new(OtherKind | ((ulong)index << 32));

    public static WirePointer Tag(int count, StructSize size) => Struct(count, size.DataWords, size.PointerCount);

    /// <summary>The same pointer with another offset.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public WirePointer At(int offset) => new((word & 0xFFFF_FFFF_0000_0003UL) | (uint)(offset << 2));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static WirePointer Load(byte[] bytes, int position) => new(Wire.Read<ulong>(bytes, position));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Store(byte[] bytes, int position) => Wire.Write(bytes, position, word);
}
