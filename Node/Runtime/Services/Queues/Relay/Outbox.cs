using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues.Relay;

/// <summary>
/// A reserved queue with the messages for one queue of another group. A key in that group, the cursor, has the offset of the next message.
/// One transaction there compares the cursor, publishes messages and advances it. So each message arrives once and in order, however
/// many nodes deliver at a time.
/// </summary>
/// <param name="Id">The outbox.</param>
/// <param name="Target">
/// The destination queue. The outbox's name contains the group in which the destination was originally created.
/// </param>
internal sealed record Outbox(QueueId Id, QueueId Target)
{
    /// <summary>The prefix of the cursor keys.</summary>
    public const string Cursors = "ww/groups/cursors/";

    /// <summary>The prefix of the names of outboxes.</summary>
    public const string Names = OutboxQueues.Prefix;

    /// <summary>The maximum bytes of messages in one delivery, so that a delivery delays other commands only briefly.</summary>
    private const int DeliveryBytesMax = 1 << 20;

    /// <summary>
    /// The key with which a backup pauses deliveries. While it exists, its group accepts no deliveries, and no group is added to the
    /// cluster.
    /// </summary>
    public static ReadOnlyMemory<byte> Hold { get; } = "ww/groups/hold"u8.ToArray();

    public byte[] Cursor => Encoding.UTF8.GetBytes($"{Cursors}{Id.Group}/{Id}");

    public static string NameFor(QueueId target) => OutboxQueues.NameFor(target);

    /// <summary>Returns null if the queue is not an outbox.</summary>
    public static Outbox? From(QueueId id, ReadOnlySpan<byte> name) =>
        name.StartsWith("ww/outbox/"u8)
        && Encoding.UTF8.GetString(name).Split('/') is [_, _, var first, var second, .. [] or [OutboxQueues.Copies]]
        && uint.TryParse(first, CultureInfo.InvariantCulture, out var group)
        && uint.TryParse(second, CultureInfo.InvariantCulture, out var queue)
            ? new(id, new QueueId(queue) { Group = new GroupId(group) })
            : null;

    /// <summary>The outboxes among the queues of a group.</summary>
    public static IEnumerable<Outbox> Among(GroupId group, IEnumerable<QueueInfo> queues) =>
        queues.Select(queue => From(queue.Id with { Group = group }, Encoding.UTF8.GetBytes(queue.Name))).OfType<Outbox>();

    /// <summary>
    /// Returns the counts of a queue for metrics. An outbox purges the messages that it has delivered, so its dropped messages are reported
    /// as acked.
    /// </summary>
    public static QueueStats StatsOf(QueueInfo queue) =>
        queue.Name.StartsWith(Names, StringComparison.Ordinal)
            ? queue.Stats with
            {
                Acked = queue.Stats.Dropped,
                Dropped = 0,
            }
            : queue.Stats;

    public static ulong OffsetIn(in KeyValue cursor) =>
        BinaryPrimitives.TryReadUInt64LittleEndian(cursor.Value.Span, out var next) ? next : 0;

    /// <summary>Sets the cursor.</summary>
    public QueueOperation Advance(ulong next)
    {
        var value = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(value, next);
        return QueueOperation.Put(Cursor, value).In(Target.Group);
    }

    /// <summary>Delivers messages until the outbox is empty.</summary>
    /// <returns>Ok, or why the target takes no message now.</returns>
    /// <exception cref="WetwareException">A group has not answered.</exception>
    public async Task<QueueStatus> DeliverAsync(IGroupRouter queues, ILogger logger, CancellationToken stop)
    {
        var target = await QueueMove.FollowAsync(queues, Target, isStale: true, stop).ConfigureAwait(false);
        return await (this with { Target = target }).SendAsync(queues, logger, stop).ConfigureAwait(false);
    }

    /// <summary>Deletes the outbox of a deleted queue. Its messages are discarded, like those that were in the queue.</summary>
    public async Task<QueueStatus> DeleteAsync(IGroupRouter queues, ILogger logger, CancellationToken stop)
    {
        // The queue may have moved rather than been deleted: a split records a move before it deletes the queue in its former group.
        if (await QueueMove.FollowAsync(queues, Target, isStale: false, stop).ConfigureAwait(false) != Target)
        {
            return QueueStatus.QueueMoving;
        }

        await queues.ExecuteAsync(QueueCommand.Transact(QueueOperation.Delete(Cursor).In(Target.Group)), stop).ConfigureAwait(false);
        while ((await queues.ExecuteAsync(QueueCommand.DeleteQueue(Id), stop).ConfigureAwait(false)).Status == QueueStatus.QueueNotEmpty)
        {
            await queues.ExecuteAsync(QueueCommand.Purge(Id, ulong.MaxValue), stop).ConfigureAwait(false);
        }

        Log.OutboxDeleted(logger, Id.Group.Value, NameFor(Target));
        return QueueStatus.Ok;
    }

    private async Task<QueueStatus> SendAsync(IGroupRouter queues, ILogger logger, CancellationToken stop)
    {
        var cursor = (await queues.AskAsync(QueueQuery.Get(Cursor).In(Target.Group), stop).ConfigureAwait(false)).Keys.SingleOrDefault();
        var next = OffsetIn(cursor);
        var revision = cursor.Revision;
        var count = QueueLimits.ScanCountMax;
        while (
            (await queues.AskAsync(QueueQuery.Scan(Id, 0, count, DeliveryBytesMax), stop).ConfigureAwait(false)).Entries is [_, ..] found
        )
        {
            stop.ThrowIfCancellationRequested();
            if (found[0].Offset >= next)
            {
                var end = found[^1].Offset + 1;
                var reply = await queues.ExecuteAsync(Delivery(revision, found, end), stop).ConfigureAwait(false);
                if (
                    reply.Status is not (QueueStatus.Ok or QueueStatus.KeyChanged or QueueStatus.QueueUnknown or QueueStatus.QueueMoving)
                    && found.Count > 1
                )
                {
                    // Retry with a smaller batch: the target may accept the first messages alone.
                    count = (found.Count + 7) / 8;
                    continue;
                }

                // Drop a message that is not even fit to be a dead letter, or whose cluster is below level 11. This is rare, because clients
                // check for both errors before they commit a transaction.
                if (reply.Status is QueueStatus.Malformed or QueueStatus.KeyMismatch)
                {
                    Log.MessageUndeliverable(logger, Id.Group.Value, NameFor(Target), reply.Status);
                    reply = await queues.ExecuteAsync(Delivery(revision, [], end), stop).ConfigureAwait(false);
                }

                if (reply.Status != QueueStatus.Ok)
                {
                    return reply.Status == QueueStatus.QueueUnknown
                        ? await DeleteAsync(queues, logger, stop).ConfigureAwait(false)
                        : reply.Status;
                }

                Invariant.Check(end > next);
                next = end;
                revision = reply.Outcomes[^1].Revision;
                count = Math.Min(2 * count, QueueLimits.ScanCountMax);
            }

            await queues.ExecuteAsync(QueueCommand.Purge(Id, next), stop).ConfigureAwait(false);
        }

        return QueueStatus.Ok;
    }

    /// <summary>Only a message that goes alone can become a dead letter. So one that is refused for another's sake never does.</summary>
    private QueueCommand Delivery(ulong revision, IReadOnlyList<ScannedMessage> messages, ulong end) =>
        QueueCommand.Transact([
            QueueOperation.Expect(Hold, 0).In(Target.Group),
            QueueOperation.Expect(Cursor, revision).In(Target.Group),
            .. messages.Select(message => Unwrap(message) with { IsDelivery = messages.Count == 1 }),
            Advance(end),
        ]);

    private QueueOperation Unwrap(ScannedMessage stored)
    {
        if (stored.Terms is { } terms)
        {
            return QueueOperation.Enqueue(Target, stored.Payload, terms.Due) with
            {
                Headers = stored.Headers,
                IsScheduled = terms.Due > 0,
                IsRequired = true,
                Priority = stored.Priority,
                Group = terms.Group,
                TimeToLiveMilliseconds = terms.TimeToLive,
            };
        }

        using var message = new MessageReader();
        message.Open(stored.Payload);
        var wire = message.GetRoot<Wire.Operation.Reader>().Enqueue;
        var payload = wire.Payload.ToArray();
        var delay = wire.Delay | ((ulong)wire.DelayHigh << 32);
        var operation = wire.HasKey
            ? QueueOperation.Enqueue(Target, wire.Key.ToArray(), payload, delay)
            : QueueOperation.Enqueue(Target, payload, delay);
        return operation with
        {
            Headers = wire.Headers.ToArray(),
            IsScheduled = wire.IsScheduled,
            IsRequired = true,
            Priority = wire.Priority,
            Group = wire.Group,
            TimeToLiveMilliseconds = wire.TimeToLive,
        };
    }
}
