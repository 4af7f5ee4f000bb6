using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>Finds the fields of a group, to clear them when the group is selected in a union.</summary>
internal static class GroupSlots
{
    /// <summary>
    /// Returns the statements that clear every field and union tag of the group and its nested groups. Fields that share memory are cleared
    /// once.
    /// </summary>
    public static IEnumerable<string> Clear(SymbolTable symbols, Symbol group)
    {
        var statements = new SortedSet<string>(StringComparer.Ordinal);
        Collect(symbols, group, statements);
        return statements;
    }

    private static void Collect(SymbolTable symbols, Symbol group, SortedSet<string> statements)
    {
        if (group.Node.DiscriminantCount > 0)
        {
            statements.Add($"_raw.SetUInt16({group.Node.DiscriminantOffset}, 0);");
        }

        foreach (var field in group.Node.Fields)
        {
            if (field.IsGroup)
            {
                Collect(symbols, symbols.Inside(field.GroupId, group), statements);
            }
            else if (field.Type.IsPointer)
            {
                statements.Add($"_raw.ClearPointer({field.Offset});");
            }
            else if (field.Type.Bits is > 0 and var bits)
            {
                statements.Add(bits == 1 ? $"_raw.SetBool({field.Offset}, false);" : $"_raw.SetUInt{bits}({field.Offset}, 0);");
            }
        }
    }
}
