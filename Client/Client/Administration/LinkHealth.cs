using Wetware.Core;

namespace Wetware.Client;

/// <summary>The result of probing the link to a member.</summary>
/// <param name="To">The member.</param>
/// <param name="State">The state of the link.</param>
/// <param name="Detail">What was observed, for people; empty if the link is up.</param>
internal sealed record LinkHealth(NodeId To, LinkState State, string Detail)
{
    /// <summary>The round-trip time of a small call; zero unless the link is up.</summary>
    public TimeSpan RoundTrip { get; init; }
}
