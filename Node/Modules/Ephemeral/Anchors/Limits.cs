namespace Wetware.Host.Services.Anchors;

/// <summary>The limits of anchors (named slots in a node's memory), each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>Characters of an anchor path, as for a file path on Linux.</summary>
    public const int AnchorPathCharsMax = 4_096;

    /// <summary>Names in an anchor path, and levels of the tree. Deeper paths are refused.</summary>
    public const int AnchorDepthMax = 32;

    /// <summary>
    /// Anchors of one node. Each takes a few hundred bytes besides its name and value. When there are this many, creating another one
    /// fails as overloaded.
    /// </summary>
    public const int AnchorsMax = 65_536;

    /// <summary>Bytes that the paths of all anchors of one node take, at two for each character. Creating further ones fails.</summary>
    public const long AnchorNamesBytesMax = 32L << 20;

    /// <summary>Bytes of data in one anchor. Larger values are refused. Store a capability that provides them instead.</summary>
    public const int AnchorDataBytesMax = 64 << 10;

    /// <summary>Bytes of data in all anchors of one node, which are in memory. A store beyond it is refused.</summary>
    public const long AnchorsBytesMax = 64L << 20;
}
