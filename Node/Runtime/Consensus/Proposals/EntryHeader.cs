using System.Buffers.Binary;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>
/// The first 24 bytes of an entry's payload, before the command: the server id of the proposing process (which identifies one run of a
/// node), the number of the proposal, and the leader's time in Unix milliseconds. All are little-endian. The proposer recognizes its own
/// entries by the first two.
/// </summary>
/// <param name="Process">The server id of the proposing process.</param>
/// <param name="Number">The number of the proposal within that process.</param>
internal readonly record struct EntryHeader(ulong Process, ulong Number)
{
    public const int Bytes = 24;

    public static bool TryRead(ReadOnlySpan<byte> payload, out EntryHeader header)
    {
        if (payload.Length < Bytes)
        {
            header = default;
            return false;
        }

        header = new EntryHeader(BinaryPrimitives.ReadUInt64LittleEndian(payload), BinaryPrimitives.ReadUInt64LittleEndian(payload[8..]));
        return true;
    }

    /// <summary>Returns the time at which the leader accepted the command.</summary>
    public static ulong TimeOf(ReadOnlySpan<byte> payload) => BinaryPrimitives.ReadUInt64LittleEndian(payload[16..]);

    /// <summary>The command of an entry that has a header.</summary>
    public static Queue.CommittedCommand CommandOf(in Raft.Entry entry) => new(entry.Index, TimeOf(entry.Data.Span), entry.Data[Bytes..]);

    /// <summary>Writes the leader's time into an entry's payload, which completes the header.</summary>
    public static void Stamp(Span<byte> payload, ulong time) => BinaryPrimitives.WriteUInt64LittleEndian(payload[16..], time);

    /// <summary>Writes the process and the number into a payload. <see cref="Stamp"/> adds the time.</summary>
    public void Write(Span<byte> payload)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(payload, Process);
        BinaryPrimitives.WriteUInt64LittleEndian(payload[8..], Number);
    }
}
