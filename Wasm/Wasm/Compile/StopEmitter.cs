using System.Reflection;
using System.Reflection.Emit;
using Wetware.Wasm.Runtime;

namespace Wetware.Wasm.Compile;

/// <summary>
/// Emits the checks that end a guest when the host has stopped it or it has exhausted its stack. A stopped function returns zeros. Each
/// call is followed by a check, so no instruction uses those zeros.
/// </summary>
internal sealed class StopEmitter(FunctionFrame frame, int function)
{
    private static readonly FieldInfo StackLimit = typeof(InstanceContext).GetField(nameof(InstanceContext.StackLimit))!;
    private static readonly FieldInfo Interrupt = typeof(InstanceContext).GetField(nameof(InstanceContext.Interrupt))!;
    private static readonly FieldInfo MustYield = typeof(InstanceContext).GetField(nameof(InstanceContext.MustYield))!;

    private readonly Label _stopped = frame.Il.DefineLabel();
    private bool _isUsed;

    public LoopFloats Floats { get; } = new(frame.Il, frame.LocalTypes, Results.IlType, frame.LoadLocal, frame.StoreLocal);

    private ILGenerator Il => frame.Il;

    /// <summary>
    /// Emits the stack check at the start of a function. The check also ends a stopped guest, because stopping raises the stack limit above
    /// every frame.
    /// </summary>
    /// <param name="offset">Where the function starts.</param>
    /// <param name="further">
    /// An IL local with the number of further stack bytes that must be free below the current frame; null for none.
    /// </param>
    public void CheckStack(int offset, LocalBuilder? further = null)
    {
        var (probe, enough) = (Il.DeclareLocal(typeof(byte)), Il.DefineLabel());
        Address();
        Load(StackLimit);
        Il.Emit(OpCodes.Bge_Un, enough);
        Address();
        Call(Methods.Deepen, offset);
        Il.Emit(OpCodes.Brfalse, _stopped);
        Il.MarkLabel(enough);

        void Address()
        {
            Il.Emit(OpCodes.Ldloca, probe);
            Il.Emit(OpCodes.Conv_U);
            if (further is not null)
            {
                Il.Emit(OpCodes.Ldloc, further);
                Il.Emit(OpCodes.Sub);
            }
        }
    }

    /// <summary>Emits a check that leaves the function if the guest has been stopped. The IL stack must be empty.</summary>
    public void CheckStop()
    {
        Load(Interrupt);
        Il.Emit(OpCodes.Brtrue, _stopped);
    }

    /// <summary>
    /// Branches to the start of a loop unless the guest is stopped. A guest that has lost its time slice waits here first. The check is at
    /// the end of the loop, so that an iteration needs only one branch.
    /// </summary>
    public void Repeat(Label head)
    {
        Load(MustYield);
        Il.Emit(OpCodes.Brfalse, head);
        Floats.Save();
        frame.Context();
        Il.Emit(OpCodes.Call, Methods.Yield);
        Floats.Restore();
        Il.Emit(OpCodes.Brtrue, head);
        Il.Emit(OpCodes.Br, _stopped);
    }

    public void Finish(FunctionType type, int offset)
    {
        if (!_isUsed)
        {
            return;
        }

        Il.MarkLabel(_stopped);
        Call(Methods.Halt, offset);

        // This load keeps the JIT from turning the call to Halt into a tail jump. Halt measures the stack depth, which must include this
        // frame.
        Load(Interrupt);
        Il.Emit(OpCodes.Pop);
        if (type.Results is [var first, ..])
        {
            frame.Constant(new Operand(first, OperandKind.Constant));
        }

        Il.Emit(OpCodes.Ret);
    }

    public void Throw(MethodInfo method, int offset)
    {
        Call(method, offset);
        Il.Emit(OpCodes.Throw);
    }

    private void Call(MethodInfo method, int offset)
    {
        frame.Context();
        frame.Int(function);
        frame.Int(offset);
        Il.Emit(OpCodes.Call, method);
    }

    private void Load(FieldInfo field)
    {
        frame.Context();
        Il.Emit(OpCodes.Volatile);
        Il.Emit(OpCodes.Ldfld, field);
        _isUsed = true;
    }
}
