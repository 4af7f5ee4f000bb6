using System.Reflection;
using System.Reflection.Emit;
using Wetware.Wasm.Binary;
using Wetware.Wasm.Runtime;

namespace Wetware.Wasm.Compile;

/// <summary>
/// Estimates an upper bound of a function's stack frame before the JIT compiles it. A function checks for stack overflow only after its
/// frame has been allocated, so the frame must fit in the head-room, the spare stack below the guest's stack limit. For larger frames, a
/// separate method checks the stack first.
/// </summary>
internal static class FrameEstimate
{
    /// <summary>
    /// The largest frame in bytes without a separate check. <see cref="GuestThread.HeadroomBytes"/> has room for many frames of this size.
    /// </summary>
    public const int UncheckedBytesMax = 64 << 10;

    // The frame bytes that are assumed for each local and parameter: the size of the widest type, v128.
    private const int SlotBytes = 16;

    // The frame bytes of one operand position, which has an IL local for each type that it ever holds: 16 for a vector, and 8 each for four
    // number types and two reference types.
    private const int OperandBytes = 64;

    // The frame bytes that are assumed for the JIT's temporaries, per byte of WebAssembly code. Measured for .NET 10 on x64 in bytes of
    // frame per byte of code, with functions that keep every intermediate result alive: i32 0.6, i64 1.5, f64 2.0, vectors 4.0 (12,004
    // bytes of repeated local.get, v128.not and local.tee gave a frame of 48,016 bytes).
    private const int BytesPerCodeByte = 4;

    public static int Bytes(FunctionType type, FunctionBody body) =>
        ((type.Parameters.Length + body.Locals.Length) * SlotBytes)
        + (body.OperandsMax * OperandBytes)
        + (body.Code.Length * BytesPerCodeByte);

    /// <summary>
    /// Emits a method that traps if the stack has no room for the measured stack frame of <paramref name="inner"/>, and otherwise calls it.
    /// </summary>
    public static void EmitCheck(
        TypeBuilder home,
        ILGenerator il,
        FunctionType type,
        MethodBuilder inner,
        int frame,
        int function,
        int offset
    )
    {
        var (stops, bytes) = (new StopEmitter(new FunctionFrame(il, type, []), function), il.DeclareLocal(typeof(int)));
        il.Emit(OpCodes.Ldsflda, home.DefineField("frame" + inner.Name, typeof(int), FieldAttributes.Static));
        il.Emit(OpCodes.Ldftn, EmitEntry(home, type, inner));
        il.Emit(OpCodes.Ldc_I4, frame);
        il.Emit(OpCodes.Call, typeof(FrameMeter).GetMethod(nameof(FrameMeter.Bytes))!);
        il.Emit(OpCodes.Stloc, bytes);
        stops.CheckStack(offset, bytes);
        for (var i = 0; i <= type.Parameters.Length; i++)
        {
            il.Emit(OpCodes.Ldarg, i);
        }

        il.Emit(OpCodes.Tailcall);
        il.Emit(OpCodes.Call, inner);
        il.Emit(OpCodes.Ret);
        stops.Finish(type, offset);
    }

    /// <summary>Emits a method that calls <paramref name="inner"/> with zeros, for <see cref="FrameMeter"/>.</summary>
    private static MethodBuilder EmitEntry(TypeBuilder home, FunctionType type, MethodBuilder inner)
    {
        var entry = home.DefineMethod("enter" + inner.Name, MethodAttributes.Static, typeof(void), [typeof(InstanceContext)]);
        var il = entry.GetILGenerator();
        il.Emit(OpCodes.Ldarg_0);
        foreach (var parameter in type.Parameters)
        {
            il.Emit(OpCodes.Ldloc, il.DeclareLocal(Results.IlType(parameter)));
        }

        il.Emit(OpCodes.Call, inner);
        if (type.Results.Length > 0)
        {
            il.Emit(OpCodes.Pop);
        }

        il.Emit(OpCodes.Ret);
        return entry;
    }
}
