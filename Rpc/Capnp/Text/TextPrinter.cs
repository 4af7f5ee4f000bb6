using System.Globalization;
using System.Text;
using Wetware.Capnp.Dynamic;

namespace Wetware.Capnp.Text;

/// <summary>Prints values in the schema language's notation.</summary>
internal sealed class TextPrinter(LimitedOutput output, CodecBudget budget)
{
    public void Struct(DynamicStructReader value, int depth)
    {
        if (depth > TextCodec.DepthMax)
        {
            throw new SchemaException("the message is nested too deeply for text");
        }

        budget.Print(value.Schema.Fields.Count);
        var which = value.Which;
        output.Write("("u8);
        var separator = ""u8;
        foreach (var field in value.Schema.Fields)
        {
            // The union member with tag 0 is the default one, so it is omitted if it is a null pointer.
            var isShown = field.Discriminant is null
                ? value.Has(field)
                : ReferenceEquals(which, field) && (field.Discriminant != 0 || value.Has(field));
            if (isShown)
            {
                output.Write(separator);
                output.Write(field.Name);
                output.Write(" = "u8);
                separator = ", "u8;
                Value(value.Get(field), depth + 1);
            }
        }

        output.Write(")"u8);
    }

    public void Value(DynamicValue value, int depth)
    {
        switch (value.Type.Kind)
        {
            case TypeKind.Void:
                output.Write("void"u8);
                break;
            case TypeKind.Bool:
                output.Write(value.AsBool ? "true"u8 : "false"u8);
                break;
            case TypeKind.Int8 or TypeKind.Int16 or TypeKind.Int32 or TypeKind.Int64:
                output.WriteNumber(value.AsInt64);
                break;
            case TypeKind.UInt8 or TypeKind.UInt16 or TypeKind.UInt32 or TypeKind.UInt64:
                output.WriteNumber(value.Bits);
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
                output.Write(value.AsEnumerant ?? string.Create(CultureInfo.InvariantCulture, $"({value.Bits})"));
                break;
            case TypeKind.List:
                List(value.AsList, depth);
                break;
            case TypeKind.Struct:
                Struct(value.AsStruct, depth);
                break;
            case TypeKind.Interface:
                output.Write("<external capability>");
                break;
            default:
                output.Write("<opaque pointer>");
                break;
        }
    }

    private void List(DynamicListReader list, int depth)
    {
        if (depth > TextCodec.DepthMax)
        {
            throw new SchemaException("the message is nested too deeply for text");
        }

        output.Write("["u8);
        var separator = ""u8;
        foreach (var element in list)
        {
            output.Write(separator);
            separator = ", "u8;
            Value(element, depth + 1);
        }

        output.Write("]"u8);
    }

    private void Number(string digits) =>
        output.Write(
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
        output.Write("\""u8);
        while (!bytes.IsEmpty)
        {
            var status = Rune.DecodeFromUtf8(bytes, out var rune, out var length);
            if (status == System.Buffers.OperationStatus.Done && rune.Value is >= ' ' and not (127 or '"' or '\\'))
            {
                output.Write(bytes[..length]);
            }
            else
            {
                Escaped(bytes[..length]);
            }

            bytes = bytes[length..];
        }

        output.Write("\""u8);
    }

    private void Escaped(ReadOnlySpan<byte> bytes)
    {
        var digits = "0123456789abcdef"u8;
        foreach (var b in bytes)
        {
            if ("\n\r\t\"\\"u8.IndexOf(b) is >= 0 and var index)
            {
                output.Write([(byte)'\\', "nrt\"\\"u8[index]]);
            }
            else
            {
                output.Write([(byte)'\\', (byte)'x', digits[b >> 4], digits[b & 15]]);
            }
        }
    }
}
