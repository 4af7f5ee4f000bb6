namespace Wetware.Client;

/// <summary>How far a renewed certificate has come.</summary>
internal enum RenewalState
{
    /// <summary>A node has confirmed that it presents it. For a client, the cluster has stored it, and admits the client by it.</summary>
    Renewed,

    /// <summary>The peer has a certificate of the same key that ends later, and keeps that.</summary>
    Kept,

    /// <summary>The cluster has stored it, but the node has not answered. It takes the certificate when it returns.</summary>
    Pending,

    /// <summary>The peer still depends on its earlier certificate.</summary>
    Failed,
}
