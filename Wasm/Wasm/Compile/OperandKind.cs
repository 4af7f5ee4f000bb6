namespace Wetware.Wasm.Compile;

/// <summary>Where an operand is.</summary>
internal enum OperandKind
{
    /// <summary>On the IL evaluation stack.</summary>
    Stack,

    /// <summary>It is a constant that has not been loaded.</summary>
    Constant,

    /// <summary>In a local that has not changed since the operand was created.</summary>
    Local,

    /// <summary>In the slot of its depth and type.</summary>
    Slot,
}
