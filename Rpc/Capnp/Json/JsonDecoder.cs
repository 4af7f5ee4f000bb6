using System.Text.Json;
using Wetware.Capnp.Dynamic;

namespace Wetware.Capnp.Json;

/// <summary>Fills structs from JSON.</summary>
internal sealed class JsonDecoder(CodecBudget budget)
{
    /// <summary>
    /// The number of characters of a flattened field's name prefix that cost one step of the work budget, which is about the time of one
    /// field lookup.
    /// </summary>
    private const int StepCharacters = 16;

    public void Struct(JsonElement json, DynamicStructBuilder target, JsonDiscriminator? discriminator)
    {
        if (JsonValues.Describes(target.Schema))
        {
            JsonValues.Fill(json, new(target.Raw), budget);
            return;
        }

        if (json.ValueKind != JsonValueKind.Object)
        {
            throw new SchemaException($"{target.Schema} must be a JSON object");
        }

        var properties = new Dictionary<string, JsonElement>(StringComparer.Ordinal);
        foreach (var property in json.EnumerateObject())
        {
            properties[JsonScalars.Name(property)] = property.Value;
        }

        Members(properties, target, discriminator, "", 0);
    }

    private void Members(
        Dictionary<string, JsonElement> properties,
        DynamicStructBuilder target,
        JsonDiscriminator? discriminator,
        string prefix,
        int depth
    )
    {
        if (depth > JsonCodec.DepthMax)
        {
            throw new SchemaException("the schema flattens a struct into itself");
        }

        budget.Steps((1L + target.Schema.Fields.Count) * (1 + (prefix.Length / StepCharacters)));

        // If the tag property is absent, the active member of the union can still be identified by its property name.
        var isNamed = discriminator?.ValueName is null;
        if (discriminator is not null && properties.TryGetValue(prefix + discriminator.TagName, out var tag))
        {
            Tagged(properties, target, discriminator, prefix, tag, depth);
            isNamed = false;
        }

        foreach (var field in target.Schema.Fields)
        {
            if (field.Discriminant is null || discriminator is null || (isNamed && !JsonAnnotations.IsFlattened(field, out _)))
            {
                Member(properties, target, field, prefix, JsonAnnotations.NameOf(field), depth);
            }
        }
    }

    private void Tagged(
        Dictionary<string, JsonElement> properties,
        DynamicStructBuilder target,
        JsonDiscriminator discriminator,
        string prefix,
        JsonElement tag,
        int depth
    )
    {
        var name = tag.ValueKind == JsonValueKind.String ? JsonScalars.Text(tag) : null;
        foreach (var field in target.Schema.Fields)
        {
            if (field.Discriminant is { } number && JsonAnnotations.NameOf(field) == name)
            {
                target.Raw.SetUInt16(target.Schema.DiscriminantOffset, number);
                if (field.Type.Kind != TypeKind.Void)
                {
                    Member(properties, target, field, prefix, discriminator.ValueName ?? name, depth);
                }
            }
        }
    }

    private void Member(
        Dictionary<string, JsonElement> properties,
        DynamicStructBuilder target,
        FieldSchema field,
        string prefix,
        string name,
        int depth
    )
    {
        if (JsonAnnotations.IsFlattened(field, out var inner))
        {
            // A flattened union member has no property of its own, so fill it only if the tag property has selected it.
            if (field.Discriminant is null || target.AsReader().Which == field)
            {
                var flattened = budget.InitStruct(target, field);
                Members(properties, flattened, JsonAnnotations.DiscriminatorOf(field, flattened.Schema), prefix + inner, depth + 1);
            }
        }
        else if (properties.TryGetValue(prefix + name, out var json))
        {
            Set(json, target, field);
        }
    }

    private void Set(JsonElement json, DynamicStructBuilder target, FieldSchema field)
    {
        var type = target.TypeOf(field);
        if (json.ValueKind == JsonValueKind.Null && !(type.Kind == TypeKind.Struct && JsonValues.Describes(type.Struct)))
        {
            // JSON null sets no value. If the field is a member of a union, it still becomes the active member.
            if (field.Discriminant is { } tag)
            {
                target.Raw.SetUInt16(target.Schema.DiscriminantOffset, tag);
            }

            return;
        }

        switch (type.Kind)
        {
            case TypeKind.Struct:
                var inner = budget.InitStruct(target, field);
                Struct(json, inner, JsonAnnotations.DiscriminatorOf(field, inner.Schema));
                break;
            case TypeKind.Void:
                throw new SchemaException($"'{field.Name}' must be null");
            default:
                if (type.IsPointer)
                {
                    Pointer(json, type, target.GetPointer(field), field);
                }
                else
                {
                    target.SetBits(field, JsonScalars.Parse(json, type));
                }

                break;
        }
    }

    private void Pointer(JsonElement json, TypeSchema type, PointerBuilder target, FieldSchema field)
    {
        switch (type.Kind)
        {
            case TypeKind.Text when json.ValueKind == JsonValueKind.String:
                target.SetText(budget.Text(JsonScalars.Text(json)));
                break;
            case TypeKind.Data:
                target.SetData(budget.Bytes(JsonScalars.Data(json, field)));
                break;
            case TypeKind.List when json.ValueKind == JsonValueKind.Array:
                List(json, budget.InitList(type.Element!, target, json.GetArrayLength()), field);
                break;
            default:
                throw new SchemaException($"'{field.Name}' of type {type.Kind} cannot be a JSON {json.ValueKind}");
        }
    }

    private void List(JsonElement json, DynamicListBuilder target, FieldSchema field)
    {
        var i = 0;
        foreach (var element in json.EnumerateArray())
        {
            if (element.ValueKind != JsonValueKind.Null)
            {
                switch (target.Element.Kind)
                {
                    case TypeKind.Struct:
                        var inner = target.GetStruct(i);
                        Struct(element, inner, JsonAnnotations.DiscriminatorOf(inner.Schema.Annotations, null));
                        break;
                    case TypeKind.Void:
                        throw new SchemaException($"the elements of '{field.Name}' must be null");
                    default:
                        if (target.Element.IsPointer)
                        {
                            Pointer(element, target.Element, target.GetPointer(i), field);
                        }
                        else
                        {
                            target.SetBits(i, JsonScalars.Parse(element, target.Element));
                        }

                        break;
                }
            }

            i++;
        }
    }
}
