namespace Wetware.Host.Platform;

/// <summary>The limits of the node, each with its unit and its reason.</summary>
internal static class Limits
{
    /// <summary>The maximum length of a namespace, in characters. Every handshake contains it.</summary>
    public const int NamespaceCharsMax = 64;

    /// <summary>
    /// The maximum length of one "key=value" label, in characters. Every gossip heartbeat contains the node's labels, and must fit in a
    /// datagram.
    /// </summary>
    public const int MetaCharsMax = 256;
}
