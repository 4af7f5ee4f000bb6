using System.Reflection.Emit;
using Wetware.Core;
using Wetware.Wasm.Binary;
using Wetware.Wasm.Runtime;

namespace Wetware.Wasm.Compile;

/// <summary>Emits throws and handlers. A handler is ordinary code that compares tags and branches.</summary>
internal sealed class ExceptionEmitter(
    ModuleDefinition module,
    FunctionFrame frame,
    OperandStack stack,
    MemoryEmitter memory,
    StopEmitter stops,
    int function
)
{
    private readonly Stack<Label> _handlers = [];

    /// <summary>The handler of the innermost open try_table; null if there is none.</summary>
    public Label? Handler => _handlers.Count > 0 ? _handlers.Peek() : null;

    private ILGenerator Il => frame.Il;

    /// <summary>Emits the handler of a try_table before its body. The IL stack must be empty.</summary>
    /// <param name="catches">The catch clauses of the try_table.</param>
    /// <param name="branch">Emits a branch to a label with copies of the top operands.</param>
    public void Open(CatchClause[] catches, Action<uint> branch)
    {
        var (body, handler, height) = (Il.DefineLabel(), Il.DefineLabel(), stack.Count);
        Il.Emit(OpCodes.Br, body);
        Il.MarkLabel(handler);
        stops.CheckStop();
        memory.AfterCall();
        foreach (var clause in catches)
        {
            var next = Il.DefineLabel();
            if (clause.Tag is { } tag)
            {
                Call(nameof(Thrown.Matches), (int)tag);
                Il.Emit(OpCodes.Brfalse, next);
                foreach (var type in module.TypeOfTag(tag).Parameters)
                {
                    Call(nameof(Thrown.Get), stack.Count - height, type);
                    stack.Push(type);
                    stack.Slots.SpillTop(1);
                }
            }

            frame.Context();
            Il.Emit(OpCodes.Call, Methods.Of(typeof(Thrown), nameof(Thrown.Take)));
            stack.Push(ValType.ExnRef);
            stack.Slots.SpillTop(1);
            stack.Truncate(stack.Count - (clause.PassesReference ? 0 : 1));
            branch(clause.Label);
            stack.Truncate(height);
            Il.MarkLabel(next);
        }

        Unwind();
        Il.MarkLabel(body);
        _handlers.Push(handler);
    }

    public void Close() => Invariant.Check(_handlers.TryPop(out _));

    public void Throw(in Instruction instruction)
    {
        stack.Slots.SpillFrom(0);
        if (instruction.Opcode == Op.ThrowRef)
        {
            stack.Emit(stack.Take());
            Call(nameof(Thrown.Resume), function);
        }
        else
        {
            var types = module.TypeOfTag(instruction.Index).Parameters;
            Call(nameof(Thrown.Create), (int)instruction.Index);
            for (var i = types.Length - 1; i >= 0; i--)
            {
                Invariant.Check(stack[0].Type == types[i]);
                stack.Emit(stack.Take());
                Call(nameof(Thrown.Put), i, types[i]);
            }
        }

        Unwind();
    }

    private void Unwind()
    {
        if (Handler is { } handler)
        {
            Il.Emit(OpCodes.Br, handler);
            return;
        }

        Call(nameof(Thrown.Escape), function);
        Il.Emit(OpCodes.Throw);
    }

    private void Call(string name, int number, ValType? generic = null)
    {
        var method = Methods.Of(typeof(Thrown), name);
        frame.Int(number);
        frame.Context();
        Il.Emit(OpCodes.Call, generic is { } type ? method.MakeGenericMethod(Results.IlType(type)) : method);
    }
}
