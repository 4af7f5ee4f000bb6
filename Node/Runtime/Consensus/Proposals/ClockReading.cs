using Wetware.Queue;

namespace Wetware.Host.Consensus.Proposals;

/// <summary>The clocks of a replica.</summary>
/// <param name="State">How the replicated clock relates to the calendar.</param>
/// <param name="Skew">How far the system's clock is ahead of the cluster's date, in milliseconds.</param>
internal sealed record ClockReading(ClockState State, long Skew);
