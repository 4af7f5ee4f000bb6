namespace Wetware.Wasm.Runtime;

/// <summary>The kind of an exception. Two tags of one type are different.</summary>
internal sealed class Tag(FunctionType type)
{
    public FunctionType Type => type;
}
