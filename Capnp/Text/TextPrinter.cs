using System.Globalization;
using System.Text;
using Wetware.Capnp.Dynamic;

namespace Wetware.Capnp.Text;

/// <summary>Prints values in the schema language's notation.</summary>
internal sealed class TextPrinter(StringBuilder output)
{
    private readonly TextBudget _budget = new();

    public void Struct(DynamicStructReader value, int depth)
    {
        if (depth > TextCodec.DepthMax)
        {
            throw new SchemaException("the message is nested too deeply for text");
        }

        _budget.Struct(output.Length);
        var which = value.Which;
        output.Append('(');
        var separator = "";
        foreach (var field in value.Schema.Fields)
        {
            // The first member of a union is omitted if it has no value.
            var isShown = field.Discriminant is null
                ? value.Has(field)
                : ReferenceEquals(which, field) && (field.Discriminant != 0 || value.Has(field));
            if (isShown)
            {
                output.Append(separator).Append(field.Name).Append(" = ");
                separator = ", ";
                Value(value.Get(field), depth + 1);
            }
        }

        output.Append(')');
    }

    public void Value(DynamicValue value, int depth)
    {
        switch (value.Type.Kind)
        {
            case TypeKind.Void:
                output.Append("void");
                break;
            case TypeKind.Bool:
                output.Append(value.AsBool ? "true" : "false");
                break;
            case TypeKind.Int8 or TypeKind.Int16 or TypeKind.Int32 or TypeKind.Int64:
                output.Append(CultureInfo.InvariantCulture, $"{value.AsInt64}");
                break;
            case TypeKind.UInt8 or TypeKind.UInt16 or TypeKind.UInt32 or TypeKind.UInt64:
                output.Append(CultureInfo.InvariantCulture, $"{value.Bits}");
                break;
            case TypeKind.Float32:
                Number(BitConverter.UInt32BitsToSingle((uint)value.Bits).ToString("R", CultureInfo.InvariantCulture));
                break;
            case TypeKind.Float64:
                Number(value.AsFloat64.ToString("R", CultureInfo.InvariantCulture));
                break;
            case TypeKind.Text:
                Quoted(value.AsText.Utf8);
                break;
            case TypeKind.Data:
                Quoted(value.AsData.Span);
                break;
            case TypeKind.Enum:
                output.Append(value.AsEnumerant ?? string.Create(CultureInfo.InvariantCulture, $"({value.Bits})"));
                break;
            case TypeKind.List:
                List(value.AsList, depth);
                break;
            case TypeKind.Struct:
                Struct(value.AsStruct, depth);
                break;
            case TypeKind.Interface:
                output.Append("<external capability>");
                break;
            default:
                output.Append("<opaque pointer>");
                break;
        }
    }

    private void List(DynamicListReader list, int depth)
    {
        if (depth > TextCodec.DepthMax)
        {
            throw new SchemaException("the message is nested too deeply for text");
        }

        output.Append('[');
        var separator = "";
        foreach (var element in list)
        {
            output.Append(separator);
            separator = ", ";
            TextBudget.Check(output.Length);
            Value(element, depth + 1);
        }

        output.Append(']');
    }

    private void Number(string digits) =>
        output.Append(
            digits switch
            {
                "Infinity" => "inf",
                "-Infinity" => "-inf",
                "NaN" => "nan",
                _ => digits.Replace("E+", "e", StringComparison.Ordinal).Replace('E', 'e'),
            }
        );

    private void Quoted(ReadOnlySpan<byte> bytes)
    {
        output.Append('"');
        while (!bytes.IsEmpty)
        {
            var status = Rune.DecodeFromUtf8(bytes, out var rune, out var length);
            if (status == System.Buffers.OperationStatus.Done && rune.Value >= ' ' && rune.Value != 127)
            {
                output.Append(rune.Value is '"' or '\\' ? "\\" : "").Append(rune.ToString());
            }
            else
            {
                Escaped(bytes[..length]);
            }

            bytes = bytes[length..];
        }

        output.Append('"');
    }

    private void Escaped(ReadOnlySpan<byte> bytes)
    {
        foreach (var b in bytes)
        {
            _ = b switch
            {
                (byte)'\n' => output.Append("\\n"),
                (byte)'\r' => output.Append("\\r"),
                (byte)'\t' => output.Append("\\t"),
                _ => output.Append("\\x").Append(b.ToString("x2", CultureInfo.InvariantCulture)),
            };
        }
    }
}
