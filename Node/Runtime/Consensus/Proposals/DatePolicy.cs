namespace Wetware.Host.Consensus.Proposals;

/// <summary>What a <see cref="DateKeeper"/> needs of its node.</summary>
/// <param name="SystemZero">Returns what the system's clock, as it is set now, showed at the start of the loop's clock.</param>
/// <param name="Level">Returns the cluster level of the data folder. A state that is being replayed has at most this one.</param>
/// <param name="Grace">For how long a gap deletes nothing.</param>
internal sealed record DatePolicy(Func<ulong> SystemZero, Func<int> Level, TimeSpan Grace);
