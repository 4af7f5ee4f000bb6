using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// A group's hard state and first index, saved so that the log segments that recorded them can be deleted. Each group has a pair of slots
/// in the state file, each in its own sector. One is synced before the other is written, so that an interrupted write leaves the older
/// slot, and a damaged sector leaves the other copy. The little-endian fields and their sizes in bytes: magic 8, checksum 4, flags 4, group
/// 8, sequence 8, batch 8, oldest segment 8, term 8, vote 8, commit 8, offset (the index before the first entry) 8, the term at the offset
/// 8, and, if a flag says so, the last index that the member acknowledged and lost 8, and the term of the leader that reported that loss 8.
/// The checksum covers everything after it and starts from the folder's incarnation, a random number that identifies the folder.
/// </summary>
internal readonly record struct StateSlot
{
    public const int Bytes = 104;

    // The bytes that the checksum covers in a slot that records no lost entries.
    private const int IntactBytes = 88;
    private const int HasLost = 4;

    private const ulong Magic = 0x544f_4c53_4753_5757;

    public GroupId Group { get; init; }

    /// <summary>The number of writes to this pair of slots. The slot with the higher number is the newer one.</summary>
    public ulong Sequence { get; init; }

    /// <summary>The number of the last log batch (one write and sync) whose changes the slot includes.</summary>
    public ulong Batch { get; init; }

    /// <summary>The number of the oldest log segment that recovery needs. Lower ones may have been deleted.</summary>
    public ulong OldestSegment { get; init; }

    public HardState HardState { get; init; }

    public LogIndex Offset { get; init; }

    public Term OffsetTerm { get; init; }

    public bool IsHardStateUnknown { get; init; }

    public bool IsTailUncertain { get; init; }

    public static uint Salt(ulong incarnation) => SegmentHeader.Salt(0, incarnation);

    public void Write(Span<byte> sector, uint salt)
    {
        sector.Clear();
        BinaryPrimitives.WriteUInt64LittleEndian(sector, Magic);
        var flags = (IsHardStateUnknown ? 1 : 0) | (IsTailUncertain ? 2 : 0) | (HardState.LostUpTo > LogIndex.Zero ? HasLost : 0);
        BinaryPrimitives.WriteInt32LittleEndian(sector[12..], flags);
        BinaryPrimitives.WriteUInt64LittleEndian(sector[16..], Group.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(sector[24..], Sequence);
        BinaryPrimitives.WriteUInt64LittleEndian(sector[32..], Batch);
        BinaryPrimitives.WriteUInt64LittleEndian(sector[40..], OldestSegment);
        BinaryPrimitives.WriteUInt64LittleEndian(sector[48..], HardState.Term.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(sector[56..], HardState.Vote.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(sector[64..], HardState.Commit.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(sector[72..], Offset.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(sector[80..], OffsetTerm.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(sector[88..], HardState.LostUpTo.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(sector[96..], HardState.LostIn.Value);
        BinaryPrimitives.WriteUInt32LittleEndian(sector[8..], Checksum(sector, salt));
    }

    public static bool TryRead(ReadOnlySpan<byte> sector, uint salt, out StateSlot slot)
    {
        slot = default;
        if (
            sector.Length < Bytes
            || BinaryPrimitives.ReadUInt64LittleEndian(sector) != Magic
            || BinaryPrimitives.ReadUInt32LittleEndian(sector[8..]) != Checksum(sector, salt)
        )
        {
            return false;
        }

        var flags = BinaryPrimitives.ReadInt32LittleEndian(sector[12..]);
        slot = new()
        {
            Group = new(BinaryPrimitives.ReadUInt64LittleEndian(sector[16..])),
            Sequence = BinaryPrimitives.ReadUInt64LittleEndian(sector[24..]),
            Batch = BinaryPrimitives.ReadUInt64LittleEndian(sector[32..]),
            OldestSegment = BinaryPrimitives.ReadUInt64LittleEndian(sector[40..]),
            HardState = new(
                new(BinaryPrimitives.ReadUInt64LittleEndian(sector[48..])),
                new(BinaryPrimitives.ReadUInt64LittleEndian(sector[56..])),
                new(BinaryPrimitives.ReadUInt64LittleEndian(sector[64..]))
            )
            {
                LostUpTo = new((flags & HasLost) != 0 ? BinaryPrimitives.ReadUInt64LittleEndian(sector[88..]) : 0),
                LostIn = new((flags & HasLost) != 0 ? BinaryPrimitives.ReadUInt64LittleEndian(sector[96..]) : 0),
            },
            Offset = new(BinaryPrimitives.ReadUInt64LittleEndian(sector[72..])),
            OffsetTerm = new(BinaryPrimitives.ReadUInt64LittleEndian(sector[80..])),
            IsHardStateUnknown = (flags & 1) != 0,
            IsTailUncertain = (flags & 2) != 0,
        };
        return true;
    }

    private static uint Checksum(ReadOnlySpan<byte> sector, uint salt) =>
        Crc32C.Append(salt, sector[12..((sector[12] & HasLost) != 0 ? Bytes : IntactBytes)]);
}
