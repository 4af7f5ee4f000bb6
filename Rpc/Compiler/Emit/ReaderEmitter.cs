using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>Writes the reader of a struct, and the getters of its builder.</summary>
internal sealed class ReaderEmitter(CodeWriter code, SymbolTable symbols, Symbol symbol, View view = View.Reader)
{
    private readonly TypeNames _types = new(symbols, symbol, view);

    public void Emit(IReadOnlyList<StructMember> members)
    {
        var self = Open($"Reads {symbol.Name}. Valid while its message is open.", "Views a struct as this type.");
        foreach (var member in members)
        {
            EmitGetter(member);
        }

        EmitToString($"{Runtime.Capnp}.ReaderText.Of(this)");
        EmitPrintFields(members);
        code.Line($"static {self} {Runtime.IStructReader}<{self}>.Wrap({Runtime.StructReader} raw) => new(raw);");
        code.Blank();
        code.Line($"static {self} {Runtime.IPointerReader}<{self}>.Read({Runtime.AnyReader} pointer) => new(pointer.GetStruct());");
        code.Close();
    }

    /// <summary>Opens the C# struct, writes the members that belong to no field, and returns its name.</summary>
    public string Open(string summary, string constructorSummary)
    {
        var (self, raw) = (view + TypeNames.ParameterList(symbol, view), Runtime.Type("Struct", view));
        code.Blank();
        code.Summary(summary);
        var printable = view == View.Reader ? $", {Runtime.Capnp}.IPrintable" : "";
        code.Open(
            $"public readonly struct {self} : {Runtime.Type("IStruct", view)}<{self}>{printable}",
            TypeNames.Constraints(symbol, view)
        );
        code.Line($"private readonly {raw} _raw;");
        code.Blank();
        code.Member(constructorSummary, $"public {view}({raw} raw) => _raw = raw;");
        code.Member("The struct without its type.", $"public {raw} Raw => _raw;");
        if (symbol.Node.DiscriminantCount > 0)
        {
            var which = $"{symbol.FullName}.Which";
            code.Member(
                "The active member of the union.",
                $"public {which} Which => ({which})_raw.GetUInt16({symbol.Node.DiscriminantOffset});"
            );
        }

        return self;
    }

    public void EmitGetter(StructMember member)
    {
        var field = member.Field;
        if (field.IsGroup)
        {
            var group = TypeNames.Own(symbols[field.GroupId], view);
            code.Member($"The group {field.Name}.", $"public {group} {member.Name} => new(_raw);", field.Doc);
            return;
        }

        if (field.Type.IsPointer)
        {
            var isSet = $"{Runtime.InThisArm(symbol.Node, field)}_raw.HasPointer({field.Offset})";
            code.Member($"Whether {field.Name} is set.", $"public bool {member.Has} => {isSet};");
        }

        if (field.Type.Kind != TypeKind.Void)
        {
            var type = _types.Of(field.Type, view);
            var value = field.Type.IsPointer ? Runtime.GetPointer(field, type, view) : Runtime.GetScalar(_types, field);
            code.Member($"The field {field.Name}.", $"public {type} {member.Name} => {value};", field.Doc);
        }
    }

    public void EmitToString(string value) =>
        code.Member("The content, for logs and debuggers.", $"public override string ToString() => {value};");

    private void EmitPrintFields(IReadOnlyList<StructMember> members)
    {
        code.Open($"void {Runtime.Capnp}.IPrintable.PrintFields(global::System.Action<string, object?> print)");
        foreach (var member in members)
        {
            var condition = member.Field switch
            {
                { InUnion: true } => $"if (_raw.GetUInt16({symbol.Node.DiscriminantOffset}) == {member.Field.Discriminant}) ",
                { IsGroup: false, Type.IsPointer: true } => $"if ({member.Has}) ",
                _ => "",
            };
            var value = member.Field switch
            {
                { IsGroup: false, Type.Kind: TypeKind.Void } => "null",
                { IsGroup: false, Type: { Kind: TypeKind.Interface } or { Any: AnyKind.Capability } } =>
                    $"_raw.GetPointer({member.Field.Offset})",
                _ => "this." + member.Name,
            };
            code.Line($"{condition}print({Literals.Text(member.Field.Name)}, {value});");
        }

        code.Close();
    }
}
