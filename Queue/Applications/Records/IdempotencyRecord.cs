using System.Buffers.Binary;
using Wetware.Protocol.Machines;

namespace Wetware.Queue.Applications.Records;

/// <summary>
/// The result of a command with an idempotency key. It is stored in little-endian order as the key (16 bytes), the command's hash (8), the
/// expiry (7), the status (1), the length of the reply (4, whose top bit says that there is an alias), the alias (16) and the reply.
/// </summary>
internal readonly ref struct IdempotencyRecord
{
    private const int HashBytes = 16;
    private const int CommandAt = HashBytes;
    private const int ExpiryAt = CommandAt + sizeof(ulong);
    private const int LengthAt = ExpiryAt + sizeof(ulong);
    private const int HeadBytes = LengthAt + sizeof(int);
    private const int ExpiryBits = 56;
    private const ulong ExpiryMax = (1UL << ExpiryBits) - 1;
    private const int AliasMark = int.MinValue;

    /// <summary>The hash of the idempotency key; 0 if this is no record.</summary>
    public UInt128 Key { get; init; }

    /// <summary>A second hash of that key (<see cref="CommandTag.Alias"/>); 0 for none.</summary>
    public UInt128 Alias { get; init; }

    /// <summary>The hash of the command that first used the key.</summary>
    public ulong Command { get; init; }

    /// <summary>When the record is forgotten, in Unix milliseconds.</summary>
    public ulong Expiry { get; init; }

    public MachineStatus Status { get; init; }

    /// <summary>The command's reply, or the reason for its rejection.</summary>
    public ReadOnlySpan<byte> Reply { get; init; }

    public bool Exists => Key != UInt128.Zero;

    public bool HasAlias => Alias != UInt128.Zero;

    /// <summary>Its stored size.</summary>
    public int Bytes => HeadBytes + (HasAlias ? HashBytes : 0) + Reply.Length;

    /// <summary>Reads the first record of some bytes, without copying its reply.</summary>
    /// <exception cref="InvalidDataException">It is truncated.</exception>
    public static IdempotencyRecord Read(ReadOnlySpan<byte> bytes)
    {
        var marked = bytes.Length >= HeadBytes ? BinaryPrimitives.ReadInt32LittleEndian(bytes[LengthAt..]) : 0;
        var hasAlias = (marked & AliasMark) != 0;
        var length = marked & ~AliasMark;
        var replyAt = HeadBytes + (hasAlias ? HashBytes : 0);
        if (length > bytes.Length - replyAt)
        {
            throw new InvalidDataException("an idempotency record is truncated");
        }

        var packed = BinaryPrimitives.ReadUInt64LittleEndian(bytes[ExpiryAt..]);
        return new()
        {
            Key = BinaryPrimitives.ReadUInt128LittleEndian(bytes),
            Alias = hasAlias ? BinaryPrimitives.ReadUInt128LittleEndian(bytes[HeadBytes..]) : UInt128.Zero,
            Command = BinaryPrimitives.ReadUInt64LittleEndian(bytes[CommandAt..]),
            Expiry = packed & ExpiryMax,
            Status = (MachineStatus)(packed >> ExpiryBits),
            Reply = bytes.Slice(replyAt, length),
        };
    }

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt128LittleEndian(bytes, Key);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[CommandAt..], Command);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[ExpiryAt..], Math.Min(Expiry, ExpiryMax) | ((ulong)Status << ExpiryBits));
        BinaryPrimitives.WriteInt32LittleEndian(bytes[LengthAt..], Reply.Length | (HasAlias ? AliasMark : 0));
        if (HasAlias)
        {
            BinaryPrimitives.WriteUInt128LittleEndian(bytes[HeadBytes..], Alias);
        }

        Reply.CopyTo(bytes[(Bytes - Reply.Length)..]);
    }
}
