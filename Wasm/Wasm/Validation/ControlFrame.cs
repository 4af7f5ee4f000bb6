namespace Wetware.Wasm.Validation;

/// <summary>An open block.</summary>
/// <param name="Opcode">block, loop, if, else or try_table.</param>
/// <param name="Type">The parameters and results of the block.</param>
/// <param name="Height">The height of the operand stack at the start of the block, without the block's parameters.</param>
internal record struct ControlFrame(int Opcode, FunctionType Type, int Height)
{
    /// <summary>Whether the rest of the block is unreachable, so that its operand stack is polymorphic.</summary>
    public bool Unreachable { get; set; }
}
