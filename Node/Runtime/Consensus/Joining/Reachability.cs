namespace Wetware.Host.Consensus.Joining;

/// <summary>Whether one node can connect to another.</summary>
internal abstract record Reachability
{
    internal sealed record Reached : Reachability;

    /// <summary>No attempt has ended yet.</summary>
    internal sealed record Uncertain : Reachability;

    internal sealed record Failed(string Reason) : Reachability;
}
