namespace Wetware.Protocol.Blobs;

/// <summary>The limits on the blocks and trees in which blobs are stored.</summary>
internal static class Limits
{
    /// <summary>The maximum size of a block in bytes. It matches IPFS, so that a file gets the same id in both systems.</summary>
    public const int BlockBytesMax = 256 << 10;

    /// <summary>The maximum number of links in a block, as in IPFS. A block with more is refused.</summary>
    public const int LinksMax = 174;

    /// <summary>The maximum number of levels of inner blocks, enough for 200 TB. Deeper trees are refused.</summary>
    public const int DepthMax = 4;

    /// <summary>The most blocks of one transfer that are in flight. Several at a time hide the round-trip time.</summary>
    public const int Window = 8;
}
