namespace Wetware.Membership.Gossip.Pex;

/// <summary>One entry in a node's random sample of the cluster's peers.</summary>
/// <param name="Record">The peer's signed record.</param>
/// <param name="Hop">
/// The age of the record: how many exchanges it went through since its peer sent it. Zero only if it comes from its peer directly.
/// </param>
internal readonly record struct PexEntry(SignedRecord Record, ulong Hop);
