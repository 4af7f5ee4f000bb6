using Wetware.Core;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.Raft.Placed;

/// <summary>
/// A client that publishes numbers with deduplication keys, and leases and acks them, while splits move its queue. Each number must have
/// its own offset, be delivered, and never return after its ack.
/// </summary>
internal sealed class Worker(PlacedWorld world)
{
    private readonly HashSet<ulong> _acked = [];
    private readonly HashSet<ulong> _leased = [];
    private QueueId _queue;
    private ulong _published;

    public async Task RunAsync(GroupId group)
    {
        var create = QueueCommand.CreateQueue("work", new(Dedupe: true)).In(group);
        _queue = (await world.InsistAsync(() => world.ExecuteAsync(create, default))).Queue with { Group = group };
        await Task.WhenAll(world.RepeatAsync(PublishAsync), world.RepeatAsync(() => ConsumeAsync(1)));
        while (
            (await world.InsistAsync(() => world.AskAsync(QueueQuery.Stats(_queue), default)))
                is not { Status: QueueStatus.Ok, Stats.Open: 0 }
        )
        {
            await world.InsistAsync(() => ConsumeAsync(100));
        }

        PlacedWorld.Require((ulong)_leased.Count == _published, $"{_published} messages were published, and {_leased.Count} delivered");
    }

    private async Task<QueueStatus> PublishAsync()
    {
        var number = _published > 0 && world.Agenda.Random.Chance(0.1) ? world.Agenda.Random.Below(_published) : _published;
        var bytes = BitConverter.GetBytes(number);
        var reply = await world.InsistAsync(() => ExecuteAsync(() => QueueCommand.Transact(QueueOperation.Enqueue(_queue, bytes, bytes))));
        _published = Math.Max(_published, number + 1);
        return reply.Status;
    }

    private async Task<QueueStatus> ConsumeAsync(int count)
    {
        // The reply to a retry leaves out the payload of a message that was removed since.
        var leased = await ExecuteAsync(() => QueueCommand.Lease(_queue, count, 3_000));
        var messages = leased.Messages.Where(static one => !one.IsLeftOut).ToList();
        foreach (var (offset, number) in messages.Select(static one => (one.Token.Offset, BitConverter.ToUInt64(one.Payload.Span))))
        {
            PlacedWorld.Require(number == offset, $"message {number} is at offset {offset}");
            PlacedWorld.Require(!_acked.Contains(number), $"message {number} was delivered after its ack");
            _leased.Add(number);
        }

        var reply =
            messages.Count == 0
                ? null
                : await ExecuteAsync(() => QueueCommand.Transact([.. messages.Select(one => QueueOperation.Ack(_queue, one.Token))]));
        _acked.UnionWith(reply?.Status == QueueStatus.Ok ? messages.Select(static one => one.Token.Offset) : []);
        return QueueStatus.Ok;
    }

    private async Task<QueueReply> ExecuteAsync(Func<QueueCommand> command)
    {
        QueueReply reply;
        while ((reply = await world.ExecuteAsync(command(), default)).Status is QueueStatus.QueueMoving or QueueStatus.QueueUnknown)
        {
            await world.PauseAsync(200_000);
            _queue = await QueueMove.FollowAsync(world, _queue, isStale: false, default);
        }

        return reply;
    }
}
