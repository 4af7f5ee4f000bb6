namespace Wetware.Wasm.Compile;

/// <summary>An operand of the WebAssembly stack at compile time.</summary>
/// <param name="Type">Its type.</param>
/// <param name="Kind">Where the operand is.</param>
/// <param name="Index">The function's local; for a slot, the operand's depth.</param>
/// <param name="Bits">The constant.</param>
/// <param name="HighBits">The high half of a v128 constant.</param>
/// <param name="Pending">
/// The operation that must still be emitted for it, before it leaves the IL stack or is used by an instruction that cannot include the
/// operation.
/// </param>
internal readonly record struct Operand(
    ValType Type,
    OperandKind Kind,
    int Index = 0,
    ulong Bits = 0,
    ulong HighBits = 0,
    Pending Pending = Pending.Nothing
);
