using System.Buffers.Binary;

namespace Wetware.Protocol.Queues;

/// <summary>The note in an idempotency record by which a build with other message types recognizes its retry.</summary>
/// <remarks>
/// A handler publishes Invoice(7, 40) with the key "a", and dies. A new build gets its message again, and publishes Invoice(7, 40, "EUR").
/// The hashes of the requests differ. The summaries show that the types differ too, and that the members which both have are equal, so it
/// is a retry. Invoice(7, 41, "EUR") is not.
/// <para>
/// A summary has 4 bytes for the hash of the request without its typed payloads, and 4 for the hash of their types. For each of the first
/// members, 2 bytes for its id and 2 for the hash of its values follow.
/// </para>
/// </remarks>
internal struct RequestSummary()
{
    /// <summary>It leaves room for 14 members. Later ones are compared only between builds with the same types.</summary>
    public const int BytesMax = 64;

    private const int TypesAt = 4;
    private const int MembersAt = 8;
    private const int MemberBytes = 4;

    private readonly byte[] _bytes = new byte[BytesMax];
    private int _length = MembersAt;

    /// <summary>Whether two requests with different hashes differ only by the declarations of their types.</summary>
    public static bool IsRepeat(ReadOnlySpan<byte> first, ReadOnlySpan<byte> next)
    {
        if (first.Length < MembersAt || !first.StartsWith(next[..TypesAt]) || first.StartsWith(next[..MembersAt]))
        {
            return false;
        }

        for (var members = next[MembersAt..]; !members.IsEmpty; members = members[MemberBytes..])
        {
            var at = Find(first, BinaryPrimitives.ReadUInt16LittleEndian(members));
            if (at < first.Length && !first[at..].StartsWith(members[..MemberBytes]))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Adds one value of a member.</summary>
    public void Add(ushort id, ushort hash)
    {
        var at = Find(_bytes.AsSpan(0, _length), id);
        if (at == _bytes.Length)
        {
            return;
        }

        var sum = _bytes.AsSpan(at + sizeof(ushort));
        var before = at < _length ? BinaryPrimitives.ReadUInt16LittleEndian(sum) : 0;
        BinaryPrimitives.WriteUInt16LittleEndian(_bytes.AsSpan(at), id);
        BinaryPrimitives.WriteUInt16LittleEndian(sum, (ushort)(before + hash));
        _length = Math.Max(_length, at + MemberBytes);
    }

    public readonly ReadOnlyMemory<byte> Finish(uint envelope, uint types)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(_bytes, envelope);
        BinaryPrimitives.WriteUInt32LittleEndian(_bytes.AsSpan(TypesAt), types);
        return _bytes.AsMemory(0, _length);
    }

    /// <summary>Returns the position of a member, or else the end of the members.</summary>
    private static int Find(ReadOnlySpan<byte> summary, ushort id)
    {
        var at = MembersAt;
        while (at + MemberBytes <= summary.Length && BinaryPrimitives.ReadUInt16LittleEndian(summary[at..]) != id)
        {
            at += MemberBytes;
        }

        return at;
    }
}
