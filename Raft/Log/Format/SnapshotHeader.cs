using System.Buffers.Binary;
using System.Collections.Immutable;
using Wetware.Core;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// The start of a snapshot's file, written twice, so that one damaged sector does not destroy the configuration. The little-endian fields
/// and their sizes in bytes: magic 8, checksum 4, version 4, group 8, index 8, term 8, data bytes 8, data checksum 4, is complete 1, auto
/// leave 1, five member counts of 2 each (voters, outgoing voters, learners, next learners, witnesses), then the node ids in that order, 8
/// each. The checksum covers everything after it, to the end of the copy. The copy ends with the total size of the parts 8, and their
/// number 4. Parts are immutable files that hold ranges of the data and that snapshots share.
/// </summary>
internal readonly record struct SnapshotHeader(GroupId Group, SnapshotMetadata Metadata, long DataBytes, uint DataChecksum, bool IsComplete)
{
    /// <summary>Bytes of both copies.</summary>
    public const int Bytes = 2 * CopyBytes;

    public const int Version = 1;

    /// <summary>The version of snapshots with parts, so that releases without support for parts refuse them.</summary>
    private const int VersionWithParts = 2;

    private const int CopyBytes = 1 << 14;
    private const int NodesAt = 64;
    private const int Roles = 5;
    private const ulong Magic = 0x5041_4e53_5757_5757;

    /// <summary>The number of rows of the <see cref="PartTable"/>.</summary>
    public int PartCount { get; init; }

    /// <summary>Bytes of the data that are in parts.</summary>
    public long PartBytes { get; init; }

    public byte[] Encode()
    {
        var bytes = new byte[Bytes];
        Encode(bytes);
        return bytes;
    }

    public void WriteTo(IFile file)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        Encode(bytes);
        file.WriteAt(bytes, 0);
    }

    private void Encode(Span<byte> bytes)
    {
        var copy = bytes[..CopyBytes];
        copy.Clear();
        BinaryPrimitives.WriteUInt64LittleEndian(copy, Magic);
        BinaryPrimitives.WriteInt32LittleEndian(copy[12..], PartCount == 0 ? Version : VersionWithParts);
        BinaryPrimitives.WriteInt64LittleEndian(copy[^12..], PartBytes);
        BinaryPrimitives.WriteInt32LittleEndian(copy[^4..], PartCount);
        BinaryPrimitives.WriteUInt64LittleEndian(copy[16..], Group.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(copy[24..], Metadata.Index.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(copy[32..], Metadata.Term.Value);
        BinaryPrimitives.WriteInt64LittleEndian(copy[40..], DataBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(copy[48..], DataChecksum);
        copy[52] = IsComplete ? (byte)1 : (byte)0;
        var conf = Metadata.ConfState;
        copy[53] = conf.AutoLeave ? (byte)1 : (byte)0;
        ImmutableArray<NodeId>[] roles = [conf.Voters, conf.VotersOutgoing, conf.Learners, conf.LearnersNext, conf.Witnesses];
        var at = NodesAt;
        for (var role = 0; role < Roles; role++)
        {
            Invariant.Check(roles[role].Length <= LogLimits.ConfStateNodesMax);
            BinaryPrimitives.WriteUInt16LittleEndian(copy[(54 + (2 * role))..], (ushort)roles[role].Length);
            foreach (var node in roles[role])
            {
                BinaryPrimitives.WriteUInt64LittleEndian(copy[at..], node.Value);
                at += sizeof(ulong);
            }
        }

        BinaryPrimitives.WriteUInt32LittleEndian(copy[8..], Crc32C.Of(copy[12..]));
        copy.CopyTo(bytes[CopyBytes..]);
    }

    /// <summary>Reads the header of a file.</summary>
    /// <exception cref="LogVersionException">Another format.</exception>
    public static bool TryRead(IFile file, out SnapshotHeader header)
    {
        Span<byte> bytes = stackalloc byte[Bytes];
        return TryRead(bytes[..file.ReadAt(bytes, 0)], out header);
    }

    /// <summary>Reads the first copy that is intact.</summary>
    /// <exception cref="LogVersionException">Another format.</exception>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out SnapshotHeader header)
    {
        header = default;
        for (var at = 0; at + CopyBytes <= bytes.Length; at += CopyBytes)
        {
            var copy = bytes.Slice(at, CopyBytes);
            if (
                BinaryPrimitives.ReadUInt64LittleEndian(copy) != Magic
                || BinaryPrimitives.ReadUInt32LittleEndian(copy[8..]) != Crc32C.Of(copy[12..])
            )
            {
                continue;
            }

            var version = BinaryPrimitives.ReadInt32LittleEndian(copy[12..]);
            if (version is not (Version or VersionWithParts))
            {
                throw new LogVersionException($"a snapshot has format {version}; this program reads formats up to {VersionWithParts} only");
            }

            return TryReadCopy(copy, out header);
        }

        return false;
    }

    private static bool TryReadCopy(ReadOnlySpan<byte> copy, out SnapshotHeader header)
    {
        header = default;
        var roles = new ImmutableArray<NodeId>[Roles];
        var at = NodesAt;
        for (var role = 0; role < Roles; role++)
        {
            var count = BinaryPrimitives.ReadUInt16LittleEndian(copy[(54 + (2 * role))..]);
            if (count > LogLimits.ConfStateNodesMax)
            {
                return false;
            }

            var nodes = ImmutableArray.CreateBuilder<NodeId>(count);
            for (var i = 0; i < count; i++, at += sizeof(ulong))
            {
                nodes.Add(new(BinaryPrimitives.ReadUInt64LittleEndian(copy[at..])));
            }

            roles[role] = nodes.MoveToImmutable();
        }

        header = new(
            new(BinaryPrimitives.ReadUInt64LittleEndian(copy[16..])),
            new(
                new(BinaryPrimitives.ReadUInt64LittleEndian(copy[24..])),
                new(BinaryPrimitives.ReadUInt64LittleEndian(copy[32..])),
                new()
                {
                    Voters = roles[0],
                    VotersOutgoing = roles[1],
                    Learners = roles[2],
                    LearnersNext = roles[3],
                    Witnesses = roles[4],
                    AutoLeave = copy[53] != 0,
                }
            ),
            BinaryPrimitives.ReadInt64LittleEndian(copy[40..]),
            BinaryPrimitives.ReadUInt32LittleEndian(copy[48..]),
            copy[52] != 0
        )
        {
            PartBytes = BinaryPrimitives.ReadInt64LittleEndian(copy[^12..]),
            PartCount = BinaryPrimitives.ReadInt32LittleEndian(copy[^4..]),
        };
        return header is { PartCount: >= 0 and <= int.MaxValue / PartTable.RowBytes, PartBytes: >= 0 }
            && header.PartCount == 0 == (header.PartBytes == 0)
            && header.DataBytes >= header.PartBytes;
    }
}
