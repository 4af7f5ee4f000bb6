namespace Wetware.Wasm.Runtime;

/// <summary>The emitted code of a module.</summary>
internal sealed unsafe class ModuleCode
{
    private readonly nint[] _entryPoints;
    private readonly Dictionary<FunctionType, Invoker.Stub> _invokers = [];
    private readonly Dictionary<FunctionType, string> _invokerNames;

    public ModuleCode(
        Type type,
        int functions,
        int resultsMax,
        IReadOnlyList<string> entryMethods,
        Dictionary<FunctionType, string> invokers,
        List<int> unoptimised
    )
    {
        Type = type;
        ResultsMax = resultsMax;
        Unoptimised = unoptimised;
        _invokerNames = invokers;
        Core.Invariant.Check(functions >= 0 && resultsMax > 0);
        _entryPoints = new nint[functions];
        fixed (nint* entries = _entryPoints)
        {
            foreach (var name in entryMethods)
            {
                ((delegate* <nint*, void>)type.GetMethod(name)!.MethodHandle.GetFunctionPointer())(entries);
            }
        }
    }

    /// <summary>The type whose static methods are the functions.</summary>
    public Type Type { get; }

    /// <summary>The largest number of results of a function type in the module.</summary>
    public int ResultsMax { get; }

    /// <summary>The size of the functions in bytes of IL.</summary>
    public long IlBytes { get; init; }

    /// <summary>The indices of the functions that are too large for the JIT to optimise.</summary>
    public List<int> Unoptimised { get; }

    /// <summary>
    /// Returns the address of a function's code. Only the start function and the functions that can be referenced have one: those that are
    /// exported, in a segment, or used in ref.func.
    /// </summary>
    public nint EntryPoint(int function)
    {
        Core.Invariant.Check(_entryPoints[function] != 0);
        return _entryPoints[function];
    }

    public Invoker.Stub Invoker(FunctionType type)
    {
        lock (_invokers)
        {
            if (!_invokers.TryGetValue(type, out var stub))
            {
                stub = Type.GetMethod(_invokerNames[type])!.CreateDelegate<Invoker.Stub>();
                _invokers.Add(type, stub);
            }

            return stub;
        }
    }
}
