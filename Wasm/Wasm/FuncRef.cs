using Wetware.Wasm.Runtime;

namespace Wetware.Wasm;

/// <summary>A function with its instance: the value of a funcref. Emitted code calls functions through it.</summary>
internal sealed class FuncRef
{
    /// <summary>
    /// The address of the function's compiled method. Invariant: it takes <see cref="Context"/>, then the parameters of <see cref="Type"/>.
    /// </summary>
    internal readonly nint Code;

    /// <summary>The first argument of the code; keeps the code's assembly alive.</summary>
    internal readonly InstanceContext Context;

    /// <summary>
    /// <see cref="FunctionType.Key"/>, the number by which indirect calls compare types, copied here to save an indirection per call.
    /// </summary>
    internal readonly long Key;

    internal FuncRef(nint code, InstanceContext context, FunctionType type)
    {
        Code = code;
        Context = context;
        Key = type.Key;
        Type = type;
    }

    /// <summary>The type of the function.</summary>
    public FunctionType Type { get; }
}
