using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>Finds the base interfaces of an interface, with their type arguments in terms of that interface.</summary>
internal static class Inheritance
{
    /// <summary>All base interfaces, each once, in the order of the schema's text, and after their own base interfaces.</summary>
    public static IReadOnlyList<(Symbol Interface, SchemaBrand Brand)> Of(SymbolTable symbols, Symbol symbol)
    {
        var found = new List<(Symbol, SchemaBrand)>();
        Collect(symbols, symbol, brand => brand, found, [symbol.Node.Id]);
        return found;
    }

    private static void Collect(
        SymbolTable symbols,
        Symbol symbol,
        Func<SchemaBrand, SchemaBrand> lift,
        List<(Symbol, SchemaBrand)> found,
        HashSet<ulong> seen
    )
    {
        foreach (var superclass in symbol.Node.Superclasses)
        {
            if (seen.Add(superclass.Id))
            {
                var brand = lift(superclass.Brand);
                var above = symbols[superclass.Id];
                Collect(symbols, above, brand.Substitute, found, seen);
                found.Add((above, brand));
            }
        }
    }
}
