namespace Wetware.Wasm.Compile;

/// <summary>An operand of the WebAssembly stack at compile time.</summary>
/// <param name="Type">Its type.</param>
/// <param name="Kind">Where the operand is.</param>
/// <param name="Index">
/// For the kind Local, the index of the function's local. For a slot (an IL local that holds an operand), the slot's depth, counted from
/// the bottom of the stack.
/// </param>
/// <param name="Bits">The bits of a constant.</param>
/// <param name="HighBits">The high half of a v128 constant.</param>
/// <param name="Pending">
/// A deferred operation, such as a comparison with zero. It must be emitted before the operand leaves the IL stack, unless the instruction
/// that uses the operand can perform it too.
/// </param>
internal readonly record struct Operand(
    ValType Type,
    OperandKind Kind,
    int Index = 0,
    ulong Bits = 0,
    ulong HighBits = 0,
    Pending Pending = Pending.Nothing
);
