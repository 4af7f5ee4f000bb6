using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;
using Wetware.Compiler.Request;

namespace Wetware.Compiler.Emit;

/// <summary>
/// Finds the base interfaces of an interface, with their type arguments expressed in the derived interface's type parameters.
/// </summary>
internal static class Inheritance
{
    /// <summary>
    /// All direct and indirect base interfaces, each once, in the order of the schema's text. Each comes after its own base interfaces.
    /// </summary>
    public static IReadOnlyList<(Symbol Interface, SchemaBrand Brand)> Of(SymbolTable symbols, Symbol symbol)
    {
        var found = new List<(Symbol Interface, SchemaBrand Brand)>();
        Collect(symbols, symbol, brand => brand, found, [symbol.Node.Id]);
        var all = found.Select(above => above.Interface).Append(symbol).SelectMany(above => above.Node.Superclasses);
        return all.Any(above => above.Id == symbol.Node.Id)
            ? throw new RequestException($"{symbol.Node.DisplayName} extends itself; for C#, move the common methods to another interface")
            : found;
    }

    private static void Collect(
        SymbolTable symbols,
        Symbol symbol,
        Func<SchemaBrand, SchemaBrand> lift,
        List<(Symbol, SchemaBrand)> found,
        HashSet<ulong> seen
    )
    {
        if (seen.Count > 1 + CompilerLimits.SuperclassesMax)
        {
            throw new RequestException(
                $"an interface extends {symbol.Node.DisplayName} and {CompilerLimits.SuperclassesMax} others; that is too many for C#"
            );
        }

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
