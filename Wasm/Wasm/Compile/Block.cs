using System.Reflection.Emit;

namespace Wetware.Wasm.Compile;

/// <summary>An open block at compile time.</summary>
internal sealed class Block(int opcode, FunctionType type, int height, Label target)
{
    /// <summary>block, loop, if, else or try_table.</summary>
    public int Opcode { get; set; } = opcode;

    public FunctionType Type { get; } = type;

    /// <summary>
    /// The height of the operand stack at the start of the block, without the block's parameters. A branch to the block stores its operands
    /// in the IL locals (slots) for the depths from here on.
    /// </summary>
    public int Height { get; } = height;

    /// <summary>The target of branches to the block.</summary>
    public Label Target { get; } = target;

    /// <summary>Where an if jumps to when its condition is zero.</summary>
    public Label Else { get; init; }

    /// <summary>Whether a branch to <see cref="Target"/> exists.</summary>
    public bool IsReached { get; set; }

    /// <summary>The types of the operands that a branch to the block passes.</summary>
    public ReadOnlySpan<ValType> LabelTypes => Opcode == Binary.Op.Loop ? Type.Parameters : Type.Results;
}
