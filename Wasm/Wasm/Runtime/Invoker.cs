namespace Wetware.Wasm.Runtime;

/// <summary>Calls WebAssembly functions from the host, with the arguments and results in arrays.</summary>
internal static class Invoker
{
    public delegate void Stub(InstanceContext context, nint code, Value[] arguments, Value[] results);

    public static Value[] Call(Store store, FuncRef function, Value[] arguments)
    {
        Check(function.Type, arguments);
        var owner = function.Context.Instance ?? (function.Context as HostContext)?.Caller;
        Core.Invariant.Check(owner is not null);
        return Call(store, function, owner.Module.Code.Invoker(function.Type), arguments);
    }

    /// <exception cref="ArgumentException">A function of this type takes other arguments.</exception>
    public static void Check(FunctionType type, Value[] arguments)
    {
        if (arguments.Length != type.Parameters.Length)
        {
            throw new ArgumentException($"the function is {type}, but {arguments.Length} arguments are given", nameof(arguments));
        }

        for (var i = 0; i < arguments.Length; i++)
        {
            if (arguments[i].Type != type.Parameters[i])
            {
                throw new ArgumentException($"the function is {type}, but argument {i} is {arguments[i].Type}", nameof(arguments));
            }
        }
    }

    private static Value[] Call(Store store, FuncRef function, Stub stub, Value[] arguments)
    {
        var results = new Value[function.Type.Results.Length];
        store.Enter();
        try
        {
            stub(function.Context, function.Code, arguments, results);
        }
        catch (OverflowException fault)
        {
            throw GuestTrace.MemoryFault(fault);
        }
        finally
        {
            store.Leave();
        }

        store.ThrowIfHalted();
        return results;
    }
}
