using Wetware.Measuring.Loops;

namespace Wetware.Bench.Service;

/// <summary>What the copies of a service have done under a load.</summary>
/// <param name="Accepted">The requests.</param>
/// <param name="Handled">The orders whose handlers had finished when the load ended.</param>
/// <param name="Time">The length of the load.</param>
/// <param name="Processor">The processor time of the copies and the brokers until then.</param>
/// <param name="Latency">From a request to the end of its handler, also for orders that were handled after the load.</param>
internal sealed record ServiceRound(long Accepted, long Handled, TimeSpan Time, TimeSpan Processor, Percentiles Latency)
{
    /// <summary>The processor time of the load.</summary>
    public TimeSpan LoadProcessor { get; init; }

    /// <summary>What the copies and the brokers have written to storage; null if the system does not tell.</summary>
    public long? WrittenBytes { get; init; }

    /// <summary>The syncs of all servers; null if they were not counted.</summary>
    public long? Syncs { get; init; }

    /// <summary>In an open loop: from the time at which each request was due to its response.</summary>
    public Percentiles Responses { get; init; }

    public double Rate => Handled / Time.TotalSeconds;
}
