using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Emit;

namespace Wetware.Wasm.Runtime;

/// <summary>
/// An adapter that lets emitted code call a host's delegate as if it were a guest function. It takes a <see cref="HostContext"/> instead of
/// a guest function's context. There is one thunk per delegate type, and it is never unloaded.
/// </summary>
internal sealed class HostThunk
{
    private static readonly ConcurrentDictionary<Type, HostThunk> Known = new();

    private HostThunk(FunctionType type, nint code)
    {
        Type = type;
        Code = code;
    }

    public FunctionType Type { get; }

    public nint Code { get; }

    /// <exception cref="ArgumentException">The delegate has a parameter or result without a corresponding WebAssembly type.</exception>
    public static HostThunk Of(Type delegateType) => Known.GetOrAdd(delegateType, Make);

    private static HostThunk Make(Type delegateType)
    {
        var shape = DelegateShape.Of(delegateType);
        Type[] parameters = [typeof(HostContext), .. shape.ParameterTypes];
        var result = shape.ResultTypes.Length == 0 ? typeof(void) : shape.ResultTypes[0];
        var method = StubAssembly.Emit("host", delegateType, result, parameters, il => Body(il, shape));
        return new HostThunk(shape.Type, method.MethodHandle.GetFunctionPointer());
    }

    private static void Body(ILGenerator il, DelegateShape shape)
    {
        var returned = shape.Invoke.ReturnType == typeof(void) ? null : il.DeclareLocal(shape.Invoke.ReturnType);
        il.BeginExceptionBlock();
        il.Emit(OpCodes.Ldarg_0);
        il.Emit(OpCodes.Ldfld, Field(nameof(HostContext.Target)));
        if (shape.TakesInstance)
        {
            il.Emit(OpCodes.Ldarg_0);
            il.Emit(OpCodes.Ldfld, Field(nameof(HostContext.Caller)));
        }

        for (var i = 0; i < shape.ParameterTypes.Length; i++)
        {
            il.Emit(OpCodes.Ldarg, i + 1);
        }

        il.Emit(OpCodes.Callvirt, shape.Invoke);
        if (returned is not null)
        {
            il.Emit(OpCodes.Stloc, returned);
        }

        // Wrap an OverflowException of the host function. Unwrapped, it would be taken for an out-of-bounds memory access, which emitted
        // code signals with the same exception.
        il.BeginCatchBlock(typeof(OverflowException));
        il.Emit(
            OpCodes.Call,
            typeof(HostFunctionException).GetMethod(nameof(HostFunctionException.Wrap), BindingFlags.Static | BindingFlags.NonPublic)!
        );
        il.Emit(OpCodes.Throw);
        il.BeginExceptFilterBlock();
        il.Emit(OpCodes.Ldarg_0);
        il.Emit(OpCodes.Call, typeof(Trap).GetMethod(nameof(Trap.Defers))!);
        il.BeginCatchBlock(null);
        il.Emit(OpCodes.Ldarg_0);
        il.Emit(OpCodes.Call, typeof(Trap).GetMethod(nameof(Trap.Defer))!);
        il.EndExceptionBlock();
        if (returned is not null)
        {
            Results.Return(il, shape, returned);
        }

        il.Emit(OpCodes.Ret);
    }

    private static FieldInfo Field(string name) => typeof(HostContext).GetField(name)!;
}
