using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>Writes the builder of a struct.</summary>
internal sealed class BuilderEmitter(CodeWriter code, SymbolTable symbols, Symbol symbol, IReadOnlyList<StructMember> members)
{
    private readonly TypeNames _types = new(symbols, symbol, View.Builder);
    private readonly ReaderEmitter _shared = new(code, symbols, symbol, View.Builder);

    public void Emit()
    {
        var node = symbol.Node;
        var self = _shared.Open(
            $"Writes {symbol.Name}. Valid until its message is reset or disposed.",
            "Views a struct as this type. It must have room for all fields."
        );
        foreach (var member in members)
        {
            EmitMember(member);
            code.Blank();
        }

        EmitAsReader();
        code.Line($"static {Runtime.StructSize} {Runtime.IStructBuilder}<{self}>.Size => new({node.DataWords}, {node.Pointers});");
        code.Blank();
        code.Line($"static {self} {Runtime.IStructBuilder}<{self}>.Wrap({Runtime.StructBuilder} raw) => new(raw);");
        code.Blank();
        code.Line(
            $"static {self} {Runtime.IPointerBuilder}<{self}>.Get({Runtime.AnyBuilder} pointer) "
                + $"=> new(pointer.GetStruct(new({node.DataWords}, {node.Pointers})));"
        );
        code.Close();
    }

    // A builder does not know the reader types of its struct's type parameters. So the generated AsReader takes them as type arguments.
    private void EmitAsReader()
    {
        var own = symbol.Parameters.Where(p => !p.OfInterface).Select(p => p.Name + "Reader").ToArray();
        var arguments = symbol.Parameters.SelectMany(p =>
            p.OfInterface ? [p.Name + "Reader", p.Name + "Builder"] : (string[])[p.Name + "Reader"]
        );
        code.Summary("A reader of the current content.");
        code.Method(
            $"public {symbol.FullName}.Reader{TypeNames.List(arguments)} AsReader{TypeNames.List(own)}()",
            own.Select(name => TypeNames.Constraint(name, View.Reader)),
            "new(_raw.AsReader())"
        );
        _shared.EmitToString($"AsReader{TypeNames.List(own.Select(_ => Runtime.AnyReader))}().ToString()");
    }

    private void EmitMember(StructMember member)
    {
        var field = member.Field;
        if (field.IsGroup)
        {
            EmitGroup(member);
        }
        else if (field.Type.IsPointer)
        {
            _shared.EmitGetter(member);
            EmitPointerSetters(member, _types.Of(field.Type, View.Builder));
            EmitOrphans(member);
        }
        else if (field.Type.Kind == TypeKind.Void)
        {
            if (field.InUnion)
            {
                code.Summary($"Selects {field.Name} in the union.", field.Doc);
                code.Line($"public void {member.Set}() => {SetTag(member)};");
            }
        }
        else
        {
            EmitScalar(member);
        }
    }

    private void EmitScalar(StructMember member)
    {
        var field = member.Field;
        code.Summary($"The field {field.Name}.", field.Doc);
        code.Open($"public {_types.Scalar(field.Type)} {member.Name}");
        code.Line($"get => {Runtime.GetScalar(_types, field)};");
        if (field.InUnion)
        {
            code.Open("set");
            code.Line(SetTag(member) + ";");
            code.Line(Runtime.SetScalar(field) + ";");
            code.Close();
        }
        else
        {
            code.Line($"set => {Runtime.SetScalar(field)};");
        }

        code.Close();
    }

    private void EmitGroup(StructMember member)
    {
        var field = member.Field;
        var group = symbols[field.GroupId];
        var type = TypeNames.Own(group, View.Builder);
        _shared.EmitGetter(member);
        if (!field.InUnion)
        {
            return;
        }

        code.Blank();
        code.Summary($"Selects {field.Name} in the union and clears the group.", field.Doc);
        code.Open($"public {type} {member.Init}()");
        code.Line(SetTag(member) + ";");
        foreach (var clear in GroupSlots.Clear(symbols, group))
        {
            code.Line(clear);
        }

        code.Line("return new(_raw);");
        code.Close();
    }

    private void EmitPointerSetters(StructMember member, string type)
    {
        var pointer = $"_raw.GetPointer({member.Field.Offset})";
        switch (member.Field.Type.Kind)
        {
            case TypeKind.Text:
                Setter(member, "global::System.ReadOnlySpan<char> value", pointer + ".SetText(value)", "Copies text into the field.");
                Setter(member, "global::System.ReadOnlySpan<byte> value", pointer + ".SetText(value)", "Copies UTF-8 text into the field.");
                break;
            case TypeKind.Data:
                Setter(member, "global::System.ReadOnlySpan<byte> value", pointer + ".SetData(value)", "Copies bytes into the field.");
                Init(member, type, "int count", $"{pointer}.Init<{type}>(count)", "Creates new data of zeros.");
                break;
            case TypeKind.List:
                Setter(member, $"{_types.Reader(member.Field.Type)} value", pointer + ".Set(value)", "Copies a list in.");
                Init(member, type, "int count", $"{pointer}.Init<{type}>(count)", "Creates a new list of zeros.");
                break;
            case TypeKind.Struct:
                Setter(member, $"{_types.Reader(member.Field.Type)} value", pointer + ".Set(value.Raw)", "Copies a struct in.");
                Init(member, type, "", $"{pointer}.Init<{type}>()", "Creates a new struct of zeros.");
                break;
            case TypeKind.Interface:
                Setter(
                    member,
                    $"{type} value",
                    $"{Runtime.Capability}.Write({pointer}, value.Capability)",
                    "Sets the capability. The message adds a reference."
                );
                break;
            default:
                EmitAnySetters(member, pointer);
                break;
        }
    }

    private void EmitOrphans(StructMember member)
    {
        if (member.Field.Type.Kind == TypeKind.Interface || member.Field.Type.Any == AnyKind.Capability)
        {
            return;
        }

        var pointer = $"_raw.GetPointer({member.Field.Offset})";
        Setter(
            member,
            $"{Runtime.Orphan} value",
            pointer + ".Adopt(value)",
            "Attaches an orphan of this message, without a copy.",
            member.Adopt
        );
        code.Member(
            "Detaches the object. Attach it elsewhere or dispose it.",
            $"public {Runtime.Orphan} {member.Disown}() => {pointer}.Disown();"
        );
    }

    private void EmitAnySetters(StructMember member, string pointer)
    {
        if (member.Field.Type.Any == AnyKind.Capability)
        {
            Setter(
                member,
                $"{Runtime.Capability} value",
                $"{Runtime.Capability}.Write({pointer}, value)",
                "Sets the capability. The message adds a reference."
            );
            return;
        }

        code.Summary("Clears the pointer and returns it, so that it can be set to an object of any type.");
        code.Open($"public {Runtime.AnyBuilder} {member.Init}()");
        if (member.Field.InUnion)
        {
            code.Line(SetTag(member) + ";");
        }

        code.Line($"var pointer = {pointer};");
        code.Line("pointer.Clear();");
        code.Line("return pointer;");
        code.Close();
    }

    private void Setter(StructMember member, string parameter, string call, string summary, string? name = null) =>
        Mutator(member, "void", $"{name ?? member.Set}({parameter})", call, summary);

    private void Init(StructMember member, string type, string parameter, string value, string summary) =>
        Mutator(member, type, $"{member.Init}({parameter})", value, summary);

    /// <summary>Writes a method that changes a field. For a union member, the generated method sets the union's tag first.</summary>
    private void Mutator(StructMember member, string type, string signature, string value, string summary)
    {
        code.Summary(summary);
        if (member.Field.InUnion)
        {
            code.Open($"public {type} {signature}");
            code.Line(SetTag(member) + ";");
            code.Line(type == "void" ? $"{value};" : $"return {value};");
            code.Close();
        }
        else
        {
            code.Method($"public {type} {signature}", [], value);
        }
    }

    private string SetTag(StructMember member) => $"_raw.SetUInt16({symbol.Node.DiscriminantOffset}, {member.Field.Discriminant})";
}
