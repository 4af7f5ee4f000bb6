namespace Wetware.Crawler;

/// <summary>
/// What the counters of a host's lane mean. They are stored, so the numbers must not change. The queue itself uses counter 7.
/// </summary>
internal enum HostCounter
{
    Pages = 0,
    Refused = 1,
    Failed = 2,
    Retries = 3,
    Traps = 4,
    Bytes = 5,

    /// <summary>Links that were not sent to the frontier, because the node knew that the frontier already has them.</summary>
    Known = 6,
}
