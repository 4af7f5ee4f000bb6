using System.Reflection;
using System.Reflection.Emit;
using Wetware.Wasm.Runtime;

namespace Wetware.Wasm.Compile;

/// <summary>
/// Emits a stub for each function type that is called inside a try_table. The stub calls the function, catches a guest exception, and
/// stores it in the caller's instance context. So guest functions need no IL exception handlers, which would make the JIT keep their locals
/// in memory.
/// </summary>
internal sealed class CatchStubs(TypeBuilder home)
{
    private readonly Dictionary<FunctionType, MethodBuilder> _stubs = [];

    /// <summary>
    /// Returns the stub for a function type. It takes the callee's arguments, then the callee's code address and the caller's context.
    /// </summary>
    public MethodBuilder Of(FunctionType type) => _stubs.GetValueOrDefault(type) ?? (_stubs[type] = Emit(type));

    private MethodBuilder Emit(FunctionType type)
    {
        var (returned, parameters) = (Results.IlType(type), Results.IlParameters(type));
        var stub = home.DefineMethod(
            $"catch{_stubs.Count}",
            MethodAttributes.Static,
            returned,
            [.. parameters, typeof(nint), typeof(InstanceContext)]
        );
        stub.SetImplementationFlags(MethodImplAttributes.NoInlining);
        var il = stub.GetILGenerator();
        var result = returned == typeof(void) ? null : il.DeclareLocal(returned);
        il.BeginExceptionBlock();
        for (var i = 0; i <= parameters.Length; i++)
        {
            il.Emit(OpCodes.Ldarg, i);
        }

        il.EmitCalli(OpCodes.Calli, CallingConventions.Standard, returned, parameters, null);
        il.Emit(result is null ? OpCodes.Nop : OpCodes.Stloc_0);
        il.BeginExceptFilterBlock();
        il.Emit(OpCodes.Call, Methods.Of(typeof(Thrown), nameof(Thrown.IsIn)));
        il.BeginCatchBlock(null);
        il.Emit(OpCodes.Ldarg, parameters.Length + 1);
        il.Emit(OpCodes.Call, Methods.Of(typeof(Thrown), nameof(Thrown.Arrive)));
        il.EndExceptionBlock();
        il.Emit(result is null ? OpCodes.Nop : OpCodes.Ldloc_0);
        il.Emit(OpCodes.Ret);
        return stub;
    }
}
