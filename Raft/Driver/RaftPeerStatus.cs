namespace Wetware.Raft.Driver;

/// <summary>One member in a <see cref="RaftStatus"/>.</summary>
/// <param name="Address">Its address.</param>
/// <param name="Role">Its role.</param>
/// <param name="Lag">How many entries of the leader's log it has not acknowledged. Only the leader knows that; elsewhere it is null.</param>
public sealed record RaftPeerStatus(string Address, RaftRole Role, ulong? Lag);
