namespace Wetware.Membership.Gossip;

/// <summary>
/// A statement about a member in the gossip protocol, such as "I cannot reach it". It applies only to the member's signed record with
/// <paramref name="Seq"/>: a newer record refutes it.
/// </summary>
/// <param name="Kind">The kind of statement.</param>
/// <param name="Subject">The last 64 bits of the member's peer id.</param>
/// <param name="Seq">The sequence number of the member's record that the sender has.</param>
/// <param name="AgeMs">
/// For <see cref="WordKind.Vouch"/>: how long ago the sender last had evidence that the member is alive, in milliseconds.
/// </param>
internal readonly record struct Word(WordKind Kind, ulong Subject, ulong Seq, uint AgeMs);
