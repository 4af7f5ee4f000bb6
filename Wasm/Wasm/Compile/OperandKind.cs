namespace Wetware.Wasm.Compile;

/// <summary>Where the value of a WebAssembly operand is at this point of the emitted code.</summary>
internal enum OperandKind
{
    /// <summary>On the IL evaluation stack.</summary>
    Stack,

    /// <summary>It is a constant that has not been loaded.</summary>
    Constant,

    /// <summary>In a local that has not changed since the operand was created.</summary>
    Local,

    /// <summary>In the IL local (slot) that is reserved for operands of its stack depth and type.</summary>
    Slot,
}
