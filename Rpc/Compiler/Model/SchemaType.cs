namespace Wetware.Compiler.Model;

/// <summary>A type, as a CodeGeneratorRequest (the schema compiler's output) describes it.</summary>
internal sealed record SchemaType(TypeKind Kind)
{
    /// <summary>Error messages show the type arguments only of types whose <c>Size</c> is at most this.</summary>
    private const int DescribedSizeMax = 64;

    private readonly (long Size, int Depth) _element;

    /// <summary>The element of a list.</summary>
    public SchemaType? Element
    {
        get;
        init => (field, _element) = (value, (value?.Size ?? 0, value?.Depth ?? 0));
    }

    /// <summary>
    /// The number of types and scopes that a CodeGeneratorRequest needs to encode this type. Repeated parts are shared in memory, so even a
    /// small object can have far too many parts to enumerate.
    /// </summary>
    public long Size => 1 + _element.Size + Brand.Size;

    public int Depth => 1 + Math.Max(_element.Depth, Brand.Depth);

    /// <summary>The id of the declaration of an enum, struct or interface type.</summary>
    public ulong TypeId { get; init; }

    /// <summary>The type arguments of <see cref="TypeId"/> and its enclosing declarations.</summary>
    public SchemaBrand Brand { get; init; } = SchemaBrand.None;

    /// <summary>The kind of AnyPointer.</summary>
    public AnyKind Any { get; init; }

    /// <summary>For <see cref="AnyKind.Parameter"/>: the id of the declaration that introduces the type parameter.</summary>
    public ulong ParameterScope { get; init; }

    /// <summary>For a type parameter: its position among the type parameters of its declaration or method.</summary>
    public int ParameterIndex { get; init; }

    /// <summary>Whether a value of this type is in the pointer section.</summary>
    public bool IsPointer =>
        Kind is TypeKind.Text or TypeKind.Data or TypeKind.List or TypeKind.Struct or TypeKind.Interface or TypeKind.AnyPointer;

    public bool IsParameter => Any is AnyKind.Parameter or AnyKind.MethodParameter;

    public bool IsInteger => Kind is >= TypeKind.Int8 and <= TypeKind.UInt64;

    /// <summary>The lowest and highest value of an integer type.</summary>
    public (Int128 Min, Int128 Max) Range =>
        Kind <= TypeKind.Int64 ? (-(Int128.One << (Bits - 1)), (Int128.One << (Bits - 1)) - 1) : (0, (Int128.One << Bits) - 1);

    /// <summary>The number of bits that a value of this type takes in the data section.</summary>
    public int Bits =>
        Kind switch
        {
            TypeKind.Bool => 1,
            TypeKind.Int8 or TypeKind.UInt8 => 8,
            TypeKind.Int16 or TypeKind.UInt16 or TypeKind.Enum => 16,
            TypeKind.Int32 or TypeKind.UInt32 or TypeKind.Float32 => 32,
            TypeKind.Int64 or TypeKind.UInt64 or TypeKind.Float64 => 64,
            _ => 0,
        };

    /// <summary>The element of a list, or the bound type arguments.</summary>
    public IEnumerable<SchemaType> Arguments =>
        Element is null ? Brand.Scopes.SelectMany(scope => scope.Bindings).OfType<SchemaType>() : [Element];

    /// <summary>This type and all types inside it.</summary>
    public IEnumerable<SchemaType> Parts
    {
        get
        {
            var waiting = new Stack<SchemaType>([this]);
            while (waiting.TryPop(out var part))
            {
                yield return part;
                foreach (var argument in part.Arguments.Reverse())
                {
                    waiting.Push(argument);
                }
            }
        }
    }

    /// <summary>Finds a type parameter by its name; null if there is none. Pass scope 0 for the type parameters of a method.</summary>
    public static SchemaType? Parameter(ulong scope, IReadOnlyList<string> names, string name) =>
        names.ToList().IndexOf(name) is >= 0 and var index
            ? new(TypeKind.AnyPointer)
            {
                Any = scope == 0 ? AnyKind.MethodParameter : AnyKind.Parameter,
                ParameterScope = scope,
                ParameterIndex = index,
            }
            : null;

    public bool IsSameAs(SchemaType other)
    {
        return ReferenceEquals(this, other) || Parts.Select(Head).SequenceEqual(other.Parts.Select(Head));

        static (TypeKind, AnyKind, ulong, int, int) Head(SchemaType part) =>
            (part.Kind, part.Any, part.TypeId, part.ParameterIndex, part.Arguments.Count());
    }

    /// <summary>The type in the notation of schemas.</summary>
    public string Describe(Func<ulong, string> nameOf)
    {
        var name = Any switch
        {
            AnyKind.Anything => TypeId == 0 ? Kind.ToString() : nameOf(TypeId),
            AnyKind.Struct or AnyKind.List => $"Any{Any}",
            AnyKind.Capability => "Capability",
            _ => $"type parameter {ParameterIndex + 1}",
        };
        return Size > DescribedSizeMax ? $"{name}(...)"
            : Arguments.Any() ? $"{name}({string.Join(", ", Arguments.Select(argument => argument.Describe(nameOf)))})"
            : name;
    }
}
