using System.Text;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Queues;

/// <summary>
/// Records that a split of a Raft group has moved a queue to another group. It is stored as a key in group 1. Clients and deliveries
/// between groups that still use the queue's former id follow it. Invariant: the new group has a higher number, so moves form no cycle.
/// </summary>
/// <param name="From">The queue's id before the move.</param>
/// <param name="To">The queue's id after the move.</param>
/// <param name="Name">Its name.</param>
internal sealed record QueueMove(QueueId From, QueueId To, string Name)
{
    public static ReadOnlyMemory<byte> Prefix { get; } = "ww/groups/moves/"u8.ToArray();

    public static byte[] KeyOf(QueueId from) => [.. Prefix.Span, .. Encoding.UTF8.GetBytes($"{from.Group}/{from}")];

    public static QueueMove Decode(KeyValue key)
    {
        var value = key.Value.Span;
        return new(
            QueueIdCodec.Decode(value),
            QueueIdCodec.Decode(value[sizeof(ulong)..]),
            Encoding.UTF8.GetString(value[(2 * sizeof(ulong))..])
        );
    }

    public static async Task<List<QueueMove>> ListAsync(IGroupRouter queues, CancellationToken stop) =>
        (await queues.ListAsync(GroupInfo.First, Prefix, stop).ConfigureAwait(false)).ConvertAll(Decode);

    /// <summary>Where a queue is now. A stale read needs no quorum, and may miss the last moves.</summary>
    public static async Task<QueueId> FollowAsync(IGroupRouter queues, QueueId queue, bool isStale, CancellationToken stop)
    {
        while (
            (await queues.AskAsync(QueueQuery.Get(KeyOf(queue)) with { IsStale = isStale }, stop).ConfigureAwait(false)).Keys is [var key]
        )
        {
            queue = Decode(key).To;
        }

        return queue;
    }

    public QueueOperation Put()
    {
        Invariant.Check(To.Group.Value > From.Group.Value && To.Value == From.Value);
        byte[] value = [.. QueueIdCodec.Encode(From), .. QueueIdCodec.Encode(To), .. Encoding.UTF8.GetBytes(Name)];
        return QueueOperation.Put(KeyOf(From), value);
    }
}
