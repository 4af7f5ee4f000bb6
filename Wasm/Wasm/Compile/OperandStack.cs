using System.Reflection.Emit;

namespace Wetware.Wasm.Compile;

/// <summary>
/// The WebAssembly operand stack at compile time. Operands stay on the IL stack within a basic block, so that the JIT sees whole
/// expressions. Constants and locals are loaded only when they are used. At branches, all operands are in IL locals called slots
/// (<see cref="OperandSlots"/>). A pending operation is one whose emission is deferred, so that the next instruction can absorb it.
/// Invariant: the operands of kind Stack, bottom to top, are exactly the IL stack.
/// </summary>
internal sealed class OperandStack
{
    private readonly FunctionFrame _frame;
    private readonly List<Operand> _operands = [];

    public OperandStack(FunctionFrame frame)
    {
        _frame = frame;
        Slots = new OperandSlots(_operands, frame);
    }

    /// <summary>Moves operands into slots, which is needed before code that several paths reach.</summary>
    public OperandSlots Slots { get; }

    public int Count => _operands.Count;

    public Operand this[int fromTop] => _operands[_operands.Count - 1 - fromTop];

    /// <summary>
    /// The number of operands that belong to outer blocks. Inner code must not load them, because that would happen on only some paths.
    /// </summary>
    public int Floor { get; set; }

    private ILGenerator Il => _frame.Il;

    /// <summary>Adds the value of this type that the last emitted code left on the IL stack.</summary>
    public void Push(ValType type, Pending pending = Pending.Nothing) =>
        _operands.Add(new Operand(type, OperandKind.Stack, Pending: pending));

    public void PushConstant(ValType type, ulong bits, ulong high = 0) =>
        _operands.Add(new Operand(type, OperandKind.Constant, 0, bits, high));

    public void PushLocal(ValType type, int local)
    {
        Core.Invariant.Check(_frame.LocalTypes[local] == type);
        _operands.Add(new Operand(type, OperandKind.Local, local));
    }

    /// <summary>Adds an operand that is in the slot of its depth.</summary>
    public void PushSlot(ValType type) => _operands.Add(new Operand(type, OperandKind.Slot, _operands.Count));

    /// <summary>
    /// Emits code that puts the top <paramref name="count"/> operands on the IL stack, in order and without pending operations, and removes
    /// them from this compile-time stack.
    /// </summary>
    /// <param name="count">The number of operands.</param>
    /// <param name="alone">
    /// Whether the constants and locals below these operands must stay off the IL stack, because a branch follows.
    /// </param>
    public void Load(int count, bool alone = false)
    {
        Settle(count);
        Complete(count);
        LoadPending(count, alone);
    }

    /// <summary>
    /// Prepares the top operands for loading: spills them to slots if one that is not yet loaded lies below one that is on the IL stack.
    /// Spilling emits their pending operations, so look at <c>Pending</c> only afterwards.
    /// </summary>
    public void Settle(int count)
    {
        if (IsMixed(_operands.Count - count))
        {
            Slots.SpillFrom(_operands.Count - count);
        }
    }

    /// <summary>
    /// Like <see cref="Load"/>, for an instruction that accepts operands with pending operations. Call <see cref="Settle"/> first.
    /// </summary>
    public void LoadPending(int count, bool alone = false)
    {
        var first = _operands.Count - count;
        Core.Invariant.Check(count >= 0 && first >= Floor);
        if (count > 0 && !alone && _operands[first].Kind != OperandKind.Stack)
        {
            FlushBelow(first);
        }

        for (var i = first; i < _operands.Count; i++)
        {
            Slots.Emit(_operands[i]);
        }

        _operands.RemoveRange(first, count);
    }

    /// <summary>Whether one of the top <paramref name="count"/> operands has this pending operation.</summary>
    public bool AnyPending(int count, Pending pending)
    {
        for (var i = 0; i < count; i++)
        {
            if (this[i].Pending == pending)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Emits the pending operations of the top <paramref name="count"/> operands.</summary>
    public void Complete(int count)
    {
        var top = TopOnStack();
        for (var i = _operands.Count - count; i < _operands.Count; i++)
        {
            if (_operands[i].Pending == Pending.Nothing)
            {
                continue;
            }

            if (i == top)
            {
                Slots.CompleteTop(top);
            }
            else
            {
                Slots.SpillFrom(i);
                return;
            }
        }
    }

    /// <summary>
    /// Removes the top operand and returns it as a constant, local, slot or temporary, which can be loaded any number of times.
    /// </summary>
    public Value Take()
    {
        Complete(1);
        return TakePending();
    }

    /// <summary>Like <see cref="Take"/>, for an instruction that accepts an operand with a pending operation.</summary>
    public Value TakePending()
    {
        Core.Invariant.Check(_operands.Count > Floor);
        var operand = this[0];
        _operands.RemoveAt(_operands.Count - 1);
        if (operand.Kind != OperandKind.Stack)
        {
            return new Value(operand, null);
        }

        var temporary = _frame.Temporary(operand.Type);
        Il.Emit(OpCodes.Stloc, temporary);
        return new Value(operand, temporary);
    }

    public void Emit(in Value value)
    {
        if (value.Temporary is { } temporary)
        {
            Il.Emit(OpCodes.Ldloc, temporary);
        }
        else
        {
            Slots.Emit(value.Operand);
        }
    }

    /// <summary>Removes the top operand without using it.</summary>
    public void Drop()
    {
        Core.Invariant.Check(_operands.Count > Floor);
        if (this[0].Kind == OperandKind.Stack)
        {
            Il.Emit(OpCodes.Pop);
        }

        _operands.RemoveAt(_operands.Count - 1);
    }

    /// <summary>Removes operands down to a depth without emitting code, because the next code is unreachable.</summary>
    public void Truncate(int count)
    {
        Core.Invariant.Check(count >= 0 && count <= _operands.Count);
        _operands.RemoveRange(count, _operands.Count - count);
    }

    /// <summary>Pops the operands from the IL stack that a branch does not pass.</summary>
    public void PopRest()
    {
        for (var i = _operands.Count - 1; i >= 0; i--)
        {
            if (_operands[i].Kind == OperandKind.Stack)
            {
                Il.Emit(OpCodes.Pop);
            }
        }
    }

    private int TopOnStack()
    {
        var top = _operands.Count - 1;
        while (top >= 0 && _operands[top].Kind != OperandKind.Stack)
        {
            top--;
        }

        return top;
    }

    /// <summary>Whether, from this depth up, an operand that is not on the IL stack lies below one that is.</summary>
    private bool IsMixed(int first)
    {
        var waiting = false;
        for (var i = first; i < _operands.Count; i++)
        {
            if (_operands[i].Kind != OperandKind.Stack)
            {
                waiting = true;
            }
            else if (waiting)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Loads the constants and locals that lie directly below the operand at <c>first</c>, so that the next results can stay above them on
    /// the IL stack.
    /// </summary>
    private void FlushBelow(int first)
    {
        var start = first;
        while (start > Floor && _operands[start - 1].Kind is OperandKind.Constant or OperandKind.Local)
        {
            start--;
        }

        // Operands in slots could be loaded too, but branches need them to stay in the slots.
        for (var i = start; i < first; i++)
        {
            Slots.Emit(_operands[i]);
            _operands[i] = _operands[i] with { Kind = OperandKind.Stack };
        }
    }

    /// <summary>An operand that was taken off the stack.</summary>
    internal readonly record struct Value(Operand Operand, LocalBuilder? Temporary);
}
