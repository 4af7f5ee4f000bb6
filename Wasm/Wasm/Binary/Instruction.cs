namespace Wetware.Wasm.Binary;

/// <summary>A decoded instruction. <see cref="Opcode"/> determines which fields are used.</summary>
internal struct Instruction
{
    /// <summary>One of <see cref="Op"/>, or a numeric or vector opcode.</summary>
    public int Opcode;

    /// <summary>The offset of its first byte in the module.</summary>
    public int Offset;

    /// <summary>The first index. For a memory access, the exponent of the alignment; for a select, the number of types.</summary>
    public uint Index;

    /// <summary>The second index: a lane, the source of a copy, or the comparison that the compiler fuses with a select.</summary>
    public uint Second;

    /// <summary>
    /// The bits of a constant. For a memory access, the offset; for a block, its type: a type index, or the negative code of a value type.
    /// </summary>
    public ulong Bits;

    /// <summary>The high half of a 128-bit constant or shuffle mask.</summary>
    public ulong HighBits;

    /// <summary>The labels of a br_table, the default last; null for other instructions.</summary>
    public uint[]? Labels;

    /// <summary>The clauses of a try_table.</summary>
    public CatchClause[]? Catches;

    /// <summary>The index of the memory that the instruction reads or writes.</summary>
    public uint Memory;

    /// <summary>The type in a ref.null or a typed select.</summary>
    public ValType Type;

    public readonly long BlockType => (long)Bits;
}
