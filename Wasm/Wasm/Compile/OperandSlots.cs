using System.Reflection.Emit;
using Wetware.Core;

namespace Wetware.Wasm.Compile;

/// <summary>
/// Moves the operands of an <see cref="OperandStack"/> from the IL stack to slots: IL locals, one for each depth (position from the bottom
/// of the stack) and type. Where several paths join, all of them have put their operands into the same slots. This class shares the list of
/// operands with the stack, and keeps the invariant that the operands of kind Stack are exactly the IL stack.
/// </summary>
internal sealed class OperandSlots(List<Operand> operands, FunctionFrame frame)
{
    private ILGenerator Il => frame.Il;

    /// <summary>Copies the operands that refer to a local into their slots. Called before the local changes.</summary>
    public void Detach(int local)
    {
        for (var i = 0; i < operands.Count; i++)
        {
            if (operands[i].Kind == OperandKind.Local && operands[i].Index == local)
            {
                ToSlot(i);
            }
        }
    }

    /// <summary>
    /// Clears the IL stack, and saves operands that refer to locals, before code that several paths reach. Constants may stay.
    /// </summary>
    /// <param name="exceptTop">This many top operands may stay on the IL stack, unless another operand below them is on it too.</param>
    public void SpillAll(int exceptTop = 0)
    {
        var below = operands.Count - exceptTop;
        if (HasStack(below))
        {
            SpillFrom(0);
        }

        for (var i = 0; i < below; i++)
        {
            if (operands[i].Kind == OperandKind.Local)
            {
                ToSlot(i);
            }
        }
    }

    /// <summary>Empties the IL stack, unless the top operand is the only one on it. Operands that refer to locals do not change.</summary>
    public void SpillBelowTop()
    {
        if (HasStack(operands.Count - 1))
        {
            SpillFrom(0);
        }
    }

    /// <summary>Moves the top operands from the IL stack to slots. Those below stay.</summary>
    public void SpillTop(int count) => SpillFrom(operands.Count - count);

    /// <summary>Moves the operands at depth <c>first</c> and above from the IL stack to their slots.</summary>
    public void SpillFrom(int first)
    {
        Invariant.Check(first >= 0 && first <= operands.Count);
        for (var i = operands.Count - 1; i >= first; i--)
        {
            if (operands[i].Kind == OperandKind.Stack)
            {
                CompleteTop(i);
                Il.Emit(OpCodes.Stloc, frame.Slot(i, operands[i].Type));
                operands[i] = operands[i] with { Kind = OperandKind.Slot, Index = i };
            }
        }
    }

    /// <summary>Puts the top <paramref name="count"/> operands, including constants, into the slots of their depth.</summary>
    public void SlotTop(int count)
    {
        SpillFrom(0);
        for (var i = operands.Count - count; i < operands.Count; i++)
        {
            ToSlot(i);
        }

        Invariant.Check(IsInPlace(count, operands.Count - count));
    }

    /// <summary>
    /// Emits the copy of the top operands to the slots from <paramref name="depth"/> on, where a label expects them. Does not remove them.
    /// </summary>
    public void CopyTop(int count, int depth)
    {
        var first = operands.Count - count;
        Invariant.Check(depth <= first);
        SpillFrom(0);
        for (var i = 0; i < count; i++)
        {
            var operand = operands[first + i];
            if (operand.Kind != OperandKind.Slot || operand.Index != depth + i)
            {
                Emit(operand);
                Il.Emit(OpCodes.Stloc, frame.Slot(depth + i, operand.Type));
            }
        }
    }

    /// <summary>Whether <see cref="CopyTop"/> would emit no code.</summary>
    public bool IsInPlace(int count, int depth)
    {
        for (var i = 0; i < count; i++)
        {
            var operand = operands[operands.Count - count + i];
            if (operand.Kind != OperandKind.Slot || operand.Index != depth + i)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Emits code that moves the top operands to the slots from <c>depth</c> on.</summary>
    public void MoveTop(int count, int depth)
    {
        var first = operands.Count - count;
        Invariant.Check(depth <= first);
        var all = true;
        for (var i = first; i < operands.Count; i++)
        {
            all &= operands[i].Kind == OperandKind.Stack;
        }

        if (!all)
        {
            CopyTop(count, depth);
            return;
        }

        for (var i = operands.Count - 1; i >= first; i--)
        {
            CompleteTop(i);
            Il.Emit(OpCodes.Stloc, frame.Slot(depth + i - first, operands[i].Type));
            operands[i] = operands[i] with { Kind = OperandKind.Slot, Index = depth + i - first };
        }

        Invariant.Check(IsInPlace(count, depth));
    }

    /// <summary>Emits the load of an operand. Emits no code if it is on the IL stack.</summary>
    public void Emit(in Operand operand)
    {
        switch (operand.Kind)
        {
            case OperandKind.Constant:
                frame.Constant(operand);
                break;
            case OperandKind.Local:
                frame.LoadLocal(operand.Index);
                break;
            case OperandKind.Slot:
                Il.Emit(OpCodes.Ldloc, frame.Slot(operand.Index, operand.Type));
                break;
            default:
                break;
        }
    }

    /// <summary>Emits the deferred operation, such as a comparison with zero, of the operand on top of the IL stack.</summary>
    public void CompleteTop(int i)
    {
        switch (operands[i].Pending)
        {
            case Pending.Disguise:
                frame.AddZero(operands[i].Type);
                break;
            case Pending.IsZero:
                Il.Emit(OpCodes.Ldc_I4_0);
                Il.Emit(OpCodes.Ceq);
                break;
            case Pending.IsZero64:
                Il.Emit(OpCodes.Ldc_I4_0);
                Il.Emit(OpCodes.Conv_I8);
                Il.Emit(OpCodes.Ceq);
                break;
            default:
                break;
        }

        operands[i] = operands[i] with { Pending = Pending.Nothing };
    }

    /// <summary>Whether any operand at a depth less than <c>below</c> is on the IL stack.</summary>
    private bool HasStack(int below)
    {
        for (var i = 0; i < below; i++)
        {
            if (operands[i].Kind == OperandKind.Stack)
            {
                return true;
            }
        }

        return false;
    }

    private void ToSlot(int i)
    {
        var operand = operands[i];
        if (operand.Kind == OperandKind.Slot && operand.Index == i)
        {
            return;
        }

        Invariant.Check(operand.Kind != OperandKind.Stack);
        Emit(operand);
        Il.Emit(OpCodes.Stloc, frame.Slot(i, operand.Type));
        operands[i] = operand with { Kind = OperandKind.Slot, Index = i };
    }
}
