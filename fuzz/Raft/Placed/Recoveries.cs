using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues;
using Wetware.Host.Services.Queues.Relay;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.Raft.Placed;

/// <summary>
/// A client that publishes through the outbox of a group, and an operator who recovers that group from a random replica, or drops its data,
/// even while the other replicas run. Each message that the chosen replica has kept, or that was acknowledged afterwards, must arrive once.
/// </summary>
internal sealed class Recoveries(PlacedWorld world, GroupId group)
{
    private readonly Outboxes _outboxes = new(world, NullLogger.Instance);
    private readonly List<(long Number, LogIndex Index)> _owed = [];
    private QueueId _target;
    private long _sent;

    public async Task RunAsync(GroupId to)
    {
        var created = await world.InsistAsync(() => world.ExecuteAsync(QueueCommand.CreateQueue("recovered", default).In(to), default));
        _target = created.Queue with { Group = to };
        await Task.WhenAll(world.RepeatAsync(StepAsync), world.RepeatAsync(DeliverAsync));
        await world.InsistAsync(PublishAsync);
        while (await world.InsistAsync(DeliverAsync) != QueueStatus.Ok)
        {
            await world.PauseAsync(1_000);
        }

        var arrived = new HashSet<long>();
        while (
            (await world.InsistAsync(() => world.AskAsync(QueueQuery.Scan(_target, (ulong)arrived.Count, 1_000), default))).Entries
                is [_, ..] page
        )
        {
            PlacedWorld.Require(
                page.All(message => arrived.Add(BitConverter.ToInt64(message.Payload.Span))),
                "a recovery has repeated a message"
            );
        }

        PlacedWorld.Require(
            _owed.TrueForAll(message => arrived.Contains(message.Number)),
            "a recovery has lost a message that it had to keep"
        );
    }

    private Task<QueueStatus> StepAsync()
    {
        if (
            !world.IsHealing
            && world.Agenda.Random.Chance(0.04)
            && world.Recover(group, drops: world.Agenda.Random.Chance(0.2)) is { } kept
        )
        {
            _owed.RemoveAll(message => message.Index > kept);
        }

        return PublishAsync();
    }

    private async Task<QueueStatus> PublishAsync()
    {
        var (number, bytes) = (++_sent, new ArrayBufferWriter<byte>());
        QueueCodec.Encode(
            QueueCommand.Transact(
                QueueOperation.Delete(new byte[1]).In(group),
                QueueOperation.Enqueue(_target, BitConverter.GetBytes(number))
            ),
            0,
            0,
            bytes
        );
        var command = await _outboxes.RedirectAsync(group, bytes.WrittenMemory, [_target], 0, default);
        var outcome = await world.SendAsync(new(group, RequestKind.Command, command), default);
        PlacedWorld.Require(
            QueueCodec.DecodeReply(GroupCalls.ReplyOf(group, outcome)).Status == QueueStatus.Ok,
            "a recovered group refuses a message"
        );
        _owed.Add((number, outcome.Index));
        return QueueStatus.Ok;
    }

    private async Task<QueueStatus> DeliverAsync() =>
        Outbox.Among(group, (await world.AskAsync(QueueQuery.Queues.In(group), default)).Queues).SingleOrDefault() is { } outbox
            ? await outbox.DeliverAsync(world, NullLogger.Instance, default)
            : QueueStatus.Ok;
}
