namespace Wetware.Compiler.Model;

/// <summary>A declaration: a file, struct (or group), enum, interface, constant or annotation.</summary>
internal sealed record SchemaNode
{
    public required ulong Id { get; init; }

    public required NodeKind Kind { get; init; }

    /// <summary>The name with its file and scopes, as <c>capnp</c> prints it.</summary>
    public required string DisplayName { get; init; }

    /// <summary>The last part of <see cref="DisplayName"/>.</summary>
    public required string Name { get; init; }

    public required ulong ScopeId { get; init; }

    public required IReadOnlyList<string> Parameters { get; init; }

    public required IReadOnlyList<SchemaAnnotation> Annotations { get; set; }

    /// <summary>
    /// The nested declarations, in the order of the schema text. A CodeGeneratorRequest omits unused declarations of imported files, but
    /// includes their names here.
    /// </summary>
    public required IReadOnlyList<NestedName> Nested { get; init; }

    public string? Doc { get; set; }

    /// <summary>The name with its scopes, but without its file.</summary>
    public string LocalName => DisplayName[(DisplayName.LastIndexOf(':') + 1)..];

    /// <summary>
    /// Whether the schema's text declares this by name. False for a group and for a method's list of parameters or results.
    /// </summary>
    public bool IsDeclared => Kind != NodeKind.Struct || (!IsGroup && ScopeId != 0);

    // The compiler passes the next three properties to other plugins. The C# generator does not read them.
    public bool IsGeneric { get; init; }

    public (int Start, int End) Bytes { get; init; }

    public int Targets { get; init; }

    // Only for structs.
    public int DataWords { get; init; }

    public int Pointers { get; init; }

    public bool IsGroup { get; init; }

    public int DiscriminantCount { get; init; }

    public uint DiscriminantOffset { get; init; }

    public IReadOnlyList<SchemaField> Fields { get; init; } = [];

    // Only for enums.
    public IReadOnlyList<SchemaEnumerant> Enumerants { get; init; } = [];

    // Only for interfaces.
    public IReadOnlyList<SchemaMethod> Methods { get; init; } = [];

    public IReadOnlyList<SchemaSuperclass> Superclasses { get; init; } = [];

    // Only for constants. An annotation also stores its type here.
    public SchemaType ConstType { get; init; } = new(TypeKind.Void);

    public SchemaValue ConstValue { get; init; } = SchemaValue.Void;
}
