using Wetware.Core;
using Wetware.Core.Multiformats;

namespace Wetware.Protocol.Blobs;

/// <summary>Encodes the inner blocks of a blob: dag-pb nodes that describe a file of UnixFS. Only the canonical form is read.</summary>
internal static class TreeBlock
{
    // Protobuf field tags: the field number times eight, plus the wire type (2 for bytes).
    private const byte NodeData = 0x0a;
    private const byte NodeLink = 0x12;
    private const byte LinkHash = 0x0a;
    private const byte LinkName = 0x12;
    private const byte LinkTreeSize = 0x18;
    private const byte DataType = 0x08;
    private const byte DataSize = 0x18;
    private const byte DataPartSize = 0x20;
    private const byte FileType = 2;

    // The largest size in a link. It keeps the sum of a block's sizes from overflowing.
    private const long SizeMax = 1L << 54;

    public static byte[] Encode(IReadOnlyList<BlobLink> links)
    {
        Invariant.Check(links.Count is > 0 and <= Limits.LinksMax);
        byte[] data =
        [
            DataType,
            FileType,
            .. Number(DataSize, links.Sum(static link => link.Size)),
            .. links.SelectMany(static link => Number(DataPartSize, link.Size)),
        ];
        return
        [
            .. links.SelectMany(static link =>
                Bytes(NodeLink, [.. Bytes(LinkHash, link.Cid.Span), LinkName, 0, .. Number(LinkTreeSize, link.TreeSize)])
            ),
            .. Bytes(NodeData, data),
        ];
    }

    /// <summary>
    /// Decodes the links of an inner block. Invariant: each link has content, so the size of a blob bounds the work of reading it.
    /// </summary>
    /// <exception cref="WetwareException">The block is not in the canonical form.</exception>
    public static List<BlobLink> Decode(ReadOnlySpan<byte> block)
    {
        var links = new List<BlobLink>();
        var rest = block;
        while (rest is [NodeLink, ..] && links.Count < Limits.LinksMax)
        {
            var link = ReadBytes(ref rest);
            var cid = Cid.TryFromBytes(ReadBytes(ref link), out var known) ? known : throw Malformed();
            ReadBytes(ref link);
            links.Add(new BlobLink(cid, 0, ReadNumber(ref link)));
        }

        var data = ReadBytes(ref rest);
        ReadNumber(ref data);
        ReadNumber(ref data);
        for (var i = 0; i < links.Count; i++)
        {
            links[i] = links[i] with { Size = ReadNumber(ref data) };
        }

        // Encoding the links again and comparing the bytes checks all keys and fields that were skipped above.
        return links.Count > 0 && links.TrueForAll(static link => link.Size > 0) && block.SequenceEqual(Encode(links))
            ? links
            : throw Malformed();
    }

    /// <summary>The number of bytes of the blob's content in a block and in all blocks below it.</summary>
    public static long SizeOf(Cid cid, ReadOnlySpan<byte> block) => cid.IsTree ? Decode(block).Sum(static link => link.Size) : block.Length;

    public static WetwareException Malformed() => new(FailureReason.Invalid, "the blob is not a well-formed tree of blocks");

    private static byte[] Number(byte key, long value)
    {
        Span<byte> digits = stackalloc byte[Varint.BytesMax];
        return [key, .. digits[..Varint.Write(digits, (ulong)value)]];
    }

    private static byte[] Bytes(byte key, ReadOnlySpan<byte> value) => [.. Number(key, value.Length), .. value];

    private static long ReadNumber(ref ReadOnlySpan<byte> source) =>
        Varint.TryRead(ref source, out _) && Varint.TryRead(ref source, out var value) && value <= SizeMax
            ? (long)value
            : throw Malformed();

    private static ReadOnlySpan<byte> ReadBytes(scoped ref ReadOnlySpan<byte> source) =>
        Varint.TryRead(ref source, out _) && Varint.TryReadPrefixed(ref source, out var value) ? value : throw Malformed();
}
