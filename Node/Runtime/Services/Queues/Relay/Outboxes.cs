using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Wetware.Capnp;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Host.Services.Queues.Relay;

/// <summary>
/// Rewrites a transaction that publishes to other Raft groups into a transaction of a single group. Each such message goes to an outbox: an
/// internal queue, from which it is delivered later. Safe for concurrent use.
/// </summary>
internal sealed class Outboxes(IGroupRouter queues, ILogger logger)
{
    /// <summary>The maximum number of cached outbox ids. Beyond it, the cache is cleared.</summary>
    private const int KnownMax = 16_384;

    private readonly ConcurrentDictionary<(GroupId From, int Epoch, QueueId Target), QueueId> _known = new();

    /// <summary>Returns the rewritten command. It has the same client session, and its operations have the same positions.</summary>
    /// <param name="group">The group that carries it out.</param>
    /// <param name="command">A checked command of the kind <c>across</c>.</param>
    /// <param name="targets">The queues in other groups to which the command publishes.</param>
    /// <param name="account">The account of the command. New outboxes count as queues of that account.</param>
    /// <param name="stop">Cancels the call.</param>
    /// <exception cref="WetwareException">An outbox cannot be created, or a message is too large for it.</exception>
    public async ValueTask<byte[]> RedirectAsync(
        GroupId group,
        ReadOnlyMemory<byte> command,
        IEnumerable<QueueId> targets,
        uint account,
        CancellationToken stop
    )
    {
        var outboxes = new Dictionary<QueueId, QueueId>();
        foreach (var target in targets)
        {
            Invariant.Check(target.Group != group);
            outboxes[target] = _known.TryGetValue((group, queues.EpochOf(group), target), out var id)
                ? id
                : await OpenAsync(group, target, account, stop).ConfigureAwait(false);
        }

        var redirected = Rewrite(group, command, outboxes, account);
        PeerText.Require("a command", redirected.Length, ExceededLimit.Of(QueueLimits.CommandBytesMax));
        return redirected;
    }

    /// <summary>
    /// Deletes the outboxes of deleted queues, to make room. An empty outbox does not notice by itself that its queue is gone.
    /// </summary>
    public async Task SweepAsync(GroupId group, CancellationToken stop)
    {
        foreach (var outbox in Outbox.Among(group, (await queues.AskAsync(QueueQuery.Queues.In(group), stop).ConfigureAwait(false)).Queues))
        {
            var target = await QueueMove.FollowAsync(queues, outbox.Target, isStale: true, stop).ConfigureAwait(false);
            if ((await queues.AskAsync(QueueQuery.Stats(target), stop).ConfigureAwait(false)).Status == QueueStatus.QueueUnknown)
            {
                await (outbox with { Target = target }).DeleteAsync(queues, logger, stop).ConfigureAwait(false);
            }
        }
    }

    private static byte[] Rewrite(GroupId group, ReadOnlyMemory<byte> command, Dictionary<QueueId, QueueId> outboxes, uint account)
    {
        using var reader = new MessageReader();
        using var builder = new MessageBuilder();
        reader.Open(command);
        var sent = reader.GetRoot<Wire.Command.Reader>();
        var wire = builder.InitRoot<Wire.Command.Builder>();
        wire.Session = sent.Session;
        wire.Sequence = sent.Sequence;
        wire.Account = account;
        var operations = sent.Across.Operations;
        var groups = sent.Across.Groups;
        var list = wire.InitTransact(operations.Count);
        for (var i = 0; i < operations.Count; i++)
        {
            var operation = list[i];
            var queue = new QueueId(operations[i].Queue) { Group = new GroupId(groups[i]) };
            if (queue.Group == group)
            {
                operation.Raw.CopyFrom(operations[i].Raw);
            }
            else
            {
                operation.Queue = outboxes[queue].Value;
                var wrapped = Wrap(operations[i]);
                operation.InitEnqueue().SetPayload(wrapped);
                operation.Checksum = Crc32C.Of(wrapped);
            }
        }

        return builder.ToArray();
    }

    private static byte[] Wrap(Wire.Operation.Reader operation)
    {
        Invariant.Check(operation.Which == Wire.Operation.Which.Enqueue);
        // Reading the fields validates their types. A malformed message would block the outbox.
        var payload = operation.Enqueue.Payload.Span.Length;
        var headers = operation.Enqueue.Headers.Span.Length;
        PeerText.Require("a message", payload + (headers == 0 ? 0 : sizeof(int) + headers), ExceededLimit.Of(QueueLimits.PayloadBytesMax));
        PeerText.Require("a message's key", operation.Enqueue.Key.Span.Length, ExceededLimit.Of(QueueLimits.KeyBytesMax));
        using var builder = new MessageBuilder();
        builder.InitRoot<Wire.Operation.Builder>().Raw.CopyFrom(operation.Raw);
        var wrapped = builder.ToArray();
        PeerText.Require("a message for another group, with its options", wrapped.Length, ExceededLimit.Of(QueueLimits.StoredBytesMax));
        return wrapped;
    }

    private async Task<QueueId> OpenAsync(GroupId group, QueueId target, uint account, CancellationToken stop)
    {
        var epoch = queues.EpochOf(group);

        // Name the outbox after the queue's original group, so that a moved queue keeps its outbox and the messages stay in order.
        var moves = (await QueueMove.ListAsync(queues, stop).ConfigureAwait(false)).OrderByDescending(static move => move.To.Group);
        var origin = moves.Aggregate(target, static (queue, move) => move.To == queue ? move.From : queue);
        var create = QueueCodec.ForAccount(
            GroupCalls.Encode(QueueCommand.CreateQueue(Outbox.NameFor(origin), OutboxQueues.Options)),
            account
        );
        var reply = await queues.ExecuteAsync(group, create, stop).ConfigureAwait(false);
        if (reply.Status != QueueStatus.Ok)
        {
            await SweepAsync(group, stop).ConfigureAwait(false);
            reply = await queues.ExecuteAsync(group, create, stop).ConfigureAwait(false);
        }

        QueueFailures.ThrowUnlessOk(reply.Status, Outbox.NameFor(target));
        if (_known.Count >= KnownMax)
        {
            _known.Clear();
        }

        return _known[(group, epoch, target)] = reply.Queue;
    }
}
