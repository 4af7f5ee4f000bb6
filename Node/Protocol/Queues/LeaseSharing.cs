namespace Wetware.Protocol.Queues;

/// <summary>
/// What else a consumer holds beside the messages of a lease command. If it dies with several, nobody knows which one has killed it. So
/// from cluster level 2 on, such a lease is not an attempt if it expires, and its message is leased alone from then on.
/// </summary>
internal enum LeaseSharing
{
    /// <summary>The consumer does not say. Each of its leases counts, and it gets no message alone.</summary>
    Unknown = 0,

    /// <summary>It holds no others, and leases no more until these have ended.</summary>
    Batch = 1,

    /// <summary>It holds no others, but may lease more while it holds these.</summary>
    Idle = 2,

    /// <summary>It holds others.</summary>
    Busy = 3,
}
