using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Sends commands and queries to the queues of one incarnation of a cluster; a restore or recovery starts a new incarnation. Owns the
/// command sessions, by which the cluster recognizes retries. Once the client is connected to another incarnation, each call fails with an
/// <see cref="IncarnationException"/> or an unknown outcome. Safe for concurrent use.
/// </summary>
internal sealed class PinnedCommands : IQueueCommands
{
    private readonly PinnedSession _source;
    private readonly QueueOrigins _origins;

    // Each placement group (shard) has its own command sessions.
    private readonly ConcurrentDictionary<GroupId, QueueSender> _senders = new();
    private readonly StrongBox<int> _inProgress = new();
    private readonly FairSemaphore<object> _large = TransactionBatcher.NewLargeLimit();

    public PinnedCommands(PinnedSession source)
    {
        _source = source;
        _origins = new(source);
        Moves = new(source);
        Calls = new(source);
    }

    public PinnedSession Session => _source;

    public QueueMoves Moves { get; }

    public QueueCalls Calls { get; }

    public OpenedQueues Opened { get; } = new(TimeProvider.System);

    /// <inheritdoc cref="QueueTelemetry.LearnName"/>
    public void LearnName(QueueId queue, string name) => SenderOf(queue.Group).Telemetry.LearnName(queue, name);

    /// <summary>Whether a queue outside group 1 is known to have been in no other group.</summary>
    public bool HasNeverMoved(QueueId queue) => queue is { Value: > 0, Group.Value: > 1 } && !_origins.MayHaveMoved(queue);

    /// <inheritdoc cref="QueueCommands.ExecuteAsync"/>
    public ValueTask<QueueReply> ExecuteAsync(QueueCommand command, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        return command.Kind == CommandKind.Lease ? LeaseAsync(command, cancellationToken) : SendAsync(command, cancellationToken);
    }

    /// <summary>
    /// Executes a command for one queue or for keys, and stores the reply in the command. Allocates only if the queue has moved.
    /// </summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<QueueStatus> ExecuteAsync(PooledCommand command, CancellationToken cancellationToken)
    {
        var status = await SenderOf(command.Group).ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
        return await FollowAsync(command, status, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Takes the status that a <see cref="QueueSender"/> has returned. If a split has moved the queue, so that the command had no effect,
    /// sends it to the new group. Acks and puts call the sender and this method directly, which saves an async method.
    /// </summary>
    public ValueTask<QueueStatus> FollowAsync(PooledCommand command, QueueStatus status, CancellationToken cancellationToken) =>
        MayHaveMoved(status) ? new(ResubmitAsync(command, status, cancellationToken)) : new(status);

    /// <summary>Directs a command to the groups that have its queues, as far as this client knows.</summary>
    public ValueTask<QueueCommand> RouteAsync(QueueCommand given, CancellationToken cancellationToken) =>
        Moves.Follow(given) is { IsAcross: false } command ? new(command) : Moves.GatherAsync(given, cancellationToken);

    /// <summary>Sends a routed command. Returns null if it had no effect because a queue has moved, and must be routed again.</summary>
    /// <param name="command">The command.</param>
    /// <param name="since">The timestamp of the command's first attempt.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public async ValueTask<QueueReply?> TrySendAsync(QueueCommand command, long since, CancellationToken cancellationToken)
    {
        var reply = await SenderOf(command.Group).ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
        return await IsRedirectedAsync(reply.Status, command, since, cancellationToken).ConfigureAwait(false) ? null
            : command.IsAcross ? reply with { Across = command }
            : reply;
    }

    /// <inheritdoc cref="QueueCommands.QueryAsync"/>
    public async Task<QueueAnswer> QueryAsync(QueueQuery query, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, bytes);
        for (var since = TimeProvider.System.GetTimestamp(); ; )
        {
            var queue = Moves.Follow(query.Queue);
            var buffer = PooledBuffer.Rent();
            var encoded = await Calls
                .QueryAsync(queue.Group, query.IsStale, bytes.WrittenMemory, buffer, cancellationToken)
                .ConfigureAwait(false);
            var answer = In(queue.Group, QueueCodec.DecodeAnswer(encoded));
            buffer.Return();
            if (
                answer.Status is not (QueueStatus.QueueMoving or QueueStatus.QueueUnknown)
                || !await Moves.LearnAsync(answer.Status, [queue], since, cancellationToken).ConfigureAwait(false)
            )
            {
                return answer;
            }
        }
    }

    /// <summary>Waits until a queue may have a message to lease, or until the time is over. Writes nothing to the log.</summary>
    /// <exception cref="WetwareException">The session does not include the queues, or all nodes are lost.</exception>
    public Task<bool> AwaitReadyAsync(QueueId queue, TimeSpan time, CancellationToken cancellationToken) =>
        _source.CallAsync(
            async services =>
            {
                using var answer = services.Queue.AwaitReady(
                    queue.Value,
                    (uint)time.TotalMilliseconds,
                    queue.Group.Value,
                    cancellationToken
                );
                return (await answer.ConfigureAwait(false)).Ready;
            },
            cancellationToken
        );

    /// <summary>Waits until a message has been published at an offset, or until the time is over. Writes nothing to the log.</summary>
    /// <exception cref="WetwareException">The session does not include the queues, or all nodes are lost.</exception>
    public Task<bool> AwaitOffsetAsync(QueueId queue, ulong offset, TimeSpan time, CancellationToken cancellationToken) =>
        _source.CallAsync(
            async services =>
            {
                var milliseconds = (uint)time.TotalMilliseconds;
                using var answer = services.Queue.AwaitOffset(queue.Value, offset, milliseconds, queue.Group.Value, cancellationToken);
                return (await answer.ConfigureAwait(false)).Reached;
            },
            cancellationToken
        );

    /// <summary>Answers a query for changes of keys, once there are some or the time is over.</summary>
    /// <exception cref="WetwareException">The session does not include the queues, or all nodes are lost.</exception>
    public Task<QueueAnswer> AwaitChangesAsync(QueueQuery query, TimeSpan time, CancellationToken cancellationToken)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(query, bytes);
        return _source.CallAsync(
            async services =>
            {
                var milliseconds = (uint)time.TotalMilliseconds;
                using var answer = services.Queue.AwaitChanges(bytes.WrittenSpan, milliseconds, query.Queue.Group.Value, cancellationToken);
                return QueueCodec.DecodeAnswer((await answer.ConfigureAwait(false)).Reply.ToArray());
            },
            cancellationToken
        );
    }

    /// <summary>Creates a queue in a placement group, or finds it in the group where it is.</summary>
    public Task<QueueReply> CreateAsync(QueueCommand command, QueuePlacement placement, CancellationToken cancellationToken)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, 0, 0, bytes);
        return _source.CallAsync(AskAsync, cancellationToken);

        async Task<QueueReply> AskAsync(GrantedServices services)
        {
            using var answer = services.Queue.Create(bytes.WrittenSpan, placement.Group.Value, placement.IsSpread, cancellationToken);
            var results = await answer.ConfigureAwait(false);
            var reply = QueueCodec.DecodeReply(results.Reply.ToArray());
            return reply with { Queue = reply.Queue with { Group = new GroupId(results.Group) } };
        }
    }

    /// <summary>The queues outside group 1 whose names have a prefix, the oldest first.</summary>
    public async Task<List<(string Name, QueueId Id)>> LocateAsync(string prefix, CancellationToken cancellationToken)
    {
        for (var since = TimeProvider.System.GetTimestamp(); ; )
        {
            try
            {
                return await _source.CallAsync(AskAsync, cancellationToken).ConfigureAwait(false);
            }
            catch (WetwareException failure)
            {
                if (!await _source.RetryQueryAsync(failure, since, cancellationToken).ConfigureAwait(false))
                {
                    throw;
                }
            }
        }

        async Task<List<(string Name, QueueId Id)>> AskAsync(GrantedServices services)
        {
            var homes = new List<(string Name, QueueId Id)>();
            using var answer = services.Queue.Locate(prefix, cancellationToken);
            foreach (var home in (await answer.ConfigureAwait(false)).Homes)
            {
                homes.Add((home.Name.ToString(), new QueueId(home.Queue) { Group = new(home.Group) }));
            }

            return homes;
        }
    }

    /// <summary>Finds a queue by its name, in any placement group.</summary>
    /// <exception cref="WetwareException">There is no such queue, or no quorum answered.</exception>
    public async Task<QueueInfo> DescribeAsync(string name, CancellationToken cancellationToken) =>
        await TryDescribeAsync(name, cancellationToken).ConfigureAwait(false) ?? throw QueueFailures.NoSuchName(name);

    /// <summary>Finds a queue by its name, in any placement group; null if there is no such queue.</summary>
    public async Task<QueueInfo?> TryDescribeAsync(string name, CancellationToken cancellationToken)
    {
        var answer = await QueryAsync(QueueQuery.Find(name), cancellationToken).ConfigureAwait(false);
        // A split can move the queue between locating it and asking its group, so both are repeated until the group stays the same.
        var asked = GroupInfo.First;
        while (
            answer.Status == QueueStatus.QueueUnknown
            && (await LocateAsync(name, cancellationToken).ConfigureAwait(false)).Find(home => home.Name == name)
                is (not null, { Group: var group })
            && group != asked
        )
        {
            asked = group;
            answer = await QueryAsync(QueueQuery.Find(name).In(group), cancellationToken).ConfigureAwait(false);
        }

        if (answer.Status == QueueStatus.QueueUnknown)
        {
            return null;
        }

        QueueFailures.ThrowUnlessOk(answer.Status, name);
        var queue = answer.Queue ?? throw new WetwareException($"the node's answer about queue '{name}' is incomplete");

        // Only a node of 0.9.0 answers at a lower level. It would misread some of this client's commands, such as a rejection as a nack.
        return queue.Level >= ClusterLevel.Min
            ? queue
            : throw new WetwareException(
                FailureReason.Unsupported,
                $"the cluster is at level {queue.Level}, and this client needs level {ClusterLevel.Min}; run 'ww upgrade finalize'"
            );
    }

    /// <summary>
    /// Adds the placement group to the ids of the queues in an answer. The queue state does not know which group it is in.
    /// </summary>
    private static QueueAnswer In(GroupId group, QueueAnswer answer)
    {
        return group == GroupInfo.First
            ? answer
            : answer with
            {
                Queue = answer.Queue is { } one ? Place(one) : null,
                Queues = [.. answer.Queues.Select(Place)],
            };

        QueueInfo Place(QueueInfo queue) => queue with { Id = queue.Id with { Group = group } };
    }

    public QueueSender SenderOf(GroupId group) => _senders.GetOrAdd(group, static (group, self) => self.NewSender(group), this);

    private QueueSender NewSender(GroupId group) =>
        new(new QueueRoute(_source), group, _inProgress, _large) { OutageMax = _source.OutageMax };

    private static bool MayHaveMoved(QueueStatus status) => status is QueueStatus.QueueMoving or QueueStatus.QueueUnknown;

    private async Task<QueueStatus> ResubmitAsync(PooledCommand command, QueueStatus status, CancellationToken cancellationToken)
    {
        var since = TimeProvider.System.GetTimestamp();
        while (MayHaveMoved(status) && await Moves.LearnAsync(status, command.ListQueues(), since, cancellationToken).ConfigureAwait(false))
        {
            command.Follow(Moves);
            status = await SenderOf(command.Group).ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
        }

        return status;
    }

    /// <summary>Whether a command had no effect because a split has moved a queue, and should be sent to the new place.</summary>
    private ValueTask<bool> IsRedirectedAsync(QueueStatus status, QueueCommand command, long since, CancellationToken cancellationToken) =>
        MayHaveMoved(status)
            ? new(
                Moves.LearnAsync(status, [command.Queue, .. command.Operations.Select(static one => one.Queue)], since, cancellationToken)
            )
            : default;

    private ValueTask<QueueReply> SendAsync(QueueCommand given, CancellationToken cancellationToken) =>
        given.Idempotency is { } key
            ? IdempotentCommands.SendAsync(this, given, key, cancellationToken)
            : SendPlainAsync(given, cancellationToken);

    private async ValueTask<QueueReply> SendPlainAsync(QueueCommand given, CancellationToken cancellationToken)
    {
        for (var since = TimeProvider.System.GetTimestamp(); ; )
        {
            var command = await RouteAsync(given, cancellationToken).ConfigureAwait(false);
            if (await TrySendAsync(command, since, cancellationToken).ConfigureAwait(false) is { } reply)
            {
                return reply;
            }
        }
    }

    private async ValueTask<QueueReply> LeaseAsync(QueueCommand command, CancellationToken cancellationToken) =>
        await FetchLeftOutAsync(command, await SendAsync(command, cancellationToken).ConfigureAwait(false), cancellationToken)
            .ConfigureAwait(false);

    /// <summary>
    /// Fetches the payloads that a lease's reply has left out, because they are too large for the reply or damaged on the leader.
    /// </summary>
    public async ValueTask<QueueReply> FetchLeftOutAsync(QueueCommand command, QueueReply reply, CancellationToken cancellationToken)
    {
        if (!reply.Messages.Any(static message => message.IsLeftOut))
        {
            return reply;
        }

        var (messages, damaged) = (new List<LeasedMessage>(), new List<WetwareException>());
        var previous = default(LeaseToken);
        foreach (var message in reply.Messages)
        {
            // A run ends at a message that is skipped, because the ack of a later one would remove that message too.
            var hasGap = message.Follows && (messages.Count == 0 || messages[^1].Token != previous);
            previous = message.Token;
            if (hasGap)
            {
                continue;
            }

            if (!message.IsLeftOut)
            {
                messages.Add(message);
                continue;
            }

            try
            {
                // If the message was removed in the meantime, its lease is lost.
                var scan = QueueQuery.Scan(command.Queue, message.Token.Offset, 1);
                if (
                    (await QueryAsync(scan, cancellationToken).ConfigureAwait(false)).Entries is [var found]
                    && found.Offset == message.Token.Offset
                )
                {
                    messages.Add(message with { Payload = found.Payload, Headers = found.Headers, IsLeftOut = false });
                }
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.Storage)
            {
                // The message is damaged, so skip it and deliver the others. Its lease expires, which counts as a failed attempt.
                damaged.Add(failure);
            }
        }

        return reply with
        {
            Messages = messages,
            Damaged = damaged,
        };
    }
}
