using System.Security.Cryptography;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues.Splits;

/// <summary>
/// Chooses where the numbers of queues, revisions and crawls continue in a restored or recovered cluster. Clients and people may still hold
/// numbers that were issued after the backup, by the old cluster or by another restore of that backup. So the numbers skip ahead, and a
/// stale one refers to nothing.
/// </summary>
internal static class NumberGaps
{
    /// <summary>The highest number of a queue that a split can move.</summary>
    private const int QueueNumberMax = (int.MaxValue / 2) - 1;

    /// <summary>
    /// The key that marks a restored cluster. Its new groups need gaps too, because the old cluster may have had groups with the same ids.
    /// </summary>
    public static ReadOnlySpan<byte> Mark => "ww/restored"u8;

    /// <summary>
    /// Returns a queue number after a gap. The gap is a random share of the remaining numbers, at first 1 to 17 million, so repeated
    /// restores never use them all.
    /// </summary>
    public static uint AfterQueue(uint last)
    {
        var left = QueueNumberMax - (int)Math.Min(last, QueueNumberMax);
        return (uint)(QueueNumberMax - left + RandomNumberGenerator.GetInt32(left >> 10, (left >> 6) + 1));
    }

    /// <summary>
    /// Returns a revision after a gap: the Unix time in microseconds. No group has a million changes a second, so revisions keep growing
    /// across restores, and can serve as fencing tokens. They stay below 2^53, which JSON can carry. If that time is not above the last
    /// revision, the gap is large and random instead.
    /// </summary>
    public static ulong AfterRevision(ulong last, DateTimeOffset now) =>
        (ulong)Math.Max(0, (now - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond) is var time && time > last
            ? time
            : last + ((ulong)RandomNumberGenerator.GetInt32(1 << 16, 1 << 24) << 16);

    /// <summary>
    /// Returns a crawl number after a random gap of one million to one billion. People type these numbers, so they stay short.
    /// </summary>
    public static ulong AfterCrawl(ulong last) => ((last / 1000) + (ulong)RandomNumberGenerator.GetInt32(1000, 1_000_000)) * 1000;

    /// <summary>
    /// The commands that leave the gaps in a new group; none if the cluster was never restored. It is safe to run them more than once.
    /// </summary>
    /// <exception cref="WetwareException">The first group has no quorum.</exception>
    public static async Task<ReadOnlyMemory<byte>[]> CommandsForAsync(IGroupRouter groups, GroupId group, CancellationToken stop) =>
        (await groups.AskAsync(QueueQuery.Get(Mark.ToArray()), stop).ConfigureAwait(false)).Keys.Count == 0
            ? []
            : await CreateCommandsAsync(groups, group, stop).ConfigureAwait(false);

    /// <summary>
    /// The commands that leave the gaps in a group, even if the cluster was never restored. Used when a single group is recovered.
    /// </summary>
    public static async Task<ReadOnlyMemory<byte>[]> CreateCommandsAsync(IGroupRouter groups, GroupId group, CancellationToken stop)
    {
        // Skip no queue numbers in the target of a split: the moving queues keep their numbers, which must still be free.
        var isSplit = (await SplitPlan.ReadAsync(groups, stop).ConfigureAwait(false))?.Target == group;
        var lastQueue = isSplit ? 0 : AfterQueue(0);
        var lastRevision = AfterRevision(0, groups.Time.GetUtcNow());
        return [Transfer.Skip(lastQueue, lastRevision).Encode(RequestKind.Command)];
    }
}
