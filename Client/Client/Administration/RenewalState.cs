namespace Wetware.Client;

/// <summary>How far the delivery of a renewed certificate has progressed.</summary>
internal enum RenewalState
{
    /// <summary>
    /// For a node: the node has confirmed that it presents the new certificate. For a client: the cluster has stored the certificate, and
    /// admits the client with it.
    /// </summary>
    Renewed,

    /// <summary>The peer keeps its present certificate, which is signed by the same key and expires later.</summary>
    Kept,

    /// <summary>
    /// The cluster has stored the certificate, but the node has not answered. The node adopts the certificate when it is back.
    /// </summary>
    Pending,

    /// <summary>The peer still depends on its earlier certificate.</summary>
    Failed,
}
