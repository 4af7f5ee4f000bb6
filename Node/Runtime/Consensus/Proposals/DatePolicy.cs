namespace Wetware.Host.Consensus.Proposals;

/// <summary>What a <see cref="DateKeeper"/> needs of its node.</summary>
/// <param name="SystemZero">
/// Returns the current system time minus the time on the Raft loop's clock, in Unix milliseconds. It changes when the system's clock is
/// set.
/// </param>
/// <param name="Level">
/// Returns the cluster level (format version) of the data folder. A state that is being replayed cannot have a higher level.
/// </param>
/// <param name="Grace">
/// The grace period after a gap in the clock, such as downtime. During this period, the gap does not make data expire.
/// </param>
internal sealed record DatePolicy(Func<ulong> SystemZero, Func<int> Level, TimeSpan Grace);
