namespace Wetware.Capnp.Dynamic;

/// <summary>A field of a struct or group.</summary>
public sealed class FieldSchema
{
    private const ushort NoDiscriminant = 0xFFFF;

    private readonly PointerReader _defaultPointer;

    internal FieldSchema(StructSchema owner, int index, Schema.Field.Reader field)
    {
        Owner = owner;
        Index = index;
        Name = field.Name;
        CodeOrder = field.CodeOrder;
        Discriminant = field.DiscriminantValue == NoDiscriminant ? null : field.DiscriminantValue;
        Annotations = AnnotationSchema.Load(field.Annotations);
        switch (field.Which)
        {
            case Schema.Field.Which.Slot:
                Offset = (int)Math.Min(field.Slot.Offset, int.MaxValue);
                Type = TypeSchema.Load(owner.Registry, field.Slot.Type);
                DefaultBits = Type.IsPointer ? 0 : BitsOf(Type.Kind, field.Slot.DefaultValue);
                _defaultPointer = Type.IsPointer ? field.Slot.DefaultValue.Raw.GetPointer(0) : default;
                CheckRoom(owner);
                break;
            case Schema.Field.Which.Group:
                IsGroup = true;
                Type = TypeSchema.OfGroup(owner.Registry, field.Group.TypeId);
                break;
            default:
                throw new SchemaException($"field {Name} of {owner} is of an unknown kind");
        }
    }

    /// <summary>The struct or group that contains the field.</summary>
    public StructSchema Owner { get; }

    /// <summary>The field's index in <see cref="StructSchema.Fields"/>.</summary>
    public int Index { get; }

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>The field's position among its sibling fields, in the order in which the source file declares them.</summary>
    public int CodeOrder { get; }

    /// <summary>The union tag that selects this field; null if the field is not in a union.</summary>
    public ushort? Discriminant { get; }

    /// <summary>Whether the field is a group: a named set of fields that are stored in the same struct.</summary>
    public bool IsGroup { get; }

    /// <summary>The field's type. Type parameters in it are not replaced by their arguments.</summary>
    public TypeSchema Type { get; }

    /// <summary>
    /// The offset in the struct's data section, in units of the field's size. For a pointer field, the index in the pointer section.
    /// </summary>
    public int Offset { get; }

    /// <summary>The bits of a scalar field's default value, right-aligned.</summary>
    public ulong DefaultBits { get; }

    /// <summary>The default value of a pointer field; a null pointer if it has none.</summary>
    public PointerReader DefaultPointer => _defaultPointer;

    /// <summary>The annotations.</summary>
    public IReadOnlyList<AnnotationSchema> Annotations { get; }

    internal static ulong BitsOf(TypeKind kind, Schema.Value.Reader value)
    {
        var raw = value.Raw;
        return kind switch
        {
            TypeKind.Void => 0,
            TypeKind.Bool => raw.GetBool(16) ? 1UL : 0,
            TypeKind.Int8 or TypeKind.UInt8 => raw.GetUInt8(2),
            TypeKind.Int16 or TypeKind.UInt16 or TypeKind.Enum => raw.GetUInt16(1),
            TypeKind.Int32 or TypeKind.UInt32 or TypeKind.Float32 => raw.GetUInt32(1),
            _ => raw.GetUInt64(1),
        };
    }

    internal static int BitsIn(TypeKind kind) =>
        kind switch
        {
            TypeKind.Void => 0,
            TypeKind.Bool => 1,
            TypeKind.Int8 or TypeKind.UInt8 => 8,
            TypeKind.Int16 or TypeKind.UInt16 or TypeKind.Enum => 16,
            TypeKind.Int32 or TypeKind.UInt32 or TypeKind.Float32 => 32,
            _ => 64,
        };

    private void CheckRoom(StructSchema owner)
    {
        var fits = Type.IsPointer ? Offset < owner.Size.PointerCount : (Offset + 1L) * BitsIn(Type.Kind) <= owner.Size.DataWords * 64L;
        if (!fits)
        {
            throw new SchemaException($"field {Name} of {owner} lies outside the struct");
        }
    }
}
