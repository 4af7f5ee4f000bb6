namespace Wetware.Wasm.Runtime;

/// <summary>An exception tag, which identifies a kind of exception. Two tags are distinct even if they have the same type.</summary>
internal sealed class Tag(FunctionType type)
{
    public FunctionType Type => type;
}
