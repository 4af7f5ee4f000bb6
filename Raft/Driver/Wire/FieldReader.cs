using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Wetware.Raft.Driver.Wire;

/// <summary>Reads the fields of a frame. Each method throws <see cref="InvalidDataException"/> if its field is missing or invalid.</summary>
internal ref struct FieldReader(ReadOnlySpan<byte> bytes)
{
    private ReadOnlySpan<byte> _rest = bytes;

    public readonly bool IsAtEnd => _rest.IsEmpty;

    public static void Require([DoesNotReturnIf(false)] bool condition, string otherwise)
    {
        if (!condition)
        {
            throw new InvalidDataException($"a frame has {otherwise}");
        }
    }

    public byte Byte() => Take(1)[0];

    public bool Flag() => Byte() != 0;

    public ulong Number() => BinaryPrimitives.ReadUInt64LittleEndian(Take(sizeof(ulong)));

    /// <summary>Reads a term, an index, a size or a sequence number, to which it is safe to add.</summary>
    public ulong Bounded()
    {
        var value = Number();
        Require(value <= Limits.NumberMax, "a number that is too large");
        return value;
    }

    public int Count(int max)
    {
        var value = BinaryPrimitives.ReadUInt32LittleEndian(Take(sizeof(uint)));
        Require(value <= max, "a length that is too large");
        return (int)value;
    }

    public ReadOnlySpan<byte> Bytes() => Take(Count(_rest.Length));

    /// <summary>Reads an address without decoding it.</summary>
    public ReadOnlySpan<byte> AddressBytes()
    {
        var value = Bytes();
        Require(MemberAddress.IsName(value), "an invalid address");
        return value;
    }

    public string Address() => Encoding.ASCII.GetString(AddressBytes());

    public readonly void RequireEnd() => Require(IsAtEnd, "bytes after its last field");

    private ReadOnlySpan<byte> Take(int length)
    {
        Require(length <= _rest.Length, "too few bytes for its fields");
        var taken = _rest[..length];
        _rest = _rest[length..];
        return taken;
    }
}
