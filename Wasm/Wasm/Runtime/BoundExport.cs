namespace Wetware.Wasm.Runtime;

/// <summary>The target object of a typed delegate that calls an exported function.</summary>
internal sealed class BoundExport(Store store, FuncRef function)
{
    public readonly Store Store = store;

    public readonly InstanceContext Context = function.Context;

    public readonly nint Code = function.Code;

    /// <summary>Keeps the code alive while a delegate can call it.</summary>
    public readonly FuncRef Function = function;
}
