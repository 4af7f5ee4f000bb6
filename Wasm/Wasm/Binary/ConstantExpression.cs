namespace Wetware.Wasm.Binary;

/// <summary>A constant expression, which is usually a single instruction, and its offset in the module.</summary>
internal readonly record struct ConstantExpression(int Opcode, ulong Bits, ulong HighBits, uint Index, ValType Type, int Offset)
{
    /// <summary>The instructions of an expression that has several or none; otherwise null. <c>Opcode</c> is -1 if this is set.</summary>
    public List<ConstantExpression>? Steps { get; init; }

    public bool IsArithmetic => Opcode is (>= Op.I32Add and <= Op.I32Mul) or (>= Op.I64Add and <= Op.I64Mul);
}
