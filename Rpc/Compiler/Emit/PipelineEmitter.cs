using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>
/// Writes a struct's Pipeline type, which exposes the capabilities in results that have not arrived yet. Only structs that contain
/// capabilities have this type.
/// </summary>
internal sealed class PipelineEmitter(CodeWriter code, SymbolTable symbols, Symbol symbol, IReadOnlyList<StructMember> members)
{
    private readonly TypeNames _types = new(symbols, symbol, View.Reader);

    /// <summary>Whether a struct gets a Pipeline type.</summary>
    public static bool IsWanted(SymbolTable symbols, Symbol symbol) => IsWanted(symbols, symbol, []);

    public void Emit()
    {
        var self = "Pipeline" + TypeNames.ParameterList(symbol, View.Reader);
        code.Blank();
        code.Summary($"The capabilities in a {symbol.Name} that has not arrived yet.");
        code.Open($"public readonly struct {self} : {Runtime.Rpc}.IPipeline<{self}>", TypeNames.Constraints(symbol, View.Reader));
        code.Line($"private readonly {Runtime.Rpc}.Answer _answer;");
        code.Line($"private readonly {Runtime.Rpc}.PipelinePath _path;");
        code.Blank();
        code.Summary("The struct at a path of an answer's results.");
        code.Open($"public Pipeline({Runtime.Rpc}.Answer answer, {Runtime.Rpc}.PipelinePath path)");
        code.Line("_answer = answer;");
        code.Line("_path = path;");
        code.Close();
        foreach (var member in members)
        {
            EmitMember(member);
        }

        code.Line(
            $"static {self} {Runtime.Rpc}.IPipeline<{self}>.Of("
                + $"{Runtime.Rpc}.Answer answer, {Runtime.Rpc}.PipelinePath path) => new(answer, path);"
        );
        code.Close();
    }

    private static bool IsWanted(SymbolTable symbols, Symbol symbol, HashSet<ulong> seen)
    {
        if (!seen.Add(symbol.Node.Id))
        {
            return false;
        }

        foreach (var field in symbol.Node.Fields)
        {
            var inner =
                field.IsGroup ? field.GroupId
                : field.Type.Kind == TypeKind.Struct ? field.Type.TypeId
                : 0;
            if ((inner != 0 && IsWanted(symbols, symbols[inner], seen)) || (!field.IsGroup && IsCapability(field.Type, symbol)))
            {
                return true;
            }
        }

        return false;
    }

    // Whether a field counts as a capability. An unconstrained AnyPointer may be one, but it counts only in the structs that a method's
    // parameter or result list declares, because only those structs are certain to be used with the RPC runtime.
    private static bool IsCapability(SchemaType type, Symbol holder) =>
        type.Kind == TypeKind.Interface
        || (
            type.Kind == TypeKind.AnyPointer
            && (
                type.Any == AnyKind.Capability
                || (type.Any is AnyKind.Anything or AnyKind.Parameter or AnyKind.MethodParameter && IsOfMethod(holder))
            )
        );

    private static bool IsOfMethod(Symbol symbol) => symbol.Node.ScopeId == 0;

    private void EmitMember(StructMember member)
    {
        var field = member.Field;
        var summary = $"The field {field.Name}.";
        if (field.IsGroup)
        {
            var group = symbols[field.GroupId];
            if (IsWanted(symbols, group))
            {
                var type = $"{group.FullName}.Pipeline{TypeNames.ParameterList(group, View.Reader)}";
                Property(member, type, "new(_answer, _path)", summary);
            }
        }
        else if (field.Type.Kind == TypeKind.Struct && IsWanted(symbols, symbols[field.Type.TypeId]))
        {
            Property(member, _types.PipelineOf(field.Type), $"new(_answer, _path.Field({field.Offset}))", summary);
        }
        else if (field.Type.Kind == TypeKind.Interface)
        {
            Property(member, _types.Reader(field.Type), $"new(_answer.GetCapability(_path.Field({field.Offset})))", summary);
        }
        else if (IsCapability(field.Type, symbol))
        {
            Property(member, Runtime.Capability, $"_answer.GetCapability(_path.Field({field.Offset}))", summary);
        }
    }

    private void Property(StructMember member, string type, string value, string summary) =>
        code.Member(summary, $"public {type} {member.Name} => {value};", member.Field.Doc);
}
