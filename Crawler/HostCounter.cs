namespace Wetware.Crawler;

/// <summary>
/// The meaning of the counters that the URL queue keeps for each host's subqueue (its lane). They are stored, so the numbers must not
/// change. The queue itself uses counter 7.
/// </summary>
internal enum HostCounter
{
    Pages = 0,
    Refused = 1,
    Failed = 2,
    Retries = 3,
    Traps = 4,
    Bytes = 5,

    /// <summary>Links that were not sent to the URL queue, because the node knew that the queue had already seen them.</summary>
    Known = 6,
}
