using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Wetware.Capnp.Dynamic;
using AnyJson = Wetware.Capnp.Standard.Generated.Value;

namespace Wetware.Capnp.Json;

/// <summary>Writes values as JSON.</summary>
internal sealed class JsonEncoder(Utf8JsonWriter writer)
{
    private readonly ArrayBufferWriter<byte> _text = new();
    private readonly TextBudget _budget = new();

    private long Length => writer.BytesCommitted + writer.BytesPending;

    public void Struct(DynamicStructReader value, JsonDiscriminator? discriminator, int depth)
    {
        if (JsonValues.Describes(value.Schema))
        {
            Any(new(value.Raw), depth);
            return;
        }

        writer.WriteStartObject();
        Members(value, discriminator, "", depth + 1);
        writer.WriteEndObject();
    }

    private void Members(DynamicStructReader value, JsonDiscriminator? discriminator, string prefix, int depth)
    {
        CheckDepth(depth);
        _budget.Struct(Length);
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
            writer.WriteString(prefix + discriminator.TagName, name);
            if (member.Type.Kind == TypeKind.Void)
            {
                return;
            }

            name = discriminator.ValueName ?? name;
        }

        // Write the member even if its pointer is null. Otherwise another member would seem active.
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

        writer.WritePropertyName(prefix + name);
        Value(value.Get(field), field, depth);
    }

    private void Value(DynamicValue value, FieldSchema? field, int depth)
    {
        switch (value.Type.Kind)
        {
            case TypeKind.Void:
                writer.WriteNullValue();
                break;
            case TypeKind.Bool:
                writer.WriteBooleanValue(value.AsBool);
                break;
            case TypeKind.Int8 or TypeKind.Int16 or TypeKind.Int32:
                writer.WriteNumberValue(value.AsInt64);
                break;
            case TypeKind.UInt8 or TypeKind.UInt16 or TypeKind.UInt32:
                writer.WriteNumberValue(value.Bits);
                break;
            case TypeKind.Int64:
                writer.WriteStringValue(value.AsInt64.ToString(CultureInfo.InvariantCulture));
                break;
            case TypeKind.UInt64:
                writer.WriteStringValue(value.Bits.ToString(CultureInfo.InvariantCulture));
                break;
            case TypeKind.Float32 or TypeKind.Float64:
                Number(value.AsFloat64);
                break;
            case TypeKind.Text:
                Text(value.AsText);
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
        writer.WriteStartArray();
        foreach (var element in list)
        {
            TextBudget.Check(Length);
            Value(element, element.Type.Kind == TypeKind.Struct ? null : field, depth);
        }

        writer.WriteEndArray();
    }

    private void Any(AnyJson.Reader value, int depth)
    {
        CheckDepth(depth);
        _budget.Struct(Length);
        switch (value.Which)
        {
            case AnyJson.Which.Null:
                writer.WriteNullValue();
                break;
            case AnyJson.Which.Boolean:
                writer.WriteBooleanValue(value.Boolean);
                break;
            case AnyJson.Which.Number:
                Number(value.Number);
                break;
            case AnyJson.Which.String:
                Text(value.String);
                break;
            case AnyJson.Which.Array:
                writer.WriteStartArray();
                foreach (var element in value.Array)
                {
                    Any(element, depth + 1);
                }

                writer.WriteEndArray();
                break;
            case AnyJson.Which.Object:
                writer.WriteStartObject();
                foreach (var field in value.Object)
                {
                    writer.WritePropertyName(field.Name.ToString());
                    Any(field.Value, depth + 1);
                }

                writer.WriteEndObject();
                break;
            case AnyJson.Which.Raw:
                Raw(value.Raw_);
                break;
            default:
                throw new SchemaException($"a Json.Value of kind {value.Which} has no JSON form");
        }
    }

    private void Raw(TextReader json)
    {
        try
        {
            writer.WriteRawValue(json.ToString());
        }
        catch (Exception error) when (error is JsonException or ArgumentException)
        {
            throw new SchemaException("the raw text of a Json.Value is not JSON", error);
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
            writer.WriteNumberValue(value);
        }
        else
        {
            writer.WriteStringValue(
                double.IsNaN(value) ? "NaN"
                : value > 0 ? "Infinity"
                : "-Infinity"
            );
        }
    }

    // Characters beyond U+FFFF are not escaped. The base library would escape them as surrogates, which older C++ readers do not
    // join.
    private void Text(TextReader text)
    {
        _text.ResetWrittenCount();
        JsonText.Write(_text, Utf8.IsValid(text.Utf8) ? text.Utf8 : Encoding.UTF8.GetBytes(text.ToString()));
        writer.WriteRawValue(_text.WrittenSpan, skipInputValidation: true);
    }

    private void Data(DataReader data, FieldSchema? field)
    {
        if (field is not null && JsonAnnotations.IsBase64(field))
        {
            writer.WriteBase64StringValue(data.Span);
        }
        else if (field is not null && JsonAnnotations.IsHex(field))
        {
            writer.WriteStringValue(Convert.ToHexStringLower(data.Span));
        }
        else
        {
            writer.WriteStartArray();
            foreach (var b in data.Span)
            {
                writer.WriteNumberValue(b);
            }

            writer.WriteEndArray();
        }
    }

    private void Enumerant(DynamicValue value)
    {
        if (value.Bits < (ulong)value.Type.Enum.Enumerants.Count)
        {
            writer.WriteStringValue(JsonAnnotations.NameOf(value.Type.Enum.Enumerants[(int)value.Bits]));
        }
        else
        {
            // A number that this schema does not know is written as a number.
            writer.WriteNumberValue(value.Bits);
        }
    }
}
