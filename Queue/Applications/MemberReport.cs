using System.Buffers.Binary;
using Wetware.Protocol.Machines;

namespace Wetware.Queue.Applications;

/// <summary>The hashes of members in a voter's report: two bytes with their number, and then the id and the hash of each.</summary>
internal static class MemberReport
{
    /// <summary>The most members in a report. Of further ones, those with the highest ids are not compared.</summary>
    private const int MembersMax = 2_048;

    private const int MemberBytes = 2 * sizeof(ulong);

    /// <summary>Returns the hashes by their ids.</summary>
    public static Dictionary<ulong, ulong> Index(MemberDigest[] members) =>
        members
            .AggregateBy(static one => one.Id, 0UL, static (sum, one) => sum + one.Hash)
            .OrderBy(static one => one.Key)
            .Take(MembersMax)
            .ToDictionary();

    public static int BytesOf(Dictionary<ulong, ulong>? members) => members is null ? 0 : sizeof(ushort) + (MemberBytes * members.Count);

    public static void Write(Span<byte> output, Dictionary<ulong, ulong> members)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(output, (ushort)members.Count);
        output = output[sizeof(ushort)..];
        foreach (var (id, hash) in members)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(output, id);
            BinaryPrimitives.WriteUInt64LittleEndian(output[sizeof(ulong)..], hash);
            output = output[MemberBytes..];
        }
    }

    /// <summary>Reads the hashes, and advances past them. Returns null if the input is too short.</summary>
    public static Dictionary<ulong, ulong>? Read(ref ReadOnlySpan<byte> input)
    {
        if (!BinaryPrimitives.TryReadUInt16LittleEndian(input, out var count) || input.Length < sizeof(ushort) + (MemberBytes * count))
        {
            return null;
        }

        var members = new Dictionary<ulong, ulong>(count);
        input = input[sizeof(ushort)..];
        for (; count > 0; count--)
        {
            members[BinaryPrimitives.ReadUInt64LittleEndian(input)] = BinaryPrimitives.ReadUInt64LittleEndian(input[sizeof(ulong)..]);
            input = input[MemberBytes..];
        }

        return members;
    }
}
