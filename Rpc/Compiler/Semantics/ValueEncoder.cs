using Wetware.Capnp;
using Wetware.Compiler.Model;
using Wetware.Core;

namespace Wetware.Compiler.Semantics;

/// <summary>Encodes lists and structs from their encoded parts, each as a message of one segment.</summary>
internal static class ValueEncoder
{
    /// <summary>The most bytes that a value adds to a list or struct.</summary>
    public static long BytesOf(SchemaValue value) => 16 + (value.Bytes?.Length ?? 0);

    public static byte[] Encode(long bytesMax, Action<PointerBuilder> fill)
    {
        using var message = new MessageBuilder((int)(bytesMax / 8) + 4);
        fill(message.Root);
        Invariant.Check(message.SegmentCount == 1);
        return message.GetSegmentBytes(0).ToArray();
    }

    public static void WriteList(PointerBuilder target, SchemaType element, StructSize size, SchemaValue[] items)
    {
        var width = element.Bits switch
        {
            0 => element.IsPointer ? ElementSize.Pointer : ElementSize.Void,
            1 => ElementSize.Bit,
            8 => ElementSize.Byte,
            16 => ElementSize.TwoBytes,
            32 => ElementSize.FourBytes,
            _ => ElementSize.EightBytes,
        };
        var list = element.Kind == TypeKind.Struct ? target.InitStructList(size, items.Length) : target.InitList(width, items.Length);
        foreach (var (i, item) in items.Index())
        {
            switch (list.ElementSize)
            {
                case ElementSize.InlineComposite:
                    item.Read(root => list.GetStruct(i).CopyFrom(root.GetStruct()));
                    break;
                case ElementSize.Pointer:
                    item.WriteTo(list.GetPointer(i));
                    break;
                case ElementSize.Bit:
                    list.SetBool(i, item.Bits != 0);
                    break;
                case ElementSize.Byte:
                    list.SetScalar(i, (byte)item.Bits);
                    break;
                case ElementSize.TwoBytes:
                    list.SetScalar(i, (ushort)item.Bits);
                    break;
                case ElementSize.FourBytes:
                    list.SetScalar(i, (uint)item.Bits);
                    break;
                case ElementSize.EightBytes:
                    list.SetScalar(i, item.Bits);
                    break;
            }
        }
    }

    /// <summary>
    /// Writes a field, and makes it the active member if it is in a union. A scalar must already be XORed with the field's default. If the
    /// field is a group, its members are cleared.
    /// </summary>
    public static void WriteField(StructBuilder target, Shape field, SchemaValue value)
    {
        if (field.InUnion)
        {
            target.SetUInt16(field.Parent!.Union!.TagOffset!.Value, field.Discriminant);
        }

        if (field.Type is not null)
        {
            (value with { Kind = value.Bytes is null ? field.Type.Kind : value.Kind }).WriteTo(target, field.Offset);
        }

        foreach (var inner in field.Fields.Values.Where(inner => !inner.InUnion || inner.Discriminant == 0))
        {
            WriteField(target, inner, SchemaValue.Void);
        }
    }
}
