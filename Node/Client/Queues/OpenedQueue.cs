namespace Wetware.Client;

/// <summary>An entry of the <see cref="OpenedQueues"/>.</summary>
/// <param name="Client">Has opened the queue, and knows where to create it again.</param>
/// <param name="Queue">The first handle.</param>
internal sealed record OpenedQueue(QueueClient Client, MessageQueue Queue)
{
    /// <summary>Whether this client has deleted the queue. The handles from the cache are older than that, and must not create it again.</summary>
    public bool IsDeleted { get; set; }

    /// <summary>Whether a call without options has opened it, perhaps because it has <see cref="QueueOwners">an owner</see>.</summary>
    public bool OpensByDefault { get; set; }

    /// <summary>How often the cluster was asked for it.</summary>
    public long Lookups { get; set; }

    /// <summary>The timestamp of its last answer.</summary>
    public long SeenAt { get; set; }
}
