namespace Wetware.Wasm;

/// <summary>The kinds of imports and exports. The numbers are those of the binary format.</summary>
internal enum ExternKind : byte
{
    /// <summary>A function.</summary>
    Function = 0,

    /// <summary>A table of references.</summary>
    Table = 1,

    /// <summary>A linear memory.</summary>
    Memory = 2,

    /// <summary>A global variable.</summary>
    Global = 3,

    /// <summary>The tag of an exception.</summary>
    Tag = 4,
}
