namespace Wetware.Membership.Gossip.Pex;

/// <summary>One peer's signed record in a peer exchange, in which two nodes swap random samples of the peers that they know.</summary>
/// <param name="Digest">Identifies the record.</param>
/// <param name="Hop">The age of the record: how many exchanges it went through.</param>
/// <param name="Record">
/// The record itself, if the receiver may not have it. Null for the record of a current member, which every member already has.
/// </param>
internal readonly record struct Sample(Digest Digest, ulong Hop, SignedRecord? Record);
