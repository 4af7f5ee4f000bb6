namespace Wetware.Wasm.Binary;

/// <summary>A decoded instruction. <see cref="Opcode"/> determines which fields are used.</summary>
internal struct Instruction
{
    /// <summary>One of <see cref="Op"/>, or a numeric or vector opcode.</summary>
    public int Opcode;

    /// <summary>The offset of its first byte in the module.</summary>
    public int Offset;

    /// <summary>
    /// The first index among the immediates, such as that of a local, function or label. For a memory access, log2 of the alignment; for a
    /// select, the number of types.
    /// </summary>
    public uint Index;

    /// <summary>
    /// The second immediate: a lane, the table of an indirect call or table.init, or the source of a copy. For a select, the comparison
    /// that the compiler fuses with it.
    /// </summary>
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
