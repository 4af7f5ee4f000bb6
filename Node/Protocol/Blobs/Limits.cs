namespace Wetware.Protocol.Blobs;

/// <summary>The limits on the blocks and trees in which blobs are stored.</summary>
internal static class Limits
{
    /// <summary>Bytes of a block, as in IPFS, so that both give a file the same id. Larger ones are refused.</summary>
    public const int BlockBytesMax = 256 << 10;

    /// <summary>Links of a block, as in IPFS. More are refused.</summary>
    public const int LinksMax = 174;

    /// <summary>Levels of blocks with links, enough for 200 TB. Deeper trees are refused.</summary>
    public const int DepthMax = 4;

    /// <summary>The most blocks of one transfer that are in flight. Several at a time hide the round-trip time.</summary>
    public const int Window = 8;
}
