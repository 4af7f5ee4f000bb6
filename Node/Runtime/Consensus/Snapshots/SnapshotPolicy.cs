using Wetware.Core;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Host.Consensus.Storage;

namespace Wetware.Host.Consensus.Snapshots;

/// <summary>
/// Decides when a snapshot is worth its cost. The log can grow to about the size of what a snapshot writes, and at least to a size that is
/// read quickly. An idle group keeps little besides its state. So the disk contains a small multiple of the live data, a restart reads
/// little, and a large state is not written again for a few small changes.
/// </summary>
/// <param name="entriesMax">
/// A snapshot is due after this many entries, unless the log is small in comparison with the state.
/// </param>
/// <param name="logBytesMin">The size of the log in bytes that is always allowed, except for an idle group.</param>
internal sealed class SnapshotPolicy(ulong entriesMax, long logBytesMin)
{
    /// <summary>The length in ticks of a window: the interval over which the activity of the group is measured.</summary>
    private const int WindowTicks = 200;

    /// <summary>
    /// A group with at most this many entries in a window still counts as idle, because lease renewals and clock commands never stop.
    /// </summary>
    private const ulong RestEntriesMax = 1_000;

    /// <summary>
    /// While a state shrinks, the policy assumes a size that falls slowly: by 1/512 at each sample, which halves it in three minutes.
    /// </summary>
    private const int DecayShare = 512;

    /// <summary>After this many samples in which the state has not shrunk, the policy uses its real size again.</summary>
    private const int SteadySamples = 3;

    /// <summary>
    /// A large state counts as an eighth larger for each step of <see cref="Rank"/>, so that the voters take their snapshots at different
    /// times.
    /// </summary>
    private const int StaggerShare = 8;

    private long _sampledBytes;
    private long _decayingBytes;
    private int _steady;
    private int _ticks;
    private LogIndex _windowStart;

    /// <summary>Whether the group is nearly idle.</summary>
    public bool IsAtRest { get; private set; }

    /// <summary>
    /// Whether a snapshot may be taken just because the group is idle. At most one is allowed in each window of ticks. Otherwise, a light
    /// load, or the start of a heavy one, would cause one snapshot after another.
    /// </summary>
    public bool AllowsIdleSnapshot { get; private set; }

    /// <inheritdoc cref="IReplicatedState.SharedBytes"/>
    public long SharedBytes { get; set; }

    /// <summary>The size of the state at the last snapshot, in bytes.</summary>
    public long StoredStateBytes { get; set; }

    /// <summary>The member's position among the voters. It staggers large snapshots, so that they do not slow a majority at once.</summary>
    public int Rank { get; set; }

    public void CountSnapshot() => AllowsIdleSnapshot = false;

    public void Tick(LogIndex applied)
    {
        if (++_ticks >= WindowTicks)
        {
            IsAtRest = applied - _windowStart <= RestEntriesMax;
            AllowsIdleSnapshot = IsAtRest;
            _ticks = 0;
            _windowStart = applied;
        }
    }

    /// <summary>
    /// Records the size of the state; called at a fixed interval. Snapshots are put off while the state shrinks: most of one would be
    /// garbage at once, and writing it would delay the syncs of clients.
    /// </summary>
    public void Sample(long stateBytes)
    {
        _steady = stateBytes < _sampledBytes ? 0 : Math.Min(_steady + 1, SteadySamples);
        _decayingBytes = _steady == SteadySamples ? 0 : Math.Max(_sampledBytes, _decayingBytes - (_decayingBytes / DecayShare));
        _sampledBytes = stateBytes;
    }

    /// <summary>Whether a snapshot is due.</summary>
    /// <param name="entries">The number of entries applied since the last snapshot.</param>
    /// <param name="logBytes">Bytes of the group's log.</param>
    /// <param name="stateBytes">The current size of the state in bytes.</param>
    /// <param name="snapshotBytes">Bytes of the last snapshot.</param>
    public bool IsDue(ulong entries, long logBytes, long stateBytes, long snapshotBytes)
    {
        if (!IsAtRest)
        {
            stateBytes = Math.Max(stateBytes, _decayingBytes);
            stateBytes +=
                (SharedBytes > 0 ? Cost(stateBytes) : Math.Max(0, stateBytes - Limits.LogBytesBeforeSnapshot)) / StaggerShare * Rank;
        }

        return entries > 0
            && (
                (entries >= entriesMax && logBytes >= Cost(stateBytes) / 2)
                || logBytes >= Math.Max(logBytesMin, Cost(stateBytes))
                // The state has shrunk far below its last snapshot. Acknowledging or purging queue messages adds little to the log, so the
                // rules above would not free that disk space.
                || Math.Min(snapshotBytes, StoredStateBytes) > (2 * stateBytes) + Limits.LogBytesBeforeSnapshot
                || (AllowsIdleSnapshot && snapshotBytes + logBytes > (2 * stateBytes) + Limits.LogBytesAtRest)
            );
    }

    /// <summary>Whether the log is twice as large as allowed, so that a snapshot must not wait for its turn.</summary>
    public bool IsOverdue(long logBytes, long stateBytes) => logBytes >= 2 * Math.Max(logBytesMin, Cost(stateBytes));

    /// <summary>How much of the log before a snapshot is kept: a quarter of the log's allowed size.</summary>
    public LogRetention Keep(long stateBytes)
    {
        var least = IsAtRest ? 0 : logBytesMin;
        return new(entriesMax / 4, Math.Max(least, Cost(stateBytes)) / 4) { NeededBytes = Math.Max(least, stateBytes) * 4 };
    }

    /// <summary>
    /// The size of log that justifies a snapshot: the size of the state, in which payloads that are not written again count only up to a
    /// limit.
    /// </summary>
    private long Cost(long stateBytes) => stateBytes - Math.Max(0, SharedBytes - Limits.LogBytesForSharedMax);
}
