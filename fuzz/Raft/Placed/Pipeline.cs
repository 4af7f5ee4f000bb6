using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.Raft.Placed;

/// <summary>
/// A client that advances a counter in one group and publishes its value to a queue of another group in the same transaction. The message
/// waits in the first group's outbox, from which two nodes deliver it concurrently. The queue must get each value once, in order.
/// </summary>
internal sealed class Pipeline
{
    private static readonly byte[] s_counter = [1];

    private readonly PlacedWorld _world;
    private readonly GroupId _from;
    private readonly Outboxes _outboxes;
    private QueueId _target;

    public Pipeline(PlacedWorld world, GroupId from, GroupId to)
    {
        (_world, _from, _outboxes) = (world, from, new(world, NullLogger.Instance));
        Work = RunAsync(to);
    }

    /// <summary>Ends after the faults, and fails if the messages are wrong.</summary>
    public Task Work { get; }

    public long Acknowledged { get; private set; }

    private async Task RunAsync(GroupId to)
    {
        var created = await _world.InsistAsync(() => _world.ExecuteAsync(QueueCommand.CreateQueue("out", default).In(to), default));
        _target = created.Queue with { Group = to };
        foreach (var work in new[] { _world.RepeatAsync(PublishAsync), _world.RepeatAsync(DeliverAsync), _world.RepeatAsync(DeliverAsync) })
        {
            await work;
        }

        // After one more change of the counter, no late command can take effect.
        while (await _world.InsistAsync(PublishAsync) != QueueStatus.Ok || await _world.InsistAsync(DeliverAsync) != QueueStatus.Ok)
        {
            await _world.PauseAsync(1_000);
        }

        await _world.Splits.Work;
        _target = await _world.InsistAsync(() => QueueMove.FollowAsync(_world, _target, isStale: false, default));
        var count = 0L;
        while (
            (await _world.InsistAsync(() => _world.AskAsync(QueueQuery.Scan(_target, (ulong)count, 1_000), default))).Entries
                is [_, ..] page
        )
        {
            foreach (var value in page.Select(static message => BitConverter.ToInt64(message.Payload.Span)))
            {
                PlacedWorld.Require(
                    value == count++,
                    value < count ? $"message {value} was delivered twice" : $"message {count - 1} is lost or late"
                );
            }
        }

        PlacedWorld.Require(count == Acknowledged, $"{Acknowledged} messages were published, and {count} have arrived");
    }

    private async Task<QueueStatus> PublishAsync()
    {
        // A publisher learns of a split at some time.
        _target = _world.Agenda.Random.Chance(0.05) ? await QueueMove.FollowAsync(_world, _target, isStale: true, default) : _target;
        var counter = (await _world.AskAsync(QueueQuery.Get(s_counter).In(_from), default)).Keys.SingleOrDefault();
        var (value, bytes) = (counter.Revision == 0 ? 0 : BitConverter.ToInt64(counter.Value.Span), new ArrayBufferWriter<byte>());
        PlacedWorld.Require(value >= Acknowledged, "an acknowledged transaction is lost");
        var command = QueueCommand.Transact(
            QueueOperation.Expect(s_counter, counter.Revision).In(_from),
            QueueOperation.Enqueue(_target, BitConverter.GetBytes(value)),
            QueueOperation.Put(s_counter, BitConverter.GetBytes(value + 1)).In(_from)
        );
        QueueCodec.Encode(command, 0, 0, bytes);
        var reply = await _world.ExecuteAsync(
            _from,
            await _outboxes.RedirectAsync(_from, bytes.WrittenMemory, [_target], 0, default),
            default
        );
        Acknowledged = reply.Status == QueueStatus.Ok ? value + 1 : Acknowledged;
        return reply.Status;
    }

    private async Task<QueueStatus> DeliverAsync() =>
        Outbox.Among(_from, (await _world.AskAsync(QueueQuery.Queues.In(_from), default)).Queues).SingleOrDefault() is { } outbox
            ? await outbox.DeliverAsync(_world, NullLogger.Instance, default)
            : QueueStatus.Ok;
}
