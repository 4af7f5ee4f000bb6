using System.Text;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>
/// Finds the Raft groups that hold a queue now, or did a short time ago. The records of idempotency keys stay in a group when their queue
/// leaves it, so the command that changes the directory of queues also writes a tombstone that names the former group.
/// </summary>
internal static class RecentGroups
{
    /// <summary>The prefix of tombstone keys. It is followed by the name of the queue, a slash and the group.</summary>
    private static ReadOnlySpan<byte> Tombstones => "ww/groups/left/"u8;

    /// <summary>
    /// Records that a queue has left a group. The tombstone lives for twice the default lifetime of idempotency records. That leaves a
    /// margin, because each group has its own clock.
    /// </summary>
    public static QueueOperation Tombstone(string name, QueueId former) =>
        QueueOperation.Put(
            KeyOf($"{name}/{former.Group}"),
            QueueIdCodec.Encode(former),
            (ulong)(2 * IdempotencyRules.DefaultLifetime).TotalMilliseconds
        );

    /// <summary>Returns group 1, and the current and recent groups of the queues whose names have a prefix and pass a filter.</summary>
    public static async Task<IEnumerable<GroupId>> OfAsync(
        IGroupRouter queues,
        string prefix,
        Func<string, bool> isMeant,
        CancellationToken stop
    )
    {
        // Read the directory before the tombstones, so that a queue that leaves its group meanwhile is not missed.
        var homes = await queues.ListAsync(GroupInfo.First, DirectoryKey.Of(prefix), stop).ConfigureAwait(false);
        var left = await queues.ListAsync(GroupInfo.First, KeyOf(prefix), stop).ConfigureAwait(false);
        return homes
            .Where(home => isMeant(Encoding.UTF8.GetString(home.Key.Span[QueueLimits.HomeKeys.Length..])))
            .Concat(left.Where(tombstone => isMeant(NameIn(tombstone.Key.Span))))
            .Select(static key => QueueIdCodec.Decode(key.Value.Span).Group)
            .Prepend(GroupInfo.First)
            .Distinct();
    }

    private static byte[] KeyOf(string rest) => [.. Tombstones, .. Encoding.UTF8.GetBytes(rest)];

    private static string NameIn(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(key[Tombstones.Length..key.LastIndexOf((byte)'/')]);
}
