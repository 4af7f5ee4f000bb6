namespace Wetware.Wasm.Validation;

/// <summary>An open block.</summary>
/// <param name="Opcode">block, loop, if or else.</param>
/// <param name="Type">The parameters and results of the block.</param>
/// <param name="Height">The number of operands below the block, without its parameters.</param>
internal record struct ControlFrame(int Opcode, FunctionType Type, int Height)
{
    /// <summary>Whether the rest of the block is unreachable, so that its operand stack is polymorphic.</summary>
    public bool Unreachable { get; set; }
}
