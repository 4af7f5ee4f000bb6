using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>Names the generated members of a struct's fields.</summary>
internal static class StructMembers
{
    // Names that generated members must avoid: those of the members of every reader and builder, and those of every C# type.
    private static readonly string[] Reserved = ["Reader", "Builder", "Pipeline", "Raw", "Which", "AsReader", .. SymbolTable.ObjectMembers];

    /// <summary>
    /// The members in the order of the schema's text. The names of properties are assigned first, then the names with a prefix such as Has
    /// or Set. So in a clash, the property keeps its name.
    /// </summary>
    public static IReadOnlyList<StructMember> Of(Symbol symbol)
    {
        var fields = symbol.Node.Fields.OrderBy(f => f.CodeOrder).ToArray();
        var taken = new NameSet([.. Reserved, .. symbol.TypeParameterNames]);
        var tags = new NameSet([]);
        var names = Array.ConvertAll(fields, f => taken.Take(SymbolTable.NameOf(f.Name, f.Annotations)));
        var members = new StructMember[fields.Length];
        for (var i = 0; i < fields.Length; i++)
        {
            var field = fields[i];
            members[i] = new StructMember
            {
                Field = field,
                Name = names[i],
                Tag = field.InUnion ? tags.Take(SymbolTable.NameOf(field.Name, field.Annotations)) : "",
                Has = taken.Take("Has" + names[i]),
                Init = taken.Take("Init" + names[i]),
                Set = taken.Take("Set" + names[i]),
                Adopt = taken.Take("Adopt" + names[i]),
                Disown = taken.Take("Disown" + names[i]),
            };
        }

        return members;
    }
}
