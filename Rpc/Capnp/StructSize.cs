namespace Wetware.Capnp;

/// <summary>The size of a struct.</summary>
/// <param name="DataWords">Words (8 bytes) of its data section.</param>
/// <param name="PointerCount">Pointers in its pointer section.</param>
public readonly record struct StructSize(ushort DataWords, ushort PointerCount)
{
    /// <summary>Both sections together, in words.</summary>
    public int TotalWords => DataWords + PointerCount;

    /// <summary>The smallest size that can hold a struct of this size and can hold one of the other size.</summary>
    public StructSize Union(StructSize other) => new(Math.Max(DataWords, other.DataWords), Math.Max(PointerCount, other.PointerCount));
}
