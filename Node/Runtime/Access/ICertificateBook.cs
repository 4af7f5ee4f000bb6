namespace Wetware.Host.Access;

/// <summary>The certificates that the cluster replicates.</summary>
internal interface ICertificateBook
{
    /// <summary>Whether the certificates have been read at least once since this node's replica caught up.</summary>
    bool IsCurrent { get; }

    /// <summary>Reads the certificates in this node's replica, and gives them to the check that admits peers.</summary>
    Task ReadAsync();

    /// <summary>
    /// Installs this node's renewed certificate if the replicated state has one, and starts proposing the certificates that this node has
    /// seen, if the replicated state lacks them.
    /// </summary>
    void Follow(CancellationToken stop);
}
