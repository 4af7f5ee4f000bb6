using System.Buffers.Binary;

namespace Wetware.Raft.Driver.Wire;

/// <summary>The start of each normal entry but a new leader's empty one. By it, the proposer recognizes its request.</summary>
/// <param name="Kind">What the rest of the entry is: a command, several, or an address.</param>
/// <param name="Run">The random number of one life of the proposer.</param>
/// <param name="Sequence">The number of the request in that life, or that of the first command.</param>
internal readonly record struct EntryHeader(RequestKind Kind, ulong Run, ulong Sequence)
{
    public const int Bytes = 1 + (2 * sizeof(ulong));

    /// <exception cref="InvalidDataException">No member proposes such an entry.</exception>
    public static EntryHeader Read(ReadOnlySpan<byte> entry)
    {
        var fields = new FieldReader(entry);
        var header = new EntryHeader((RequestKind)fields.Byte(), fields.Number(), fields.Bounded());
        var isValid = header.Kind switch
        {
            RequestKind.Command => entry.Length <= Bytes + DriverLimits.CommandBytesMax,
            RequestKind.Commands => entry.Length <= Bytes + DriverLimits.CommandBytesMax && EntryCommands.AreWhole(entry[Bytes..]),
            RequestKind.AddMember or RequestKind.RemoveMember => MemberAddress.IsName(entry[Bytes..]),
            _ => false,
        };
        FieldReader.Require(isValid, "an invalid entry");
        return header;
    }

    public void Write(Span<byte> entry)
    {
        entry[0] = (byte)Kind;
        BinaryPrimitives.WriteUInt64LittleEndian(entry[1..], Run);
        BinaryPrimitives.WriteUInt64LittleEndian(entry[(1 + sizeof(ulong))..], Sequence);
    }
}
