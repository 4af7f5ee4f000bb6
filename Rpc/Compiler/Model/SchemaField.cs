namespace Wetware.Compiler.Model;

/// <summary>A field or group of a struct. A field that is not a group is a slot.</summary>
internal sealed class SchemaField
{
    /// <summary>The discriminant (union tag) of a field that is not in a union.</summary>
    public const ushort NoDiscriminant = 0xffff;

    public required string Name { get; init; }

    public required int CodeOrder { get; init; }

    public required ushort Discriminant { get; init; }

    public required IReadOnlyList<SchemaAnnotation> Annotations { get; set; }

    /// <summary>The id of the group's declaration, or zero for a slot.</summary>
    public ulong GroupId { get; init; }

    /// <summary>The slot's offset in units of its own size.</summary>
    public uint Offset { get; init; }

    /// <summary>The slot's type; unused for a group.</summary>
    public SchemaType Type { get; init; } = new(TypeKind.Void);

    /// <summary>The slot's default.</summary>
    public SchemaValue Default { get; init; } = SchemaValue.Void;

    /// <summary>
    /// Whether the schema's text states the default. It is set only when the field was compiled from that text, and is false if the field
    /// was read from a CodeGeneratorRequest.
    /// </summary>
    public bool StatesDefault { get; init; }

    /// <summary>The field's ordinal (<c>@N</c>); null for a group.</summary>
    public ushort? Ordinal { get; init; }

    public string? Doc { get; set; }

    public bool IsGroup => GroupId != 0;

    /// <summary>Whether the schema sets a default for the pointer.</summary>
    public bool HasPointerDefault => !IsGroup && Type.IsPointer && !Default.IsZero;

    public bool InUnion => Discriminant != NoDiscriminant;
}
