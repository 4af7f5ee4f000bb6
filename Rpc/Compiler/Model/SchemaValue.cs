using Wetware.Capnp;

namespace Wetware.Compiler.Model;

/// <summary>A constant or a default.</summary>
/// <param name="Kind">The kind of the value.</param>
/// <param name="Bits">A scalar's bits, zero-extended; an enum's number.</param>
/// <param name="Bytes">
/// Text (without its terminator) or data. For a list, struct or AnyPointer: a message of one segment whose root is the value. Null if there
/// is none.
/// </param>
internal sealed record SchemaValue(TypeKind Kind, ulong Bits, byte[]? Bytes)
{
    public static SchemaValue Void { get; } = new(TypeKind.Void, 0, null);

    /// <summary>Whether the value is zero or empty, which is how a field of all zero bits reads.</summary>
    public bool IsZero => Bits == 0 && (Bytes is null || Bytes.Length == 0);

    /// <summary>A pointer's value, as a message of one segment whose root it is.</summary>
    public byte[] Segment()
    {
        if (Kind is not (TypeKind.Text or TypeKind.Data))
        {
            return Bytes ?? new byte[8];
        }

        using var message = new MessageBuilder(((Bytes?.Length ?? 0) / 8) + 2);
        WriteTo(message.Root);
        return message.GetSegmentBytes(0).ToArray();
    }

    /// <summary>Passes the value, a list or a struct, to <c>read</c>. The reader is valid only until that callback returns.</summary>
    public void Read(Action<PointerReader> read)
    {
        using var message = new MessageReader();
        message.OpenSegment(Bytes);
        read(message.Root);
    }

    public void WriteTo(PointerBuilder target)
    {
        switch (Kind)
        {
            case var _ when Bytes is null:
                target.Clear();
                break;
            case TypeKind.Text:
                target.SetText(Bytes);
                break;
            case TypeKind.Data:
                target.SetData(Bytes);
                break;
            default:
                Read(root => target.Set(root));
                break;
        }
    }

    /// <summary>Writes the value to a field. The offset counts in units of the value's size.</summary>
    public void WriteTo(StructBuilder target, int offset)
    {
        switch (new SchemaType(Kind))
        {
            case { IsPointer: true }:
                WriteTo(target.GetPointer(offset));
                break;
            case { Bits: 1 }:
                target.SetBool(offset, Bits != 0);
                break;
            case { Bits: 8 }:
                target.SetUInt8(offset, (byte)Bits);
                break;
            case { Bits: 16 }:
                target.SetUInt16(offset, (ushort)Bits);
                break;
            case { Bits: 32 }:
                target.SetUInt32(offset, (uint)Bits);
                break;
            case { Bits: 64 }:
                target.SetUInt64(offset, Bits);
                break;
        }
    }
}
