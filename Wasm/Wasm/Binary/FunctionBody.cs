namespace Wetware.Wasm.Binary;

/// <summary>The code of a function, and its locals without the parameters.</summary>
internal sealed record FunctionBody(ValType[] Locals, ReadOnlyMemory<byte> Code, int Offset)
{
    /// <summary>The largest number of operands at any time. Set by the validation.</summary>
    public int OperandsMax { get; set; }
}
