using System.Buffers.Binary;
using Wetware.Core;

namespace Wetware.Raft.Log.Format;

/// <summary>
/// The owner and the layout of a data folder. The file contains two copies in separate sectors. The little-endian fields and their sizes in
/// bytes: magic 8, checksum 4, version 4, cluster 8, node 8, incarnation 8, segment bytes 4, sector bytes 4. The checksum covers everything
/// after it. The incarnation is a random number that identifies this folder.
/// </summary>
internal readonly record struct IdentityFile(LogIdentity Identity, int SegmentBytes, int SectorBytes)
{
    /// <summary>The size of the file in bytes: two copies.</summary>
    public const int Bytes = 2 * CopyStride;

    /// <summary>The format of a new folder.</summary>
    public const int Version = 3;

    /// <summary>
    /// The highest format that this program reads. All formats share this file's layout. A higher number only keeps out older programs,
    /// which would not understand the entries.
    /// </summary>
    public const int VersionMax = 13;

    private const int CopyStride = LogLimits.SectorBytesMax;
    private const int CopyBytes = 48;
    private const ulong Magic = 0x5449_4e45_4449_5757;

    public int Format { get; init; } = Version;

    /// <summary>Overwrites one copy after the other. This needs no additional disk space, and one copy is intact at any moment.</summary>
    /// <param name="file">The file.</param>
    /// <param name="isRepair">
    /// True skips a copy that is already correct. That copy may be the only intact one, and a write could tear it.
    /// </param>
    public void Rewrite(IFile file, bool isRepair)
    {
        var bytes = Encode();
        for (var at = 0; at < Bytes; at += CopyStride)
        {
            var copy = bytes.AsSpan(at, CopyStride);
            if (!isRepair || !Contains(file, copy, at))
            {
                file.WriteAt(copy, at);
                file.Sync();
            }
        }
    }

    public bool IsIn(IFile file) => Contains(file, Encode(), 0);

    public byte[] Encode()
    {
        var bytes = new byte[Bytes];
        for (var at = 0; at < Bytes; at += CopyStride)
        {
            var copy = bytes.AsSpan(at, CopyBytes);
            BinaryPrimitives.WriteUInt64LittleEndian(copy, Magic);
            BinaryPrimitives.WriteInt32LittleEndian(copy[12..], Format);
            BinaryPrimitives.WriteUInt64LittleEndian(copy[16..], Identity.Cluster);
            BinaryPrimitives.WriteUInt64LittleEndian(copy[24..], Identity.Node.Value);
            BinaryPrimitives.WriteUInt64LittleEndian(copy[32..], Identity.Incarnation);
            BinaryPrimitives.WriteInt32LittleEndian(copy[40..], SegmentBytes);
            BinaryPrimitives.WriteInt32LittleEndian(copy[44..], SectorBytes);
            BinaryPrimitives.WriteUInt32LittleEndian(copy[8..], Crc32C.Of(copy[12..]));
        }

        return bytes;
    }

    /// <summary>Reads the first copy that is intact.</summary>
    /// <exception cref="LogVersionException">Another format.</exception>
    /// <exception cref="LogFormatException">Neither copy is intact.</exception>
    public static IdentityFile Decode(ReadOnlySpan<byte> bytes)
    {
        for (var at = 0; at + CopyBytes <= bytes.Length; at += CopyStride)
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
            if (version is < Version or > VersionMax)
            {
                throw new LogVersionException(
                    $"the data folder has format {version}; this program reads formats {Version} to {VersionMax}. {AdviceFor(version)}"
                );
            }

            return Checked(
                new(
                    new(
                        BinaryPrimitives.ReadUInt64LittleEndian(copy[16..]),
                        new(BinaryPrimitives.ReadUInt64LittleEndian(copy[24..])),
                        BinaryPrimitives.ReadUInt64LittleEndian(copy[32..])
                    ),
                    BinaryPrimitives.ReadInt32LittleEndian(copy[40..]),
                    BinaryPrimitives.ReadInt32LittleEndian(copy[44..])
                )
                {
                    Format = version,
                }
            );
        }

        throw new LogFormatException("the identity file is damaged in both copies");
    }

    private static bool Contains(IFile file, ReadOnlySpan<byte> expected, int at)
    {
        var found = new byte[expected.Length];
        try
        {
            return expected.SequenceEqual(found.AsSpan(0, file.ReadAt(found, at)));
        }
        catch (IOException)
        {
            // An unreadable sector counts as damage.
            return false;
        }
    }

    private static string AdviceFor(int version) =>
        version switch
        {
            > VersionMax => "Start the node with the newer release that wrote the folder, or restore an earlier backup into an empty one",
            2 => "A node migrates it when it starts: run 'ww start' with this folder once",
            _ => "No release wrote it: export its data with the build that did, and start the node with an empty data folder",
        };

    private static IdentityFile Checked(IdentityFile file)
    {
        try
        {
            LogLimits.Check(file.SegmentBytes, file.SectorBytes);
        }
        catch (ArgumentException nonsense)
        {
            throw new LogFormatException("the identity file contains invalid sizes", nonsense);
        }

        return file;
    }
}
