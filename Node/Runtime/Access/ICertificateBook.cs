namespace Wetware.Host.Access;

/// <summary>The certificates that the cluster replicates.</summary>
internal interface ICertificateBook
{
    /// <summary>Whether the book was read since the replica has caught up.</summary>
    bool IsCurrent { get; }

    /// <summary>Passes the certificates in this node's replica on to the admission.</summary>
    Task ReadAsync();

    /// <summary>Takes a stored renewal of this node into use, and starts to store what the replica lacks.</summary>
    void Follow(CancellationToken stop);
}
