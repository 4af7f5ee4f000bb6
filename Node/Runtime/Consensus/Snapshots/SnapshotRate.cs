using Wetware.Core;
using Wetware.Raft.Log;

namespace Wetware.Host.Consensus.Snapshots;

/// <summary>
/// Limits the rate of all snapshot transfers of a node together. After a pause, it allows a burst of 100 ms at the full rate, or one chunk
/// if that is more. Not safe for concurrent use.
/// </summary>
internal sealed class SnapshotRate
{
    private TokenBucket _bytes;

    /// <param name="bytesPerSecond">From 1 to <see cref="Limits.SnapshotBytesPerSecondMax"/>.</param>
    public SnapshotRate(long bytesPerSecond)
    {
        Invariant.Check(bytesPerSecond is > 0 and <= Limits.SnapshotBytesPerSecondMax);
        BurstBytes = BurstOf(bytesPerSecond);
        _bytes = new TokenBucket(bytesPerSecond, BurstBytes, TimeSpan.Zero);
    }

    /// <summary>The number of bytes that are sent at once after a pause.</summary>
    public long BurstBytes { get; }

    /// <summary>The <see cref="BurstBytes"/> of a rate.</summary>
    public static long BurstOf(long bytesPerSecond) => Math.Max(bytesPerSecond / 10, LogLimits.SnapshotChunkBytes);

    /// <summary>Returns how long to wait before sending. A follower chooses the size of a piece, so it can exceed a burst.</summary>
    public TimeSpan Take(long bytes, TimeSpan now) => _bytes.Reserve(bytes, now, TimeSpan.MaxValue);
}
