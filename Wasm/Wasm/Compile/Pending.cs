namespace Wetware.Wasm.Compile;

/// <summary>The operation that must still be emitted for an operand on the IL stack.</summary>
internal enum Pending
{
    /// <summary>Nothing: it is what it is.</summary>
    Nothing,

    /// <summary>
    /// An operation without effect. It hides a rotation that the JIT could otherwise compare with zero.
    /// </summary>
    Disguise,

    /// <summary>A comparison with zero. The IL stack contains the compared integer.</summary>
    IsZero,

    /// <summary>Like <see cref="IsZero"/>, for an integer of 64 bits.</summary>
    IsZero64,
}
