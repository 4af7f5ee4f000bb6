namespace Wetware.Queue.Frontier;

/// <summary>
/// Where a <see cref="LaneSet"/> continues the work that did not fit into one command: waking its lanes (rate-limited sub-queues), and
/// releasing their held messages. Replicated state, which is all zeros unless work is overdue.
/// </summary>
/// <param name="WokenAt">
/// When the pause of the last woken lane ended, while further lanes are still waiting to be woken; otherwise 0.
/// </param>
/// <param name="Woken">The number of that lane.</param>
/// <param name="Releasing">
/// The number of the next lane whose held messages, which were waiting for the crawl's next round, are released; 0 if no release is in
/// progress.
/// </param>
internal readonly record struct LaneProgress(ulong WokenAt, int Woken, int Releasing)
{
    /// <summary>This object's contribution to the digest (the hash of the replicated state).</summary>
    public ulong Hash => this == default ? 0 : StateHash.Mix(WokenAt, ((ulong)(uint)Woken << 32) | (uint)Releasing);
}
