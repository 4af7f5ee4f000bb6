using Wetware.Capnp.Dynamic;
using AnyJson = Wetware.Capnp.Standard.Generated.Value;

namespace Wetware.Capnp.Json;

/// <summary>Writes values as JSON.</summary>
internal sealed class JsonEncoder(JsonWriter writer, CodecBudget budget)
{
    public void Root(DynamicStructReader value) => Struct(value, JsonAnnotations.DiscriminatorOf(value.Schema.Annotations, null), 0);

    private void Struct(DynamicStructReader value, JsonDiscriminator? discriminator, int depth)
    {
        if (JsonValues.Describes(value.Schema))
        {
            Any(new(value.Raw), depth);
            return;
        }

        writer.Open("{"u8);
        Members(value, discriminator, "", depth + 1);
        writer.Close("}"u8);
    }

    private void Members(DynamicStructReader value, JsonDiscriminator? discriminator, string prefix, int depth)
    {
        CheckDepth(depth);
        budget.Print(value.Schema.Fields.Count + prefix.Length);
        foreach (var field in value.Schema.Fields)
        {
            if (field.Discriminant is null && value.Has(field))
            {
                Member(value, field, prefix, JsonAnnotations.NameOf(field), depth);
            }
        }

        if (value.Which is { } member)
        {
            UnionMember(value, member, discriminator, prefix, depth);
        }
    }

    private void UnionMember(DynamicStructReader value, FieldSchema member, JsonDiscriminator? discriminator, string prefix, int depth)
    {
        var name = JsonAnnotations.NameOf(member);
        if (discriminator is not null)
        {
            writer.Name(prefix + discriminator.TagName);
            writer.Text(name);
            if (member.Type.Kind == TypeKind.Void)
            {
                return;
            }

            name = discriminator.ValueName ?? name;
        }

        // Write the union's active member even if its pointer is null. Otherwise another member would seem active.
        Member(value, member, prefix, name, depth);
    }

    private void Member(DynamicStructReader value, FieldSchema field, string prefix, string name, int depth)
    {
        if (JsonAnnotations.IsFlattened(field, out var inner))
        {
            var flattened = value.Get(field).AsStruct;
            Members(flattened, JsonAnnotations.DiscriminatorOf(field, flattened.Schema), prefix + inner, depth + 1);
            return;
        }

        writer.Name(prefix + name);
        Value(value.Get(field), field, depth);
    }

    private void Value(DynamicValue value, FieldSchema? field, int depth)
    {
        switch (value.Type.Kind)
        {
            case TypeKind.Void:
                writer.Literal("null"u8);
                break;
            case TypeKind.Bool:
                writer.Bool(value.AsBool);
                break;
            case TypeKind.Int8 or TypeKind.Int16 or TypeKind.Int32:
                writer.Number(value.AsInt64);
                break;
            case TypeKind.UInt8 or TypeKind.UInt16 or TypeKind.UInt32:
                writer.Number(value.Bits);
                break;
            case TypeKind.Int64:
                writer.QuotedNumber(value.AsInt64);
                break;
            case TypeKind.UInt64:
                writer.QuotedNumber(value.Bits);
                break;
            case TypeKind.Float32 or TypeKind.Float64:
                Number(value.AsFloat64);
                break;
            case TypeKind.Text:
                writer.Text(value.AsText.Utf8);
                break;
            case TypeKind.Data:
                Data(value.AsData, field);
                break;
            case TypeKind.Enum:
                Enumerant(value);
                break;
            case TypeKind.List:
                List(value.AsList, field, depth + 1);
                break;
            case TypeKind.Struct:
                var inner = value.AsStruct;
                var discriminator = field is null
                    ? JsonAnnotations.DiscriminatorOf(inner.Schema.Annotations, null)
                    : JsonAnnotations.DiscriminatorOf(field, inner.Schema);
                Struct(inner, discriminator, depth);
                break;
            default:
                throw new SchemaException($"a value of type {value.Type.Kind} has no JSON form");
        }
    }

    private void List(DynamicListReader list, FieldSchema? field, int depth)
    {
        CheckDepth(depth);
        writer.Open("["u8);
        foreach (var element in list)
        {
            Value(element, element.Type.Kind == TypeKind.Struct ? null : field, depth);
        }

        writer.Close("]"u8);
    }

    private void Any(AnyJson.Reader value, int depth)
    {
        CheckDepth(depth);
        budget.Print(0);
        switch (value.Which)
        {
            case AnyJson.Which.Null:
                writer.Literal("null"u8);
                break;
            case AnyJson.Which.Boolean:
                writer.Bool(value.Boolean);
                break;
            case AnyJson.Which.Number:
                Number(value.Number);
                break;
            case AnyJson.Which.String:
                writer.Text(value.String.Utf8);
                break;
            case AnyJson.Which.Array:
                writer.Open("["u8);
                foreach (var element in value.Array)
                {
                    Any(element, depth + 1);
                }

                writer.Close("]"u8);
                break;
            case AnyJson.Which.Object:
                writer.Open("{"u8);
                foreach (var field in value.Object)
                {
                    writer.Name(field.Name.Utf8);
                    Any(field.Value, depth + 1);
                }

                writer.Close("}"u8);
                break;
            case AnyJson.Which.Raw:
                writer.Raw(value.Raw_.Utf8);
                break;
            default:
                throw new SchemaException($"a Json.Value of kind {value.Which} has no JSON form");
        }
    }

    private static void CheckDepth(int depth)
    {
        if (depth > JsonCodec.DepthMax)
        {
            throw new SchemaException("the message is nested too deeply for JSON");
        }
    }

    private void Number(double value)
    {
        if (double.IsFinite(value))
        {
            writer.Number(value);
        }
        else
        {
            writer.Text(
                double.IsNaN(value) ? "NaN"
                : value > 0 ? "Infinity"
                : "-Infinity"
            );
        }
    }

    private void Data(DataReader data, FieldSchema? field)
    {
        if (field is not null && JsonAnnotations.IsBase64(field))
        {
            writer.Base64Text(data.Span);
        }
        else if (field is not null && JsonAnnotations.IsHex(field))
        {
            writer.HexText(data.Span);
        }
        else
        {
            writer.Open("["u8);
            foreach (var b in data.Span)
            {
                writer.Number(b);
            }

            writer.Close("]"u8);
        }
    }

    private void Enumerant(DynamicValue value)
    {
        if (value.Bits < (ulong)value.Type.Enum.Enumerants.Count)
        {
            writer.Text(JsonAnnotations.NameOf(value.Type.Enum.Enumerants[(int)value.Bits]));
        }
        else
        {
            // An enum value that this schema does not name is written as a number.
            writer.Number(value.Bits);
        }
    }
}
