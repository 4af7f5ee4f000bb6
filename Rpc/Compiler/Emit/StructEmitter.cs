using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>Writes a struct or group: a static class that contains its reader, its builder, and nested declarations.</summary>
internal sealed class StructEmitter(CodeWriter code, SymbolTable symbols, Symbol symbol)
{
    private readonly SchemaNode _node = symbol.Node;

    public void Emit(string access)
    {
        code.Blank();
        code.Summary(_node.IsGroup ? $"The group {symbol.Name}." : $"The struct {_node.Name}.", DocOf());
        code.Open($"{access} static class {symbol.Name}");
        code.Summary("The id of the type.");
        code.Line($"public const ulong TypeId = 0x{_node.Id:x16}UL;");
        var members = StructMembers.Of(symbol);
        EmitDefaults();
        if (_node.DiscriminantCount > 0)
        {
            EmitWhich(members);
        }

        new ReaderEmitter(code, symbols, symbol).Emit(members);
        new BuilderEmitter(code, symbols, symbol, members).Emit();
        if (PipelineEmitter.IsWanted(symbols, symbol))
        {
            new PipelineEmitter(code, symbols, symbol, members).Emit();
        }

        foreach (var nested in _node.Nested)
        {
            FileEmitter.Declaration(code, symbols, symbols.Inside(nested.Id, symbol), "public");
        }

        foreach (var member in members)
        {
            if (member.Field.IsGroup)
            {
                new StructEmitter(code, symbols, symbols.Inside(member.Field.GroupId, symbol)).Emit("public");
            }
        }

        code.Close();
    }

    // Returns the schema's comment on this struct or group. A group's comment is stored on the field that declares the group.
    private string? DocOf() =>
        (_node.IsGroup ? symbol.Parent?.Node.Fields.FirstOrDefault(field => field.GroupId == _node.Id)?.Doc : null) ?? _node.Doc;

    // Emits the default values of pointer fields outside the reader and builder types, so that each is created once even if those types are
    // generic.
    private void EmitDefaults()
    {
        foreach (var field in _node.Fields)
        {
            if (field.HasPointerDefault)
            {
                code.Blank();
                code.Line(
                    $"private static readonly {Runtime.PointerDefault} "
                        + $"{Runtime.DefaultName(field)} = new([{Literals.Bytes(field.Default.Segment())}]);"
                );
            }
        }
    }

    private void EmitWhich(IReadOnlyList<StructMember> members)
    {
        code.Blank();
        code.Summary($"The members of the union in {symbol.Name}. Other values come from a later version of the schema.");
        code.Open("public enum Which : ushort");
        foreach (var member in members)
        {
            if (member.Field.InUnion)
            {
                code.Member($"The member {member.Field.Name}.", $"{member.Tag} = {member.Field.Discriminant},", member.Field.Doc);
            }
        }

        code.Close();
    }
}
