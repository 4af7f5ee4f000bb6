namespace Wetware.Protocol.Queues;

/// <summary>
/// Which other leases a consumer holds when it sends a lease command. If a consumer crashes while it holds several messages, nobody knows
/// which one caused the crash. So from cluster level 2 on, such a lease does not count as an
/// attempt if it expires, and its message is leased alone from then on. From level 9 on, the latter takes two expiries. From level 10
/// on, such suspects are leased several at a time, and each further expiry halves their number.
/// </summary>
internal enum LeaseSharing
{
    /// <summary>The consumer does not say. Each of its leases counts as an attempt, and no message is leased to it alone.</summary>
    Unknown = 0,

    /// <summary>The consumer holds no other leases, and leases no more until these have ended.</summary>
    Batch = 1,

    /// <summary>The consumer holds no other leases, but may lease more while it holds these.</summary>
    Idle = 2,

    /// <summary>The consumer holds other leases.</summary>
    Busy = 3,

    /// <summary>
    /// The consumer holds no other leases, but its prefetch window may grow while it holds these. From cluster level 9 on, this means
    /// <see cref="Batch"/> if the lease leaves no ready message. Otherwise it means <see cref="Idle"/>.
    /// </summary>
    Window = 4,
}
