using Wetware.Wasm.Binary;

namespace Wetware.Wasm.Legacy;

/// <summary>
/// Finds the scopes (blocks) of a function that uses legacy exception handling, and checks their structure. This needs its own pass: a
/// try_table lists its handlers at its start, but a legacy try reveals them only after its body.
/// </summary>
internal static class ScopeReader
{
    /// <summary>Returns the scopes in the order of their starts. The first is the function.</summary>
    public static Queue<Scope> Read(ByteReader code)
    {
        var function = new Scope(Op.Block);
        function.Catcher = function;
        var (all, open, parts) = (new Queue<Scope>([function]), new List<Scope> { function }, 0);
        while (open.Count > 0)
        {
            var (at, opcode, top) = (code.Offset, code.U8(), open[^1]);
            switch (opcode)
            {
                case Op.Block or Op.Loop or Op.If or Op.Try or Op.TryTable:
                    Immediates.Skip(ref code, opcode);
                    var scope = new Scope(opcode);
                    scope.Catcher = opcode is Op.Try or Op.TryTable ? scope : top.Catcher;
                    all.Enqueue(scope);
                    open.Add(scope);
                    parts++;
                    break;
                case Op.Catch or Op.CatchAll:
                    Require(top is { Opcode: Op.Try, Handlers: not [.., (null, _)] }, at, "catch without a try, or after catch_all");
                    top.Handlers.Add((opcode == Op.Catch ? code.U32() : null, false));
                    top.Catcher = open[^2].Catcher;
                    parts++;
                    break;
                case Op.Delegate:
                    Require(top is { Opcode: Op.Try, Handlers: [] }, at, "delegate without a try, or after a catch");
                    open.RemoveAt(open.Count - 1);
                    top.Target = Labelled(open, ref code).Catcher!;
                    top.Target.IsTarget = true;
                    break;
                case Op.Rethrow:
                    var handlers = Labelled(open, ref code).Handlers;
                    Require(handlers.Count > 0, at, "invalid rethrow label");
                    handlers[^1] = (handlers[^1].Tag, true);
                    break;
                case Op.End:
                    open.RemoveAt(open.Count - 1);
                    break;
                default:
                    Immediates.Skip(ref code, opcode);
                    break;
            }

            if (parts > ModuleLimits.LegacyBlocksMax)
            {
                throw code.Limit(nameof(ModuleLimits.LegacyBlocksMax), ModuleLimits.LegacyBlocksMax);
            }
        }

        return code.AtEnd ? all : throw code.Malformed("code after the end of a function");
    }

    /// <summary>Reads a label index, and returns the open scope that it refers to.</summary>
    public static Scope Labelled(List<Scope> open, ref ByteReader code)
    {
        var (at, label) = (code.Offset, code.U32());
        Require(label < open.Count, at, "unknown label");
        return open[open.Count - 1 - (int)label];
    }

    private static void Require(bool condition, int offset, string fault)
    {
        if (!condition)
        {
            throw new ModuleException(ModuleFault.Invalid, offset, fault);
        }
    }
}
