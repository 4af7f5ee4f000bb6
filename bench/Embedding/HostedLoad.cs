using Wetware.Bench.Brokers;

namespace Wetware.Bench.Embedding;

/// <summary>A load that runs inside a <see cref="PublishingHost"/>.</summary>
/// <param name="IsLeader">Whether its node leads, or else follows.</param>
/// <param name="Call">How it publishes.</param>
internal sealed record HostedLoad(bool IsLeader, HostedCall Call)
{
    /// <summary>The number of messages in flight. A batch call counts once for each of its messages.</summary>
    public const int InFlight = 1_024;

    public string Name =>
        $"embedded {(IsLeader ? "leader" : "follower")}, {InFlight:N0} in flight, "
        + Call switch
        {
            HostedCall.Batch => $"256 B in batches of {Load.BatchMessages}",
            HostedCall.TypedAndTraced => "typed and traced",
            _ => "256 B",
        };
}
