using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>Writes enums. At run time, a value that the schema does not name keeps its number.</summary>
internal static class EnumEmitter
{
    public static void Emit(CodeWriter code, Symbol symbol, string access)
    {
        code.Blank();
        code.Summary($"The enum {symbol.Node.Name}.", symbol.Node.Doc);
        code.Open($"{access} enum {symbol.Name} : ushort");
        var names = new NameSet([]);
        var chosen = new string[symbol.Node.Enumerants.Count];
        foreach (var enumerant in symbol.Node.Enumerants)
        {
            chosen[enumerant.Ordinal] = names.Take(SymbolTable.NameOf(enumerant.Name, enumerant.Annotations));
        }

        foreach (var enumerant in symbol.Node.Enumerants.OrderBy(e => e.CodeOrder))
        {
            code.Member($"The value {enumerant.Name}.", $"{chosen[enumerant.Ordinal]} = {enumerant.Ordinal},", enumerant.Doc);
        }

        code.Close();
    }
}
