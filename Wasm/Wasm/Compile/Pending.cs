namespace Wetware.Wasm.Compile;

/// <summary>An operation on an operand of the IL stack whose emission is deferred, so that the next instruction can absorb it.</summary>
internal enum Pending
{
    /// <summary>No operation is pending.</summary>
    Nothing,

    /// <summary>
    /// The addition of a zero whose value the JIT does not know. It hides a rotation from the JIT, which miscompiles a rotation that is
    /// compared with zero.
    /// </summary>
    Disguise,

    /// <summary>A comparison with zero. The IL stack contains the compared integer.</summary>
    IsZero,

    /// <summary>Like <see cref="IsZero"/>, for an integer of 64 bits.</summary>
    IsZero64,
}
