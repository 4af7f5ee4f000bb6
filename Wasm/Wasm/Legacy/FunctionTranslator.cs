using Wetware.Core;
using Wetware.Wasm.Binary;

namespace Wetware.Wasm.Legacy;

/// <summary>
/// Rewrites one function from legacy exception handling (try, catch) to the standard form (try_table). A scope is one block of the original
/// code.
/// </summary>
/// <remarks>
/// <c>try A catch t B catch_all C end</c> becomes
/// <c>block block block try_table (catch t 0) (catch_all 1) A end br 2 end B br 1 end C end</c>.
/// For <c>rethrow</c>, the enclosing handler stores the exception in a new local, which <c>local.get</c> and <c>throw_ref</c> throw again.
/// <c>try A delegate</c> becomes <c>try_table (catch_all_ref L) A end</c>, and the body X of its target becomes
/// <c>block L X br 1 end throw_ref</c>.
/// </remarks>
internal sealed class FunctionTranslator(ModuleEditor editor, Declarations declared, Queue<Scope> scopes)
{
    private const byte CatchAllRef = 3;

    private readonly List<Scope> _open = [];

    // The number of open blocks in the new code.
    private int _depth;

    // The index of the next free local for holding a caught exception, and the index after the highest local used so far.
    private long _local;
    private long _localsEnd;

    /// <param name="body">The function, with its locals.</param>
    /// <param name="parameters">The number of its parameters.</param>
    public void Write(ByteReader body, uint parameters)
    {
        var code = body;
        var first = _local = _localsEnd = parameters + Immediates.Locals(ref code);
        var (start, groups) = (body.Offset, body.U32());
        editor.Cut(start, body.Offset);
        editor.Number(groups + 1L);
        editor.Copy(code.Offset);
        var added = editor.Blank();
        editor.Add((byte)ValType.ExnRef);
        Enter(scopes.Dequeue(), -1, code.Offset);
        while (!code.AtEnd)
        {
            Step(ref code);
        }

        Invariant.Check(_depth == 0 && _local == first && scopes.Count == 0);
        editor.Fill(added, _localsEnd - first);
    }

    private static long BlockType(ref ByteReader code)
    {
        var start = code;
        Immediates.Type(ref code);
        return start.S33();
    }

    private void Step(ref ByteReader code)
    {
        var (at, opcode) = (code.Offset, code.U8());
        switch (opcode)
        {
            case Op.Block or Op.Loop or Op.If or Op.TryTable:
                var type = BlockType(ref code);
                for (var clauses = opcode == Op.TryTable ? code.U32() : 0; clauses > 0; clauses--)
                {
                    Immediates.Numbers(ref code, code.U8() < 2 ? 1 : 0);
                    Relabel(ref code);
                }

                editor.Copy(code.Offset);
                Enter(scopes.Dequeue(), type, at);
                break;
            case Op.Try:
                Try(ref code, at);
                break;
            case Op.Catch or Op.CatchAll or Op.Delegate or Op.End:
                Immediates.Skip(ref code, opcode);
                editor.Cut(at, code.Offset);
                EndPart(_open[^1]);
                break;
            case Op.Rethrow:
                var local = ScopeReader.Labelled(_open, ref code).Local!.Value;
                editor.Cut(at, code.Offset);
                Emit(Op.LocalGet, local);
                editor.Add(Op.ThrowRef);
                break;
            case Op.Br or Op.BrIf or Op.BrTable or Op.BrOnNull or Op.BrOnNonNull:
                for (var labels = opcode == Op.BrTable ? code.U32() + 1L : 1; labels > 0; labels--)
                {
                    Relabel(ref code);
                }

                break;
            case Op.GcPrefix when Immediates.IsCastBranch(code):
                Immediates.Numbers(ref code, 2);
                Relabel(ref code);
                Immediates.Numbers(ref code, 2);
                break;
            default:
                Immediates.Skip(ref code, opcode);
                break;
        }
    }

    /// <summary>
    /// Opens nested blocks for a legacy try. From the outside in: one for the whole try, one for each handler from the last to the first,
    /// and a try_table for the body.
    /// </summary>
    private void Try(ref ByteReader code, int at)
    {
        var (scope, type) = (scopes.Dequeue(), BlockType(ref code));
        var (handlers, label) = (scope.Handlers, _depth);
        Invariant.Check(scope.Opcode == Op.Try);
        editor.Cut(at, code.Offset);
        if (handlers.Count > 0)
        {
            editor.Add(Op.Block);
            editor.Add(editor.Original[(at + 1)..code.Offset]);
            _depth++;
        }

        for (var i = handlers.Count - 1; i >= 0; i--)
        {
            OpenBlock(declared.Catching(type, handlers[i].Tag, handlers[i].IsRethrown, at));
        }

        editor.Add(Op.TryTable);
        editor.Add(editor.Original[(at + 1)..code.Offset]);
        editor.Number(scope.Target is null ? handlers.Count : 1);
        if (scope.Target is { } target)
        {
            Emit(CatchAllRef, _depth - 1 - target.Landing);
        }

        foreach (var (i, (tag, isRethrown)) in handlers.Index())
        {
            editor.Add((byte)((tag is null ? 2 : 0) + (isRethrown ? 1 : 0)));
            if (tag is not null)
            {
                editor.Number(tag.Value);
            }

            editor.Number(i);
        }

        Enter(scope, type, at);
        scope.Label = label;
    }

    /// <summary>Called after the instruction that opens the body of a scope.</summary>
    private void Enter(Scope scope, long type, int at)
    {
        _open.Add(scope);
        scope.Label = _depth++;
        if (scope.IsTarget)
        {
            scope.Landing = _depth;
            OpenBlock(declared.Catching(type, null, hasReference: true, at));
        }
    }

    /// <summary>Ends the body of a scope or a handler, and begins the next handler, if there is one.</summary>
    private void EndPart(Scope scope)
    {
        if (scope.Begun == 0)
        {
            editor.Add(scope.IsTarget ? [Op.Br, 1, Op.End, Op.ThrowRef, Op.End] : [Op.End]);
            _depth -= scope.IsTarget ? 2 : 1;
        }

        _local -= scope.Local is null ? 0 : 1;
        if (scope.Begun == scope.Handlers.Count)
        {
            editor.Add(scope.Begun > 0 ? [Op.End] : []);
            _depth -= scope.Begun > 0 ? 1 : 0;
            Invariant.Check(_depth == scope.Label);
            _open.RemoveAt(_open.Count - 1);
            return;
        }

        Emit(Op.Br, --_depth - scope.Label);
        editor.Add(Op.End);
        scope.Local = scope.Handlers[scope.Begun++].IsRethrown ? _local++ : null;
        if (scope.Local is { } local)
        {
            _localsEnd = Math.Max(_localsEnd, _local);
            Emit(Op.LocalSet, local);
        }
    }

    private void Relabel(ref ByteReader code)
    {
        var at = code.Offset;
        var label = _depth - 1 - ScopeReader.Labelled(_open, ref code).Label;
        editor.Cut(at, code.Offset);
        editor.Number(label);
    }

    private void OpenBlock(int type)
    {
        editor.Add(Op.Block);
        editor.Number(type, isSigned: true);
        _depth++;
    }

    private void Emit(byte opcode, long number)
    {
        editor.Add(opcode);
        editor.Number(number);
    }
}
