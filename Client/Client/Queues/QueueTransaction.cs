using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Wetware.Client.Serialization;
using Wetware.Client.Serialization.Messages;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// Operations on any queues that take effect together or not at all, for example the ack of a message and the publication of its result.
/// Can be committed once. Not safe for concurrent use.
/// </summary>
/// <remarks>
/// Its leases and keys must be in one placement group (shard). Messages for queues of other groups are stored in that group first, and
/// arrive in their queues a moment later, exactly once and in order.
/// </remarks>
public sealed class QueueTransaction : IQueueTransaction
{
    /// <summary>
    /// A revision that no key has, so a condition on it always fails. A transaction whose condition is known to fail is still sent, so that
    /// a repeat with the same idempotency key gets the recorded result.
    /// </summary>
    internal const ulong Never = ulong.MaxValue;

    private readonly QueueCommands _commands;
    private readonly List<QueueOperation> _operations = [];
    private readonly List<QueueBinding?> _queues = [];
    private readonly List<(Lease Lease, LeaseState Ending)> _leases = [];
    private QueueId _keys;
    private QueueBinding? _keysQueue;
    private string? _idempotencyKey;

    /// <summary>
    /// For each condition whose revision comes from a read, by its index: a description of the condition. The revision can differ between
    /// attempts, so the request is hashed by this description.
    /// </summary>
    private Dictionary<int, string>? _derived;

    /// <summary>
    /// One task for each message to a declared queue that was not open yet. It waits for the queue, and then fills in the operation that
    /// was reserved for the message.
    /// </summary>
    private List<Func<CancellationToken, Task>>? _unopened;

    /// <summary>The types of the messages in the default JSON, with the indexes of their operations in rising order.</summary>
    private List<(int Index, MessageJson Json)>? _typed;
    private LockConditions? _locks;
    private bool _isCommitted;
    private bool _isPlainPublish;

    internal QueueTransaction(QueueCommands commands, GroupId keys) => (_commands, _keys) = (commands, new() { Group = keys });

    /// <summary>The cluster's last reply to the transaction, even if it was a refusal; null if there has been none.</summary>
    internal QueueReply? Reply { get; private set; }

    /// <summary>Whether the transaction has failed only because a key of <see cref="ExpectRead"/> has changed since the read.</summary>
    internal bool HasStaleRead =>
        _locks is null
        && Reply is { Status: QueueStatus.KeyChanged, IsReplayed: false, Failed: var failed }
        && _derived?.ContainsKey(failed) == true
        && _operations[failed].Revision != Never;

    /// <summary>
    /// Makes the commit safe to repeat. For an hour, the same transaction with this key, from any process, has no effect and gets the first
    /// result, even if that was a failed condition. A different transaction with the same key fails as a conflict.
    /// </summary>
    /// <param name="key">A unique text of 1 to 255 characters; null for none.</param>
    public QueueTransaction WithIdempotencyKey(string? key)
    {
        _idempotencyKey = key;
        return this;
    }

    /// <summary>Publishes a message.</summary>
    /// <exception cref="WetwareException">The message exceeds a limit, which is named.</exception>
    public QueueTransaction Publish(MessageQueue queue, ReadOnlyMemory<byte> payload, PublishOptions options = default)
    {
        ArgumentNullException.ThrowIfNull(queue);
        var binding = queue.Binding;
        return Add(Enqueue(binding, payload, options), binding).WithType(options.Json);
    }

    /// <summary>Publishes a value.</summary>
    /// <inheritdoc cref="Publish(MessageQueue, ReadOnlyMemory{byte}, PublishOptions)"/>
    public QueueTransaction Publish<T>(MessageQueue<T> queue, T value, PublishOptions options = default)
    {
        ArgumentNullException.ThrowIfNull(queue);
        return Publish(queue.Messages, queue.Serialize(value), options with { Json = queue.Json });
    }

    /// <summary>Ends a lease and removes its message from the queue.</summary>
    public QueueTransaction Ack(Lease lease)
    {
        Take(lease, LeaseState.Acked);
        return Add(lease.Ack(), lease.Binding);
    }

    /// <inheritdoc cref="Ack(Lease)"/>
    public QueueTransaction Ack<T>(Lease<T> lease)
    {
        ArgumentNullException.ThrowIfNull(lease);
        return Ack(lease.Message);
    }

    /// <summary>Returns a message to its queue. It is delivered again after the delay.</summary>
    public QueueTransaction Nack(Lease lease, TimeSpan delay = default)
    {
        Take(lease, LeaseState.Nacked);
        return Add(lease.Nack(delay), lease.Binding);
    }

    /// <summary>Removes a dead message, which has used all its attempts.</summary>
    /// <param name="queue">The queue of the message.</param>
    /// <param name="offset">The offset of the message.</param>
    public QueueTransaction Drop(MessageQueue queue, ulong offset)
    {
        ArgumentNullException.ThrowIfNull(queue);
        var binding = queue.Binding;
        return Add(QueueOperation.Drop(binding.Id, offset), binding);
    }

    /// <summary>Makes a dead message ready again and resets its attempts.</summary>
    /// <inheritdoc cref="Drop"/>
    public QueueTransaction Revive(MessageQueue queue, ulong offset)
    {
        ArgumentNullException.ThrowIfNull(queue);
        var binding = queue.Binding;
        return Add(QueueOperation.Revive(binding.Id, offset), binding);
    }

    /// <summary>Sets the value of a key.</summary>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <param name="value">At most 256 KiB.</param>
    /// <param name="timeToLive">The time after which the key is deleted; zero for never.</param>
    /// <exception cref="WetwareException">The key or its value exceeds a limit, which is named.</exception>
    public QueueTransaction Put(string key, ReadOnlyMemory<byte> value, TimeSpan timeToLive = default)
    {
        PeerText.Require("the value of a key", value.Length, ExceededLimit.Of(QueueLimits.ValueBytesMax));
        var milliseconds = QueueFailures.LongMilliseconds(timeToLive, "the lifetime of a key");
        return Add(QueueOperation.Put(KeyNames.Encode(key), value, milliseconds), null);
    }

    /// <summary>Deletes a key, if it exists.</summary>
    public QueueTransaction Delete(string key) => Add(QueueOperation.Delete(KeyNames.Encode(key)), null);

    /// <summary>Requires that a key has not changed. Conditions apply to the state before the transaction.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision of its last change; 0 if the key must not exist.</param>
    public QueueTransaction Expect(string key, ulong revision) => Add(QueueOperation.Expect(KeyNames.Encode(key), revision), null);

    /// <summary>
    /// Requires that a lock is still held when the transaction is applied. Otherwise, it fails as a conflict. Renewing the lock meanwhile
    /// does not fail the transaction. The lock must be in the placement group of the transaction's keys and leases.
    /// </summary>
    public QueueTransaction ExpectLock(LockHandle held)
    {
        ArgumentNullException.ThrowIfNull(held);
        return ExpectLock(held.Lease, held.Keeper.Ticket.Revision);
    }

    /// <inheritdoc cref="ExpectLock(LockHandle)"/>
    public QueueTransaction ExpectLock(LockLease lease)
    {
        ArgumentNullException.ThrowIfNull(lease);
        return ExpectLock(lease, lease.FencingToken);
    }

    /// <summary>Executes all operations, or none.</summary>
    /// <returns>The result of each published message, in order.</returns>
    /// <exception cref="WetwareException">
    /// A lease is lost (a conflict) or a queue is full: no operation took effect, and the other leases continue. Or no quorum answered
    /// within <c>OutageMax</c> (by default a minute). The reason then tells whether the outcome is unknown.
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// The transaction was already committed, or one of its leases has already ended.
    /// </exception>
    public async ValueTask<IReadOnlyList<PublishResult>> CommitAsync(CancellationToken cancellationToken = default) =>
        ResultOf(await CommitAllAsync(cancellationToken).ConfigureAwait(false)).Published;

    /// <summary>Executes all operations, or none.</summary>
    /// <returns>The revision of the changed keys, and the result of each published message.</returns>
    /// <inheritdoc cref="CommitAsync" path="/exception"/>
    public async ValueTask<CommitResult> CommitWithRevisionAsync(CancellationToken cancellationToken = default) =>
        ResultOf(await CommitAllAsync(cancellationToken).ConfigureAwait(false));

    IQueueTransaction IQueueTransaction.WithIdempotencyKey(string? key) => WithIdempotencyKey(key);

    IQueueTransaction IQueueTransaction.Publish(IMessageQueue queue, ReadOnlyMemory<byte> payload, PublishOptions options) =>
        Publish(queue is PartitionedQueue parts ? parts.Choose(options) : RequireReal<MessageQueue>(queue), payload, options);

    IQueueTransaction IQueueTransaction.Publish<T>(IMessageQueue<T> queue, T value, PublishOptions options) =>
        queue is IQueueHandle<T> handle ? PublishTo(handle, value, options) : Publish(RequireReal<MessageQueue<T>>(queue), value, options);

    IQueueTransaction IQueueTransaction.Ack(Lease lease) => Ack(lease);

    IQueueTransaction IQueueTransaction.Nack(Lease lease, TimeSpan delay) => Nack(lease, delay);

    IQueueTransaction IQueueTransaction.Put(string key, ReadOnlyMemory<byte> value, TimeSpan timeToLive) => Put(key, value, timeToLive);

    IQueueTransaction IQueueTransaction.Delete(string key) => Delete(key);

    IQueueTransaction IQueueTransaction.Expect(string key, ulong revision) => Expect(key, revision);

    IQueueTransaction IQueueTransaction.ExpectLock(LockLease lease) => ExpectLock(lease);

    /// <summary>Executes all operations, or none.</summary>
    /// <returns>
    /// The revision of the last operation, which must put or delete a key; 0 if it has changed nothing, as when it deletes a missing key.
    /// </returns>
    internal async ValueTask<ulong> CommitKeyAsync(CancellationToken cancellationToken) =>
        (await CommitAllAsync(cancellationToken).ConfigureAwait(false)).Outcomes[^1].Revision;

    /// <summary>
    /// Lets each message that is added from now on end as <see cref="PublishOutcome.LimitReached"/> by itself, without failing the
    /// transaction.
    /// </summary>
    internal QueueTransaction AsPlainPublish(int messages = 1)
    {
        _isPlainPublish = true;
        _operations.Capacity = Math.Max(_operations.Count, messages);
        return this;
    }

    /// <summary>
    /// Makes key operations that are added from now on use the placement group of a queue, even after a split moves that queue.
    /// </summary>
    internal QueueTransaction KeysBeside(QueueBinding queue)
    {
        (_keys, _keysQueue) = (queue.Id, queue);
        return this;
    }

    /// <summary>Ends or extends a lease that is known only by its token.</summary>
    internal QueueTransaction Settle(in QueueOperation operation) => AddInPlace(operation);

    /// <summary>Requires that the next message of a queue gets the given offset.</summary>
    internal QueueTransaction ExpectOffset(MessageQueue queue, ulong offset) =>
        Add(QueueOperation.ExpectOffset(queue.Id, offset), queue.Binding);

    /// <summary>Makes the message that was just added a dead letter. See <see cref="DeadLetterCheck.CanMarkAsync"/>.</summary>
    internal QueueTransaction MarkDead(MessageQueue holder, DeadLetter letter) =>
        Add(QueueOperation.MarkDead(holder.Binding.Id, letter), holder.Binding);

    /// <summary>
    /// Requires that a key still has the revision at which the caller read it and found its own condition true. If the condition was false,
    /// pass <see cref="Never"/>.
    /// </summary>
    internal QueueTransaction ExpectRead(string key, ulong revision, string condition)
    {
        (_derived ??= [])[_operations.Count] = condition;
        return Expect(key, revision);
    }

    /// <summary>Requires that a lock is held, given the last known revision of the key that represents its holder.</summary>
    internal QueueTransaction ExpectLock(LockLease lease, ulong revision)
    {
        _locks ??= new(new SessionLockKeys(_commands));
        (_derived ??= [])[_operations.Count] = "lock";
        return AddInPlace(_locks.Add(_operations.Count, lease, revision));
    }

    private CommitResult ResultOf(QueueReply reply)
    {
        var (results, outcomes, home) = (new List<PublishResult>(1), reply.Outcomes, reply.Across?.Group);
        var revision = 0UL;
        for (var i = 0; i < outcomes.Count; i++)
        {
            if (_operations[i].Kind == OperationKind.Enqueue)
            {
                results.Add(
                    reply.Across?.Operations[i].Queue.Group == home
                        ? _queues[i]!.Queue.ResultOf(outcomes[i], _operations[i].Queue, reply.Clock)
                        : new(PublishOutcome.Forwarded, 0)
                );
            }
            else if (_operations[i].Kind is OperationKind.Put or OperationKind.Delete)
            {
                revision = Math.Max(revision, outcomes[i].Offset);
            }
        }

        return new(revision, results) { IsReplayed = reply.IsReplayed };
    }

    private QueueOperation Enqueue(QueueBinding queue, ReadOnlyMemory<byte> payload, PublishOptions options) =>
        options.IdempotencyKey is { } key && key != _idempotencyKey
            ? throw new ArgumentException("an idempotency key is for a whole transaction; call WithIdempotencyKey first", nameof(options))
            : QueueFailures.Publish(queue, payload, options) with
            {
                IsRequired = !_isPlainPublish,
            };

    private QueueTransaction PublishTo<T>(IQueueHandle<T> handle, T value, PublishOptions options)
    {
        var payload = new System.Buffers.ArrayBufferWriter<byte>();
        handle.Serializer.Serialize(value, payload);
        options = options with { Json = TypedPayloads.JsonOf(handle.Serializer) };
        if (handle.Queue is { } open)
        {
            return Publish(open.Choose(options), payload.WrittenMemory, options);
        }

        var place = _operations.Count;
        Add(default, queue: null);
        (_unopened ??= []).Add(async stop =>
        {
            var binding = (await handle.OpenAsync(stop).ConfigureAwait(false)).Choose(options).Binding;
            _operations[place] = Enqueue(binding, payload.WrittenMemory, options);
            _queues[place] = binding;
        });
        return WithType(options.Json);
    }

    /// <summary>Notes the type of the message that was added last.</summary>
    private QueueTransaction WithType(MessageJson? json)
    {
        if (json is not null)
        {
            (_typed ??= [with(1)]).Add((_operations.Count - 1, json));
        }

        return this;
    }

    /// <summary>Adds an operation that keeps its own placement group, instead of taking the group of the transaction's keys.</summary>
    private QueueTransaction AddInPlace(in QueueOperation operation)
    {
        Add(operation, null)._operations[^1] = operation;
        return this;
    }

    private static T RequireReal<T>(object queue)
        where T : class =>
        queue as T ?? throw new ArgumentException("the transaction of a cluster takes only queues of that cluster", nameof(queue));

    private Idempotency? Identify()
    {
        if (_idempotencyKey is null)
        {
            return null;
        }

        using var hash = new RequestHash();
        var typed = 0;
        for (var i = 0; i < _operations.Count; i++)
        {
            // Hash a queue by its name, not its id, which changes if the queue is created again.
            var (operation, condition) = (_operations[i], _derived?.GetValueOrDefault(i));
            var queue = operation.Kind is OperationKind.Enqueue or OperationKind.ExpectOffset ? _queues[i]!.Queue.Name : null;
            var isTyped = typed < _typed?.Count && _typed[typed].Index == i;
            typed += isTyped ? 1 : 0;
            hash.Add(condition ?? queue ?? "");
            hash.Add(
                condition is not null
                    ? QueueOperation.Expect(operation.Key!.Value, 0)
                    : operation.Beside(queue is null ? operation.Queue : default),
                isTyped
            );
        }

        return new(RequestHash.OfKey(_idempotencyKey), hash.Finish())
        {
            Provisional = _derived is null ? [] : [.. _derived.Keys.Where(index => _operations[index].Revision != Never)],
            HasSummary = _typed is not null,
            Note = _typed is null ? default : Summarize(_typed, hash.Envelope),
        };
    }

    private ReadOnlyMemory<byte> Summarize(List<(int Index, MessageJson Json)> messages, uint envelope)
    {
        var summary = new RequestSummary();
        var types = 0UL;
        foreach (var (index, json) in messages)
        {
            json.Digest.AddTo(ref summary, _operations[index].Payload.Span, _queues[index]!.Queue.Name, index);
            types = JsonDigest.Mix(types + json.Digest.Format);
        }

        return summary.Finish(envelope, (uint)types);
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<QueueReply> CommitAllAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_isCommitted)
        {
            throw new InvalidOperationException("the transaction has been committed already");
        }

        _isCommitted = true;
        if (_operations.Count == 0)
        {
            return new();
        }

        for (var i = 0; i < _unopened?.Count; i++)
        {
            await _unopened[i](cancellationToken).ConfigureAwait(false);
        }

        if (_typed is not null)
        {
            EnumHeader.MakeRoom(CollectionsMarshal.AsSpan(_operations));
        }

        TieLeases();
        _leases.ForEach(static one => one.Lease.RequireHeld());
        _leases.ForEach(static one => one.Lease.BeginSettling(one.Ending));
        var reply = await ExecuteAsync(cancellationToken).ConfigureAwait(false);
        if (reply.Status == QueueStatus.Ok)
        {
            _leases.ForEach(static one => one.Lease.IsDone = one.Ending == LeaseState.Acked);
        }
        else
        {
            _leases.ForEach(static one => one.Lease.UndoSettling());
            if (Subscriptions.IsFull(reply))
            {
                var sources = _queues.Where((_, i) => _operations[i].Kind == OperationKind.Enqueue).Select(static one => one!.Queue.Name);
                throw await Subscriptions
                    .ExplainFullAsync(_commands.Current, [.. sources.Distinct()], reply, cancellationToken)
                    .ConfigureAwait(false);
            }

            Throw(reply.Status, Math.Min(reply.Failed, _queues.Count - 1));
        }

        Invariant.Check(reply.Outcomes.Count == _operations.Count);
        return reply;
    }

    private void TieLeases()
    {
        QueueId? first = null;
        var isTied = false;
        foreach (var operation in _operations)
        {
            if (operation.Kind is OperationKind.Ack or OperationKind.Nack)
            {
                first ??= operation.Queue;
                isTied |= operation.Queue != first;
            }
        }

        if (isTied)
        {
            for (var i = 0; i < _operations.Count; i++)
            {
                _operations[i] = _operations[i] with { IsTied = true };
            }
        }
    }

    private void Throw(QueueStatus status, int failed)
    {
        // The cluster checks a queue's limits after all operations, so its reply does not name the operation that failed.
        if (status is QueueStatus.QueueMessagesFull or QueueStatus.QueueBytesFull or QueueStatus.QueueKeysFull or QueueStatus.QueueSpanFull)
        {
            throw ExplainFull(status);
        }

        if (_queues[failed]?.Queue is { } queue)
        {
            QueueFailures.ThrowUnlessOk(status, queue.Name, queue.Options);
        }

        if (_operations[failed] is { Key: null, Token.Offset: var offset })
        {
            throw status switch
            {
                QueueStatus.LeaseLost => new WetwareException(
                    FailureReason.Conflict,
                    $"the lease on message {offset} is lost: it expired or was ended, and another consumer may have the message"
                ),
                QueueStatus.QueueUnknown => new WetwareException(FailureReason.NotFound, "the queue of the receipt was deleted"),
                _ => QueueFailures.Explain(status, "the transaction"),
            };
        }

        var key = KeyNames.Decode(_operations[failed].Key ?? default);
        throw status == QueueStatus.QueueUnknown ? new WetwareException(FailureReason.NotFound, $"the queue of '{key}' was deleted")
        : status == QueueStatus.KeyChanged ? Conflict(key, _operations[failed].Revision)
        : QueueFailures.Explain(status, key);
    }

    internal static WetwareException Conflict(string key, ulong expected) =>
        new(
            FailureReason.Conflict,
            expected == 0 ? $"key '{key}' exists already" : $"key '{key}' has another revision than expected, or does not exist"
        );

    /// <summary>Names the queues that the transaction can have filled, with their limits.</summary>
    private WetwareException ExplainFull(QueueStatus status)
    {
        var home = _commands.Current.Moves.Follow(QueueCommand.Transact(_operations)).Group;
        var targets = _queues.Where((_, i) => _operations[i].Kind == OperationKind.Enqueue).Select(static one => one!.Queue);
        var causes = targets.DistinctBy(static queue => queue.Id).Where(CanFill).Select(Explain).ToArray();
        return causes switch
        {
            [] => QueueFailures.Explain(QueueStatus.Full, "the transaction"),
            [var only] => only,
            _ => new(FailureReason.Exhausted, string.Join(", or ", causes.Select(static cause => cause.Message))),
        };

        bool CanFill(MessageQueue queue) =>
            queue.Group != home
            || (status, queue.Options)
                is not ((QueueStatus.QueueMessagesFull, { MessagesMax: 0 }) or (QueueStatus.QueueBytesFull, { BytesMax: 0 }));

        WetwareException Explain(MessageQueue queue) =>
            queue.Group == home
                ? QueueFailures.Explain(status, queue.Name, queue.Options)
                : new(
                    FailureReason.Exhausted,
                    $"the outbox of group {home} for queue '{queue.Name}' is full (1,048,576 messages or 1 GiB)"
                );
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<QueueReply> ExecuteAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var commands = _commands.Current;
            try
            {
                await BindAsync(commands.Session, cancellationToken).ConfigureAwait(false);
                await RequireFitAsync(commands, cancellationToken).ConfigureAwait(false);
                var command = QueueCommand.Transact(_operations, Identify());
                var reply = Reply = await commands.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
                if (_locks is null || !await _locks.TryUpdateAsync(reply, _operations, cancellationToken).ConfigureAwait(false))
                {
                    return reply;
                }
            }
            catch (IncarnationException) when (commands.Session.HasEnded)
            {
                // The transaction had no effect, and may succeed in the restored or recovered cluster.
            }
            catch (WetwareException failure) when (failure.Reason is not FailureReason.OutcomeUnknown)
            {
                _leases.ForEach(one => one.Lease.UndoSettling(failure));
                throw;
            }
        }
    }

    /// <summary>
    /// Directs the messages to the queues of the session's incarnation; a restore or recovery starts a new one. Operations with leases or
    /// offsets must stem from that incarnation.
    /// </summary>
    /// <exception cref="WetwareException">An operation stems from another incarnation, or a queue is missing.</exception>
    private async ValueTask BindAsync(PinnedSession session, CancellationToken cancellationToken)
    {
        _keysQueue?.Commands.Session.RequireValidIn(session);
        for (var i = 0; i < _queues.Count; i++)
        {
            if (_queues[i] is { } former && _operations[i].Kind == OperationKind.Enqueue)
            {
                var binding = await former.Queue.BindAsync(cancellationToken).ConfigureAwait(false);
                _queues[i] = binding;
                _operations[i] = binding == former ? _operations[i] : _operations[i].Beside(binding.Id);
            }

            _queues[i]?.Commands.Session.RequireValidIn(session);
        }
    }

    /// <summary>
    /// Refuses a message that is larger than its whole queue. The outbox, which passes messages on to another group, would accept the
    /// message and then be blocked by it.
    /// </summary>
    private async ValueTask RequireFitAsync(PinnedCommands commands, CancellationToken cancellationToken)
    {
        for (var i = 0; i < _queues.Count; i++)
        {
            var (payload, headers) = (_operations[i].Payload.Length, _operations[i].Headers.Length);
            var bytes = (ulong)(payload + (headers == 0 ? 0 : sizeof(int) + headers));
            if (
                _queues[i]?.Queue is { Options.BytesMax: > 0 } queue
                && bytes > queue.Options.BytesMax
                && (await commands.DescribeAsync(queue.Name, cancellationToken).ConfigureAwait(false)).Options is { BytesMax: > 0 } now
                && bytes > now.BytesMax
            )
            {
                throw QueueFailures.Explain(QueueStatus.QueueBytesFull, queue.Name, now);
            }
        }
    }

    private void Take(Lease lease, LeaseState ending)
    {
        ArgumentNullException.ThrowIfNull(lease);
        lease.RequireHeld();
        if (_leases.Exists(one => one.Lease == lease))
        {
            throw new InvalidOperationException("the transaction already ends this lease");
        }

        _leases.Add((lease, ending));
    }

    private QueueTransaction Add(in QueueOperation operation, QueueBinding? queue)
    {
        if (_operations.Count >= QueueLimits.OperationsMax)
        {
            var limit = ExceededLimit.Of(QueueLimits.OperationsMax);
            throw WetwareException.TooLarge("a transaction's number of operations", _operations.Count + 1, limit);
        }

        _operations.Add(queue is null ? operation.Beside(_keys) : operation);
        _queues.Add(queue);
        return this;
    }
}
