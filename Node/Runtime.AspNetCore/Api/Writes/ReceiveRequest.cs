using System.Diagnostics;
using System.Security.Cryptography;
using Wetware.AspNetCore.Api.Contracts;
using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Services.Queues;
using Wetware.Protocol.Queues;

namespace Wetware.AspNetCore.Api.Writes;

/// <summary>A request that leases one batch of messages, from any partition of a queue.</summary>
internal sealed class ReceiveRequest(ApiCall call, PartitionedQueue source, int max, uint visibility, TimeSpan wait)
{
    /// <summary>
    /// The minimum time to wait for any partition of a partitioned queue to report a ready message, even if the request asks for less.
    /// </summary>
    private static readonly TimeSpan s_searchMin = TimeSpan.FromMilliseconds(250);

    private static Reply Nothing => Reply.Json(new Deliveries([]));

    public async Task<Reply> RunAsync()
    {
        var request = call.IdempotencyKey is not { } key
            ? null
            : RequestHash.Of(key, "receive", source.Name, $"{max} {visibility}") with
            {
                Lifetime = TimeSpan.FromMilliseconds(visibility),
            };
        var isSpread = source.Partitions.Any(partition => partition.Group != source.Partitions[0].Group);

        // A lease command sees only the idempotency record in its own shard, so the record is looked up first if the partitions are in
        // several. It is looked up again after the wait, because a message wakes only one of a request's waiting attempts, and the others
        // must return the response of that one.
        return await PollAsync(async partition => (isSpread ? await RecallAsync(request) : null) ?? await LeaseAsync(partition, request))
            ?? await RecallAsync(request)
            ?? Nothing;
    }

    /// <summary>
    /// Creates the lease command, marked as a batch. If a worker dies while it holds a batch, the message that caused the crash is unknown,
    /// so each message is then redelivered alone.
    /// </summary>
    private QueueCommand CommandFor(QueueId queue) => QueueCommand.Lease(queue, max, visibility) with { Sharing = LeaseSharing.Batch };

    private async Task<Reply?> PollAsync(Func<MessageQueue, Task<Reply?>> lease)
    {
        MessageQueue[] partitions = [.. source.Partitions];
        RandomNumberGenerator.Shuffle(partitions.AsSpan());
        var time = partitions.Length > 1 && wait < s_searchMin ? s_searchMin : wait;
        long? began = null;
        for (var next = call.IdempotencyKey is { } key ? source.Choose(new() { IdempotencyKey = key }) : partitions[0]; next is not null; )
        {
            if (await lease(next) is { } reply)
            {
                return reply;
            }

            var left = time - Stopwatch.GetElapsedTime(began ??= Stopwatch.GetTimestamp());
            next = left > TimeSpan.Zero ? await AwaitReadyAsync(partitions, left) : null;
        }

        return null;
    }

    private async Task<Reply?> LeaseAsync(MessageQueue partition, Idempotency? request)
    {
        var command = CommandFor(partition.Id);
        if (request is null)
        {
            var leased = await call.Commands.ExecuteAsync(command, call.Stop);
            try
            {
                return Respond(partition.Id, leased);
            }
            catch (WetwareException) when (leased.Messages.Count > 0)
            {
                // There is no room for the response. If the messages cannot be given back either, their leases expire.
                await ReleaseAsync(ReleaseOf(partition.Id, leased.Messages)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw;
            }
        }

        var note = QueueIdCodec.Encode(partition.Id);
        return await CompleteAsync(
            partition,
            await IdempotentCommands.SendAsync(call.Commands, command, request with { Note = note }, call.Stop)
        );
    }

    /// <summary>
    /// Looks for an earlier attempt's response in the Raft groups of all partitions; null if there is none. A group that does not answer in
    /// time is skipped. Any messages that it has leased to the earlier attempt return when their leases expire.
    /// </summary>
    private async Task<Reply?> RecallAsync(Idempotency? request)
    {
        if (request is null)
        {
            return null;
        }

        using var patience = call.BeginWaiting();
        patience.CancelAfter(Client.Scheduling.ConsumerLimits.PartitionPatience);
        var replies = await Task.WhenAll(source.Partitions.DistinctBy(static partition => partition.Group).Select(AskAsync));
        return Array.Find(replies, static reply => reply.IsReplayed) is { } first ? await CompleteAsync(source.Partitions[0], first) : null;

        async Task<QueueReply> AskAsync(MessageQueue partition)
        {
            try
            {
                return await call.Commands.ExecuteAsync(IdempotentCommands.Recall(request, partition.Id), patience.Token);
            }
            catch (OperationCanceledException)
            {
                return new();
            }
        }
    }

    /// <summary>
    /// Builds the response to a lease with an idempotency key. A replayed reply has no payloads, so they are fetched. The leases are not
    /// released if the response is lost, because a retry gets the same leases.
    /// </summary>
    private async Task<Reply?> CompleteAsync(MessageQueue asked, QueueReply leased)
    {
        var queue = leased.IsReplayed ? QueueIdCodec.Decode(leased.Note.Span) : asked.Id;
        var reply = Respond(queue, await call.Commands.FetchLeftOutAsync(CommandFor(queue), leased, call.Stop));
        return reply is null && !leased.IsReplayed ? null : (reply ?? Nothing) with { Undo = null, IsReplayed = leased.IsReplayed };
    }

    private Reply? Respond(QueueId queue, QueueReply leased)
    {
        QueueFailures.ThrowUnlessOk(leased.Status, source.Name, source.Partitions[0].Options);
        return leased.Messages.Count > 0 ? Deliver(queue, leased.Messages)
            : leased.Damaged is [var damage, ..] ? throw damage
            : null;
    }

    /// <summary>Returns a partition that may have a message; null when the wait is over. Writes nothing to the Raft log.</summary>
    private async Task<MessageQueue?> AwaitReadyAsync(MessageQueue[] partitions, TimeSpan time)
    {
        using var waiting = call.BeginWaiting();
        waiting.CancelAfter(time);
        var rests = Array.ConvertAll(partitions, partition => partition.RestAsync(waiting.Token).AsTask());
        var first = await Task.WhenAny(rests);
        var isOver = waiting.IsCancellationRequested;
        await waiting.CancelAsync();
        // Failures are ignored here. If a partition has failed, the lease that follows reports why.
        await Task.WhenAll(rests).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return isOver ? null : partitions[Array.IndexOf(rests, first)];
    }

    private Reply Deliver(QueueId queue, IReadOnlyList<LeasedMessage> messages)
    {
        var bytes = messages.Sum(static message => (long)message.Payload.Length + (StoredMessage.HeaderCopies * message.Headers.Length));
        call.Held.Resize(bytes);
        var deliveries = messages.Select(message => new Delivery(
            new Receipt(queue, message.Token).Format(call.Account.Incarnation),
            message.Token.Offset,
            message.Attempts,
            message.Priority,
            DateTimeOffset.FromUnixTimeMilliseconds((long)message.Deadline),
            queue.Group.Value,
            QueueFailures.Headers(message.Headers)
        )
        {
            Bytes = message.Payload,
        });
        var release = ReleaseOf(queue, messages);
        return call.Page(new Deliveries([.. deliveries]), bytes) with { Undo = () => ReleaseAsync(release) };
    }

    private static QueueCommand ReleaseOf(QueueId queue, IReadOnlyList<LeasedMessage> messages) =>
        QueueCommand.Transact([.. messages.Select(message => QueueOperation.Nack(queue, message.Token, givesBack: true))]);

    private async Task ReleaseAsync(QueueCommand release) => await call.Commands.ExecuteAsync(release, call.Stop);
}
