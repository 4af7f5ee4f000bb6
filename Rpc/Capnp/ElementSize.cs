namespace Wetware.Capnp;

/// <summary>The layout of the elements of a list (encoding specification, "Lists").</summary>
public enum ElementSize : byte
{
    /// <summary>No bits: a list of Void.</summary>
    Void = 0,

    /// <summary>One bit: a list of Bool.</summary>
    Bit = 1,

    /// <summary>One byte.</summary>
    Byte = 2,

    /// <summary>Two bytes.</summary>
    TwoBytes = 3,

    /// <summary>Four bytes.</summary>
    FourBytes = 4,

    /// <summary>Eight bytes, not a pointer.</summary>
    EightBytes = 5,

    /// <summary>One pointer.</summary>
    Pointer = 6,

    /// <summary>Inline structs of equal size. A tag word before the first states the size.</summary>
    InlineComposite = 7,
}
