using Wetware.Compiler.Model;
using Wetware.Compiler.Naming;
using Wetware.Compiler.Request;

namespace Wetware.Compiler.Emit;

/// <summary>The C# names of schema types inside one generated C# type.</summary>
/// <param name="symbols">All declarations.</param>
/// <param name="self">The declaration that the C# type is generated for.</param>
/// <param name="view">The kind of that C# type.</param>
internal sealed class TypeNames(SymbolTable symbols, Symbol self, View view)
{
    /// <summary>The type parameters of the method that is being generated, by index, without the suffixes Reader and Builder.</summary>
    public IReadOnlyList<string> MethodParameters { get; init; } = [];

    /// <summary>The C# type parameter list of a declaration, such as <c>&lt;TKey, TValue&gt;</c>; empty if there are none.</summary>
    public static string ParameterList(Symbol symbol, View view) => List(Parameters(symbol, view).Select(one => one.Name));

    /// <summary>The constraints on a declaration's C# type parameters, one <c>where</c> clause each.</summary>
    public static IEnumerable<string> Constraints(Symbol symbol, View view) =>
        Parameters(symbol, view).Select(one => Constraint(one.Name, one.Side));

    public static string Constraint(string name, View side) => $"where {name} : {Runtime.Type("IPointer", side)}<{name}>";

    /// <summary>Type names in angle brackets; empty if there are none.</summary>
    public static string List(IEnumerable<string> names) => string.Join(", ", names) is [_, ..] all ? $"<{all}>" : "";

    /// <summary>
    /// The name of a declaration's generated type of one kind (reader, builder or client), such as <c>global::N.Map.Reader&lt;TKey,
    /// TValue&gt;</c>.
    /// </summary>
    public static string Own(Symbol symbol, View view) => NameOf(symbol, view) + ParameterList(symbol, view);

    /// <summary>The C# type that reads a schema type.</summary>
    public string Reader(SchemaType type) => Of(type, View.Reader);

    /// <summary>The C# type that reads or builds a schema type.</summary>
    public string Of(SchemaType type, View wanted) =>
        type.Kind switch
        {
            TypeKind.Text => Runtime.Type("Text", wanted),
            TypeKind.Data => Runtime.Type("Data", wanted),
            TypeKind.List => ListOf(type.Element!, wanted),
            TypeKind.Struct => Reference(type.TypeId, type.Brand, wanted),
            TypeKind.Interface => Reference(type.TypeId, type.Brand, View.Pair),
            TypeKind.AnyPointer => Any(type, wanted),
            _ => Scalar(type),
        };

    /// <summary>The C# type of a scalar or enum.</summary>
    public string Scalar(SchemaType type) =>
        type.Kind switch
        {
            TypeKind.Void => Runtime.Void,
            TypeKind.Bool => "bool",
            TypeKind.Int8 => "sbyte",
            TypeKind.Int16 => "short",
            TypeKind.Int32 => "int",
            TypeKind.Int64 => "long",
            TypeKind.UInt8 => "byte",
            TypeKind.UInt16 => "ushort",
            TypeKind.UInt32 => "uint",
            TypeKind.UInt64 => "ulong",
            TypeKind.Float32 => "float",
            TypeKind.Float64 => "double",
            TypeKind.Enum => symbols[type.TypeId].FullName,
            _ => throw new InvalidOperationException($"{type.Kind} is not a scalar"),
        };

    /// <summary>The C# type for a reference to a declaration, of the given kind and with its type arguments (its brand).</summary>
    public string Reference(ulong id, SchemaBrand brand, View wanted) =>
        NameOf(symbols[id], wanted) + Arguments(symbols[id], brand, wanted);

    /// <summary>
    /// The C# name of a struct's generated Pipeline type, which exposes the capabilities in results that have not arrived.
    /// </summary>
    public string PipelineOf(SchemaType type) =>
        $"{symbols[type.TypeId].FullName}.Pipeline{Arguments(symbols[type.TypeId], type.Brand, View.Reader)}";

    /// <summary>The C# type arguments of a reference, such as <c>&lt;...&gt;</c>; empty if there are none.</summary>
    public string Arguments(Symbol target, SchemaBrand brand, View wanted)
    {
        if (target.Parameters.Count == 0)
        {
            return "";
        }

        if (brand.Depth > CompilerLimits.NestingMax || brand.Size > CompilerLimits.TypeCharactersMax)
        {
            throw TooLarge(target);
        }

        var arguments = Parameters(target, wanted).Select(one => Argument(Bound(one.Source, brand), one.Side));
        return List(arguments) is { Length: <= CompilerLimits.TypeCharactersMax } text ? text : throw TooLarge(target);
    }

    private RequestException TooLarge(Symbol target) =>
        new($"{self.Node.DisplayName} gives '{target.Node.Name}' type arguments that are too large for C#; put a part of them in a struct");

    private static string NameOf(Symbol symbol, View view) => view == View.Pair ? $"{symbol.FullName}.Client" : $"{symbol.FullName}.{view}";

    /// <summary>
    /// The C# type parameters of a declaration: for each type parameter in the schema, a reader type, a builder type or both.
    /// </summary>
    private static IEnumerable<(GenericParameter Source, View Side, string Name)> Parameters(Symbol symbol, View view) =>
        from parameter in symbol.Parameters
        let isPair = view == View.Pair || parameter.OfInterface
        from side in isPair ? [View.Reader, View.Builder] : new[] { view }
        select (parameter, side, isPair ? parameter.Name + side : parameter.Name);

    private static SchemaType? Bound(GenericParameter parameter, SchemaBrand brand)
    {
        if (brand.Find(parameter.ScopeId) is not { } scope)
        {
            return null;
        }

        return scope.Inherit
                ? new SchemaType(TypeKind.AnyPointer)
                {
                    Any = AnyKind.Parameter,
                    ParameterScope = parameter.ScopeId,
                    ParameterIndex = parameter.Index,
                }
            : parameter.Index < scope.Bindings.Count ? scope.Bindings[parameter.Index]
            : null;
    }

    private string ListOf(SchemaType element, View wanted) =>
        element.Kind switch
        {
            TypeKind.Void or TypeKind.Bool => Runtime.Type($"{element.Kind}List", wanted),
            TypeKind.Enum or TypeKind.Struct => $"{Runtime.Type($"{element.Kind}List", wanted)}<{Of(element, wanted)}>",
            _ => $"{Runtime.Type(element.IsPointer ? "PointerList" : "ScalarList", wanted)}<{Argument(element, wanted)}>",
        };

    // Capability is a class, so it cannot be a typed view of a pointer. As a list element or type argument, an untyped capability therefore
    // stays a pointer, which the user passes to Capability.Read.
    private string Argument(SchemaType? type, View wanted) =>
        type is null or { Kind: TypeKind.AnyPointer, Any: AnyKind.Capability } ? Runtime.Type("Pointer", wanted) : Of(type, wanted);

    private string Any(SchemaType type, View wanted) =>
        type.Any switch
        {
            AnyKind.Struct => Runtime.Type("Struct", wanted),
            AnyKind.List => Runtime.Type("List", wanted),
            AnyKind.Capability => Runtime.Capability,
            AnyKind.Parameter when Parameter(type, wanted) is { } name => name,
            AnyKind.MethodParameter when type.ParameterIndex < MethodParameters.Count => MethodParameters[type.ParameterIndex] + wanted,
            _ => Runtime.Type("Pointer", wanted),
        };

    // A reader does not know the builder types of its struct's type parameters, and a builder does not know the reader types. An unknown
    // type is emitted as AnyPointer.
    private string? Parameter(SchemaType type, View wanted) =>
        Parameters(self, view)
            .FirstOrDefault(one => (one.Source.ScopeId, one.Source.Index, one.Side) == (type.ParameterScope, type.ParameterIndex, wanted))
            .Name;
}
