namespace Wetware.Capnp.Dynamic;

/// <summary>A struct or group with a type that is known at run time. Valid as long as its message.</summary>
public readonly struct DynamicStructReader : IPrintable
{
    private readonly Brand _brand;

    /// <summary>Views a struct as a type.</summary>
    public DynamicStructReader(StructSchema schema, StructReader raw)
        : this(schema, Brand.Empty, raw) { }

    /// <summary>Views a struct as a generic type, with the type arguments in <c>brand</c>.</summary>
    public DynamicStructReader(StructSchema schema, Brand brand, StructReader raw)
    {
        ArgumentNullException.ThrowIfNull(schema);
        ArgumentNullException.ThrowIfNull(brand);
        Schema = schema;
        _brand = brand;
        Raw = raw;
    }

    /// <summary>Its type.</summary>
    public StructSchema Schema { get; }

    /// <summary>The untyped struct.</summary>
    public StructReader Raw { get; }

    /// <summary>The active member of the union; null if there is no union or the tag is unknown.</summary>
    public FieldSchema? Which => Schema.HasUnion ? Schema.FindMember(Raw.GetUInt16(Schema.DiscriminantOffset)) : null;

    /// <summary>
    /// Whether a field is set. Scalars and groups are always set, pointers if they are not null, and members of a union if they are active.
    /// </summary>
    public bool Has(FieldSchema field)
    {
        ArgumentNullException.ThrowIfNull(field);
        return (field.Discriminant is null || ReferenceEquals(Which, field))
            && (!field.Type.IsPointer || field.IsGroup || Raw.HasPointer(field.Offset));
    }

    /// <summary>The value of a field, or its default.</summary>
    public DynamicValue Get(string name) => Get(Schema.GetField(name));

    /// <summary>The value of a field, or its default.</summary>
    public DynamicValue Get(FieldSchema field)
    {
        ArgumentNullException.ThrowIfNull(field);
        if (field.IsGroup)
        {
            return new DynamicValue(field.Type.WithBrand(_brand), Raw);
        }

        var type = field.Type.Resolve(_brand);
        if (type.IsPointer)
        {
            var pointer = Raw.GetPointer(field.Offset);
            return new DynamicValue(type, pointer.IsNull ? field.DefaultPointer : pointer);
        }

        var bits = FieldSchema.BitsIn(type.Kind) switch
        {
            0 => 0UL,
            1 => Raw.GetBool(field.Offset) ? 1UL : 0,
            8 => Raw.GetUInt8(field.Offset),
            16 => Raw.GetUInt16(field.Offset),
            32 => Raw.GetUInt32(field.Offset),
            _ => Raw.GetUInt64(field.Offset),
        };
        return new DynamicValue(type, bits ^ field.DefaultBits);
    }

    /// <summary>The content in the notation of schemas, for logs and debuggers.</summary>
    public override string ToString() => ReaderText.Of(this);

    void IPrintable.PrintFields(Action<string, object?> print)
    {
        foreach (var field in Schema?.Fields ?? [])
        {
            if (Has(field) || ReferenceEquals(Which, field))
            {
                print(field.Name, Get(field).Printable);
            }
        }
    }
}
