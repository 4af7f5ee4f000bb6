namespace Wetware.Crawler;

/// <summary>What the counters of a host's lane mean. They are stored, so the numbers must not change. 7 is taken.</summary>
internal enum HostCounter
{
    Pages = 0,
    Refused = 1,
    Failed = 2,
    Retries = 3,
    Traps = 4,
    Bytes = 5,

    /// <summary>Links that were not sent to the frontier, because the node knew that it has them.</summary>
    Known = 6,
}
