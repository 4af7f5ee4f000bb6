namespace Wetware.Client;

/// <summary>An entry of the <see cref="OpenedQueues"/>.</summary>
/// <param name="Client">The client that opened the queue. It knows in which shard to create the queue again.</param>
/// <param name="Queue">The handle from the first lookup. Handles from the cache are copies of it.</param>
internal sealed record OpenedQueue(QueueClient Client, MessageQueue Queue)
{
    /// <summary>
    /// Whether this client has deleted the queue. Handles that came from the cache before the deletion must then not create the queue
    /// again.
    /// </summary>
    public bool IsDeleted { get; set; }

    /// <summary>
    /// Whether a call with default options has opened the queue. Such a call also accepts a queue with other options if it has
    /// <see cref="QueueOwners">an owner</see>: a declaration or a hosted consumer that sets its options.
    /// </summary>
    public bool OpensByDefault { get; set; }

    /// <summary>How often the queue was looked up in the cluster.</summary>
    public long Lookups { get; set; }

    /// <summary>The timestamp of the last lookup.</summary>
    public long SeenAt { get; set; }
}
