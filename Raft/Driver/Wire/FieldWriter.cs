using System.Buffers.Binary;
using System.Text;

namespace Wetware.Raft.Driver.Wire;

/// <summary>Writes the fields that <see cref="FieldReader"/> reads, into a buffer that is reused.</summary>
internal sealed class FieldWriter
{
    private byte[] _bytes = new byte[256];
    private int _length;

    /// <summary>The bytes so far. Valid until the next write.</summary>
    public Span<byte> Written => _bytes.AsSpan(0, _length);

    public FieldWriter Clear()
    {
        _length = 0;
        return this;
    }

    public FieldWriter Byte(byte value)
    {
        Extend(1)[0] = value;
        return this;
    }

    public FieldWriter Flag(bool value) => Byte(value ? (byte)1 : (byte)0);

    public FieldWriter Count(int value)
    {
        BinaryPrimitives.WriteInt32LittleEndian(Extend(sizeof(int)), value);
        return this;
    }

    public FieldWriter Number(ulong value)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(Extend(sizeof(ulong)), value);
        return this;
    }

    public FieldWriter Bytes(ReadOnlySpan<byte> value)
    {
        value.CopyTo(Reserve(value.Length));
        return this;
    }

    public FieldWriter Address(string value)
    {
        Encoding.ASCII.GetBytes(value, Reserve(value.Length));
        return this;
    }

    /// <summary>Adds a field like <see cref="Bytes"/>, which the caller fills before the next write.</summary>
    public Span<byte> Reserve(int length) => Count(length).Extend(length);

    private Span<byte> Extend(int length)
    {
        if (_length + length > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max(2 * _bytes.Length, _length + length));
        }

        _length += length;
        return _bytes.AsSpan(_length - length, length);
    }
}
