namespace Wetware.Host.Services.Anchors;

/// <summary>The limits of anchors (named slots in a node's memory), each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>The maximum length in characters of an anchor path, as for a file path on Linux.</summary>
    public const int AnchorPathCharsMax = 4_096;

    /// <summary>The maximum number of names in an anchor path, and so the maximum depth of the tree. Deeper paths are refused.</summary>
    public const int AnchorDepthMax = 32;

    /// <summary>
    /// The maximum number of anchors of one node. Each takes a few hundred bytes besides its name and value. When there are this many,
    /// creating another one fails as overloaded.
    /// </summary>
    public const int AnchorsMax = 65_536;

    /// <summary>
    /// The maximum number of bytes that the paths of all anchors of one node take, at two for each character. At the limit, creating an
    /// anchor fails.
    /// </summary>
    public const long AnchorNamesBytesMax = 32L << 20;

    /// <summary>
    /// The maximum size in bytes of the data in one anchor. Larger values are refused. Store a capability that provides them instead.
    /// </summary>
    public const int AnchorDataBytesMax = 64 << 10;

    /// <summary>
    /// The maximum total size in bytes of the data in all anchors of one node, which is held in memory. A write beyond it is refused.
    /// </summary>
    public const long AnchorsBytesMax = 64L << 20;
}
