using System.Buffers;
using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Snapshots;

/// <summary>Writes little-endian fields and computes their CRC-32C.</summary>
/// <param name="output">Receives the fields.</param>
internal struct SnapshotWriter(IBufferWriter<byte> output)
{
    private uint _crc = Crc32C.Empty;

    public void Byte(byte value)
    {
        Span<byte> field = [value];
        Put(field);
    }

    public void UInt32(uint value)
    {
        Span<byte> field = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(field, value);
        Put(field);
    }

    public void UInt64(ulong value)
    {
        Span<byte> field = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(field, value);
        Put(field);
    }

    public void UInt128(UInt128 value)
    {
        Span<byte> field = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128LittleEndian(field, value);
        Put(field);
    }

    /// <summary>Writes a length and the bytes.</summary>
    public void Bytes(ReadOnlySpan<byte> bytes)
    {
        UInt32((uint)bytes.Length);
        Put(bytes);
    }

    /// <summary>Writes a message, without its payload. Fields that are 0 for most messages are left out.</summary>
    public void Message(ref SavedMessageFormat format, in SavedMessage message, RecordLocation place)
    {
        var field = output.GetSpan(SavedMessageFormat.BytesMax);
        field = field[..format.Write(field, message, place)];
        _crc = Crc32C.Append(_crc, field);
        output.Advance(field.Length);
    }

    /// <summary>Writes bytes that the checksum does not cover.</summary>
    public readonly void Unchecked(ReadOnlySpan<byte> bytes) => output.Write(bytes);

    /// <summary>Writes the checksum of all fields. No field may follow it.</summary>
    public void Seal() => UInt32(_crc);

    /// <summary>Writes bytes without their length.</summary>
    public void Put(ReadOnlySpan<byte> bytes)
    {
        _crc = Crc32C.Append(_crc, bytes);
        output.Write(bytes);
    }

    /// <inheritdoc cref="Put(ReadOnlySpan{byte})"/>
    public void Put(CellList.Pieces bytes)
    {
        foreach (var piece in bytes)
        {
            Put(piece);
        }
    }
}
