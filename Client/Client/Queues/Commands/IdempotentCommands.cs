using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Sends commands with idempotency keys. If any client repeats a command with the same key, it gets the original reply.</summary>
internal static class IdempotentCommands
{
    /// <summary>
    /// Creates a command that only looks up an idempotency key. If its reply <see cref="QueueReply.IsReplayed"/>, that is the recorded
    /// reply to an earlier command.
    /// </summary>
    public static QueueCommand Recall(Idempotency key, QueueId place) =>
        QueueCommand.Tick.In(place.Group) with
        {
            Idempotency = key with { Queue = place.Value },
        };

    /// <summary>
    /// The queue whose placement group (shard) executes a command. For an operation on keys, the id has only a group and no queue number.
    /// </summary>
    public static QueueId PlaceOf(QueueCommand command) =>
        command.Operations is [var first, ..] all
            ? all.FirstOrDefault(static one => one.Kind != OperationKind.Enqueue, first).Queue
            : command.Queue;

    /// <summary>
    /// Whether a command only ends or extends leases. Such a command is safe to repeat, because it only acts on the lease that its token
    /// names.
    /// </summary>
    public static bool IsSettlement(QueueCommand command) =>
        command is { Kind: CommandKind.Transact, Operations.Count: > 0 }
        && command.Operations.All(static one => one.Kind is OperationKind.Ack or OperationKind.Nack or OperationKind.Extend);

    /// <exception cref="KeyReusedException">The idempotency key was used for another request.</exception>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public static async ValueTask<QueueReply> SendAsync(
        PinnedCommands commands,
        QueueCommand command,
        Idempotency key,
        CancellationToken stop
    )
    {
        var isConsuming = command.Kind is CommandKind.Lease or CommandKind.Purge || IsSettlement(command);
        try
        {
            var reply = await RouteAsync(commands, command, key, stop).ConfigureAwait(false);
            if (!isConsuming || reply.Status is not (QueueStatus.Full or QueueStatus.AccountFull))
            {
                return reply;
            }
        }
        catch (WetwareException failure) when (isConsuming && failure.Reason == FailureReason.Exhausted)
        {
            // There is no room for the idempotency record. Leases, acks and purges are what frees room, so they are sent again without a
            // record.
        }

        return await RouteAsync(commands, command, key with { Lifetime = TimeSpan.Zero }, stop).ConfigureAwait(false);
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private static async ValueTask<QueueReply> RouteAsync(
        PinnedCommands commands,
        QueueCommand given,
        Idempotency key,
        CancellationToken stop
    )
    {
        // The idempotency record may be in a group that had the queue before a split moved it. The first attempt of an ack skips those
        // groups, so that it does not wait for them. If the ack was recorded in one of them, its lease has ended, and the reply LeaseLost
        // starts the full search.
        var searchesFormerGroups = !IsSettlement(given);
        for (var since = TimeProvider.System.GetTimestamp(); ; )
        {
            var command = await commands.RouteAsync(given, stop).ConfigureAwait(false);
            var place = given.Kind == CommandKind.Tick ? new QueueId(key.Queue) { Group = command.Group } : PlaceOf(command);
            var searched = searchesFormerGroups && !commands.HasNeverMoved(place) ? place.Value : 0;
            command = command with { Idempotency = key with { Queue = searched } };
            var reply = await commands.TrySendAsync(command, since, stop).ConfigureAwait(false);
            switch (reply)
            {
                case { Status: QueueStatus.Repeated, Record.IsEmpty: false }:
                    return (IdempotencyCodec.DecodeRecord(key, reply.Record) ?? throw new KeyReusedException()) with
                    {
                        Across = reply.Across,
                    };
                case { Status: QueueStatus.LeaseLost } when !searchesFormerGroups && place.Group != Protocol.Members.GroupInfo.First:
                    searchesFormerGroups = true;
                    break;
                case { Status: QueueStatus.Repeated } when given.Kind != CommandKind.Tick:
                    // The command was in a batch, or the record has just expired.
                    key = key with { HasRecord = true };
                    break;
                case null:
                    // The queue has moved.
                    break;
                default:
                    return reply;
            }
        }
    }
}
