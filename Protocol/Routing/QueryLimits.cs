namespace Wetware.Protocol.Routing;

/// <summary>The limits of queries of the routing table.</summary>
internal static class QueryLimits
{
    /// <summary>
    /// The longest host name or label "key=value", in bytes: one line of text, so that a heartbeat stays a few datagrams. A longer key is
    /// refused.
    /// </summary>
    public const int LabelBytesMax = 255;

    /// <summary>The longest query, in characters: a line that a person types. A longer one is refused.</summary>
    public const int TextCharsMax = 4096;

    /// <summary>
    /// The maximum number of conditions in a query. A node tests each condition for every record, so a query with more is refused.
    /// </summary>
    public const int ConditionsMax = 32;
}
