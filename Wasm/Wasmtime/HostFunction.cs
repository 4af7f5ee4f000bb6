using System.Collections.Concurrent;
using System.Reflection.Emit;
using Wetware.Wasm;
using Wetware.Wasm.Runtime;

namespace Wetware.Wasmtime;

/// <summary>Calls a typed delegate with Wasmtime's raw values: slots of 16 bytes that hold the arguments, and then the results.</summary>
internal sealed class HostFunction(Delegate target)
{
    private const int SlotBytes = 16;

    private static readonly ConcurrentDictionary<Type, Thunk> s_thunks = new();

    // Emitted at the first call, because programs import many functions that they never call.
    private Thunk? _thunk;

    private delegate void Thunk(Delegate target, IInstance caller, nint slots);

    public void Call(IInstance caller, nint slots) => (_thunk ??= s_thunks.GetOrAdd(target.GetType(), Emit))(target, caller, slots);

    private static Thunk Emit(Type delegateType)
    {
        var shape = DelegateShape.Of(delegateType);
        var method = new DynamicMethod(
            "host",
            null,
            [typeof(Delegate), typeof(IInstance), typeof(nint)],
            typeof(HostFunction),
            skipVisibility: true
        );
        var il = method.GetILGenerator();
        il.Emit(OpCodes.Ldarg_0);
        if (shape.TakesInstance)
        {
            il.Emit(OpCodes.Ldarg_1);
        }

        for (var i = 0; i < shape.ParameterTypes.Length; i++)
        {
            Slot(il, i);
            Results.Indirect(il, shape.Type.Parameters[i], store: false);
        }

        il.Emit(OpCodes.Callvirt, shape.Invoke);
        if (shape.ResultTypes.Length > 0)
        {
            il.Emit(OpCodes.Stloc, il.DeclareLocal(shape.Invoke.ReturnType));
        }

        for (var i = 0; i < shape.ResultTypes.Length; i++)
        {
            Slot(il, i);
            il.Emit(OpCodes.Ldloc_0);
            if (shape.ReturnsTuple)
            {
                il.Emit(OpCodes.Ldfld, shape.Invoke.ReturnType.GetField($"Item{i + 1}")!);
            }

            Results.Indirect(il, shape.Type.Results[i], store: true);
        }

        il.Emit(OpCodes.Ret);
        return method.CreateDelegate<Thunk>();
    }

    private static void Slot(ILGenerator il, int index)
    {
        il.Emit(OpCodes.Ldarg_2);
        il.Emit(OpCodes.Ldc_I4, index * SlotBytes);
        il.Emit(OpCodes.Add);
    }
}
