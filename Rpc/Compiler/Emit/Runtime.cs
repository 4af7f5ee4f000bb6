using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;

namespace Wetware.Compiler.Emit;

/// <summary>The names by which generated code refers to the types and methods of Wetware.Capnp and Wetware.Rpc.</summary>
internal static class Runtime
{
    public const string Capnp = "global::Wetware.Capnp";
    public const string IPointerReader = Capnp + ".IPointerReader";
    public const string IPointerBuilder = Capnp + ".IPointerBuilder";
    public const string IStructReader = Capnp + ".IStructReader";
    public const string IStructBuilder = Capnp + ".IStructBuilder";
    public const string StructReader = Capnp + ".StructReader";
    public const string StructBuilder = Capnp + ".StructBuilder";
    public const string StructSize = Capnp + ".StructSize";
    public const string Void = Capnp + ".Void";
    public const string TextReader = Capnp + ".TextReader";
    public const string DataReader = Capnp + ".DataReader";
    public const string AnyReader = Capnp + ".PointerReader";
    public const string AnyBuilder = Capnp + ".PointerBuilder";
    public const string AnyListReader = Capnp + ".ListReader";
    public const string AnyListBuilder = Capnp + ".ListBuilder";
    public const string Rpc = "global::Wetware.Rpc";
    public const string StreamResultBuilder = Rpc + ".StreamResult.Builder";
    public const string Capability = "global::Wetware.Rpc.Capability";
    public const string Orphan = Capnp + ".Orphan";
    public const string PointerDefault = Capnp + ".PointerDefault";

    /// <summary>The reader or the builder of a family of types, such as <c>TextReader</c> or <c>TextBuilder</c>.</summary>
    public static string Type(string family, View view) => $"{Capnp}.{family}{view}";

    /// <summary>The expression that reads a scalar field.</summary>
    public static string GetScalar(TypeNames types, SchemaField field)
    {
        var fallback = field.Default.Bits == 0 ? "" : ", " + Literals.ExactScalar(field.Default);
        var get = $"_raw.Get{Accessor(field.Type.Kind)}({field.Offset}{fallback})";
        return field.Type.Kind == TypeKind.Enum ? $"({types.Scalar(field.Type)}){get}" : get;
    }

    /// <summary>The expression that writes <c>value</c> to a scalar field.</summary>
    public static string SetScalar(SchemaField field)
    {
        var fallback = field.Default.Bits == 0 ? "" : ", " + Literals.ExactScalar(field.Default);
        var value = field.Type.Kind == TypeKind.Enum ? "(ushort)value" : "value";
        return $"_raw.Set{Accessor(field.Type.Kind)}({field.Offset}, {value}{fallback})";
    }

    /// <summary>The expression that reads the target of a pointer field. For a builder, the target can be modified in place.</summary>
    public static string GetPointer(SchemaField field, string type, View view)
    {
        var pointer = $"_raw.GetPointer({field.Offset}{(field.HasPointerDefault ? ", " + DefaultName(field) : "")})";
        return type switch
        {
            AnyReader or AnyBuilder => pointer,
            StructReader => pointer + ".GetStruct()",
            AnyListReader or AnyListBuilder => pointer + ".GetList()",
            TextReader => pointer + ".GetText()",
            DataReader => pointer + ".GetData()",
            Capability when view == View.Builder => $"{Capability}.Read({pointer}.AsReader())",
            Capability => $"{Capability}.Read({pointer})",
            _ => $"{pointer}.Get<{type}>()",
        };
    }

    /// <summary>
    /// The name of the static field that holds a pointer field's default. It starts with an underscore, so it cannot clash with a name from
    /// a schema.
    /// </summary>
    public static string DefaultName(SchemaField field) => $"_{Identifiers.Camel(field.Name).TrimStart('@')}Default";

    /// <summary>
    /// The condition that a union member is active, followed by <c>&amp;&amp;</c>, so that the caller can append another condition. Empty
    /// outside unions.
    /// </summary>
    public static string InThisArm(SchemaNode node, SchemaField field) =>
        field.InUnion ? $"_raw.GetUInt16({node.DiscriminantOffset}) == {field.Discriminant} && " : "";

    private static string Accessor(TypeKind kind) => kind == TypeKind.Enum ? "UInt16" : kind.ToString();
}
