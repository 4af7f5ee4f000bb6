using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>A replicated queue of messages. Each message is delivered until a consumer acks it. Safe for concurrent use.</summary>
/// <remarks>
/// After a restore or a recovery of the cluster, the next call finds the queue again by its name. It fails if there is no such queue, or if
/// that queue has other options. Leases, scans and readers from before the restore or recovery fail as conflicts.
/// </remarks>
public sealed class MessageQueue : IMessageQueue
{
    /// <summary>How long a consumer waits at a node for a message, before it checks that the node still has a quorum.</summary>
    private static readonly TimeSpan s_wait = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The longer wait that all but one of this handle's waiting consumers use. One consumer with the short wait is enough to detect a node
    /// without a quorum, or a missed message.
    /// </summary>
    private static readonly TimeSpan s_longWait = TimeSpan.FromSeconds(60);

    /// <summary>The pause after a wait for messages has failed with a transient error.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);
    private readonly QueueCommands _commands;
    private volatile QueueBinding _binding;
    private bool _isChecked;

    /// <summary>Whether a publish through this handle has added no message, so that its result had the offset 0 of another one.</summary>
    private bool _hasResultWithoutOffset;

    /// <summary>The cache entry from which this handle was opened; null once the cluster has confirmed that the queue exists.</summary>
    private volatile OpenedQueue? _unconfirmed;

    internal MessageQueue(QueueCommands commands, PinnedCommands pinned, string name, QueueId id, QueueOptions options)
    {
        (_commands, Name, Options) = (commands, name, options);
        _binding = new QueueBinding(this, pinned, id);
    }

    /// <summary>
    /// Creates a handle from the cache of opened queues. Another client may have deleted the queue since; the handle's first use then
    /// creates the queue again.
    /// </summary>
    internal MessageQueue(OpenedQueue cached)
    {
        var first = cached.Queue;
        _commands = first._commands;
        _binding = new QueueBinding(this, first._binding.Commands, first.Id);
        _unconfirmed = cached;
        Name = first.Name;
        Options = first.Options;
    }

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>The id by which commands refer to the queue.</summary>
    public QueueId Id => _binding.Id;

    /// <summary>Its placement group (shard), as far as this client knows. Only a split of the group changes it.</summary>
    public GroupId Group => Id.Group;

    /// <summary>The options of the queue when this handle was opened.</summary>
    public QueueOptions Options { get; }

    /// <summary>
    /// The problems with the queue's dead-letter settings that <c>OpenAsync</c> found; empty if there were none.
    /// <see cref="QueueClient.CheckDeadLettersAsync"/> checks again.
    /// </summary>
    public IReadOnlyList<string> Warnings { get; internal init; } = [];

    internal QueueCommands Commands => _commands;

    /// <summary>
    /// The queue's binding at its last use. A binding is valid for one incarnation of the cluster; a restore or recovery starts a new one.
    /// </summary>
    internal QueueBinding Binding => _binding;

    /// <summary>Whether this handle was opened from the cache, and not used since.</summary>
    internal bool IsUnconfirmed => _unconfirmed is { IsDeleted: false };

    /// <summary>Publishes a message. Once the task has completed, the message survives the loss of a minority of the nodes.</summary>
    /// <param name="payload">At most 8 MiB. Must not change until the returned task has completed.</param>
    /// <param name="options">Its key, delay, time to live, priority and headers.</param>
    /// <param name="cancellationToken">Stops waiting. The message may have been published.</param>
    /// <exception cref="WetwareException">
    /// The message exceeds a limit, which is named; the queue is full; or no quorum answered.
    /// </exception>
    public ValueTask<PublishResult> PublishAsync(
        ReadOnlyMemory<byte> payload,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    ) => PublishPooledAsync(payload, options, cancellationToken).Preserve();

    /// <summary>Publishes a message without an allocation. Await the result once, and do not use it again.</summary>
    /// <inheritdoc cref="PublishAsync(ReadOnlyMemory{byte}, PublishOptions, CancellationToken)" path="/param|/exception"/>
    public ValueTask<PublishResult> PublishPooledAsync(
        ReadOnlyMemory<byte> payload,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    ) => SendAsync(payload, owner: null, options, cancellationToken);

    /// <summary>Publishes a copy of some bytes, such as those on the stack. The caller can reuse them at once.</summary>
    /// <param name="payload">At most 8 MiB.</param>
    /// <param name="options">Its key, delay, time to live, priority and headers.</param>
    /// <param name="cancellationToken">Stops waiting. The message may have been published.</param>
    /// <exception cref="WetwareException">A limit is exceeded, which is named; the queue is full; or no quorum answered.</exception>
    [OverloadResolutionPriority(-1)]
    public ValueTask<PublishResult> PublishAsync(
        ReadOnlySpan<byte> payload,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    ) => PublishPooledAsync(payload, options, cancellationToken).Preserve();

    /// <summary>Publishes a copy of some bytes without an allocation. Await the result once, and do not use it again.</summary>
    /// <inheritdoc cref="PublishAsync(ReadOnlySpan{byte}, PublishOptions, CancellationToken)" path="/param|/exception"/>
    [OverloadResolutionPriority(-1)]
    public ValueTask<PublishResult> PublishPooledAsync(
        ReadOnlySpan<byte> payload,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    )
    {
        var copy = PooledBuffer.Rent();
        return SendAsync(copy.Set(payload), copy, options, cancellationToken);
    }

    /// <summary>Publishes several messages in their order, with one command. Either all are published or none.</summary>
    /// <param name="payloads">
    /// At most 8,192. With their headers and encoding, they must fit into one command of 9 MiB. They must not change until the returned
    /// task has completed.
    /// </param>
    /// <param name="results">
    /// Receives the result of each message; empty if the results are not needed. If it is not empty, a queue at its limit of accepted
    /// messages does not fail the batch. Instead, each message beyond the limit is left out, with
    /// <see cref="PublishOutcome.LimitReached"/>.
    /// </param>
    /// <param name="options">The options of all messages. Messages with deduplication keys need a <see cref="QueueTransaction"/>.</param>
    /// <param name="cancellationToken">Stops waiting. The messages may have been published.</param>
    /// <exception cref="WetwareException">A limit is exceeded, which is named; the queue is full; or no quorum answered.</exception>
    /// <exception cref="ArgumentException">There is too little room for the results, or the options have a key.</exception>
    public ValueTask PublishBatchAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> payloads,
        Memory<PublishResult> results = default,
        PublishOptions options = default,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(payloads);
        return !results.IsEmpty && results.Length < payloads.Count
                ? throw new ArgumentException("there are fewer results than payloads", nameof(results))
            : options.Key is not null
                ? throw new ArgumentException("the messages would be duplicates of the first; use a transaction", nameof(options))
            : Publishing.SendBatchAsync(this, payloads, results, options, cancellationToken);
    }

    /// <summary>The queue's counts.</summary>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public Task<QueueStats> StatsAsync(CancellationToken cancellationToken = default) =>
        _commands.RetryAsync(async _ =>
            await StatsAsync(await BindAsync(cancellationToken).ConfigureAwait(false), cancellationToken).ConfigureAwait(false)
        );

    /// <summary>
    /// Removes all messages that were published before this call, whatever their state. Consumers lose their leases on them. Their
    /// deduplication keys stay known, so messages with these keys remain duplicates. The copies of subscribers stay, and are reported to the
    /// logger of the node or client.
    /// </summary>
    /// <returns>The number of removed messages.</returns>
    /// <exception cref="WetwareException">The queue was deleted, or no quorum answered. Some messages may have been removed.</exception>
    public async Task<long> PurgeAsync(CancellationToken cancellationToken = default)
    {
        var purged = await PurgeAsync(progress: null, cancellationToken).ConfigureAwait(false);
        if (await Subscriptions.DescribeLeftAsync([this], cancellationToken).ConfigureAwait(false) is { } left)
        {
            var warning = new WetwareException(FailureReason.Invalid, $"queue '{Name}' is purged, but {left}");
            ConsumerErrors.Report(callback: null, _binding.Commands.Session.Owner, warning);
        }

        return purged;
    }

    /// <summary>Purges the queue, and reports the number of messages that each command has removed.</summary>
    internal async Task<long> PurgeAsync(Action<long>? progress, CancellationToken cancellationToken)
    {
        var binding = await BindAsync(cancellationToken).ConfigureAwait(false);
        var below = (await StatsAsync(binding, cancellationToken).ConfigureAwait(false)).Accepted;
        var (status, purged) = await binding.Commands.PurgeAsync(binding.Id, below, progress, cancellationToken).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(status, Name);
        return purged;
    }

    /// <summary>Removes one message in any state, without reading it. So it also removes a damaged one.</summary>
    /// <returns>Whether the message existed.</returns>
    /// <exception cref="WetwareException">The queue was deleted, or no quorum answered.</exception>
    public async Task<bool> RemoveAsync(ulong offset, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(offset, ulong.MaxValue);
        var binding = await BindAsync(cancellationToken).ConfigureAwait(false);
        var (commands, id) = (binding.Commands, binding.Id);
        var reply = await commands.ExecuteAsync(QueueCommand.Discard(id, offset), cancellationToken).ConfigureAwait(false);

        QueueFailures.ThrowUnlessOk(reply.Status, Name);
        if (reply.Purged > 0 && offset == 0 && _hasResultWithoutOffset)
        {
            var warning =
                $"removed message 0 of queue '{Name}'. If that offset came from the result of a duplicate, this was another message; "
                + "CancelAsync takes the whole result, and refuses such a one";
            ConsumerErrors.Report(callback: null, commands.Session.Owner, new WetwareException(FailureReason.Invalid, warning));
        }

        return reply.Purged > 0;
    }

    /// <summary>Reads the message at an offset, without leasing it; null if there is none.</summary>
    internal async Task<ScannedMessage?> PeekAtAsync(ulong offset, CancellationToken cancellationToken)
    {
        var binding = await BindAsync(cancellationToken).ConfigureAwait(false);
        var answer = await binding
            .Commands.QueryAsync(QueueQuery.Scan(binding.Id, offset, count: 1), cancellationToken)
            .ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, Name);
        return answer.Entries is [var first, ..] && first.Offset == offset ? first : null;
    }

    /// <summary>Reads messages in the order of their offsets, without leasing them.</summary>
    /// <param name="from">The offset of the first message.</param>
    /// <param name="deadOnly">Whether to return only dead messages, which have used all their attempts.</param>
    /// <param name="cancellationToken">Ends the sequence.</param>
    /// <exception cref="WetwareException">The queue was deleted, or no quorum answered.</exception>
    public async IAsyncEnumerable<ScannedMessage> ScanAsync(
        ulong from = 0,
        bool deadOnly = false,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        var binding = await BindAsync(cancellationToken).ConfigureAwait(false);
        uint? recoveries = null;
        while (true)
        {
            var answer = await ScanPageAsync(binding, from, deadOnly, cancellationToken).ConfigureAwait(false);
            recoveries = RequireResumable(answer.Recovery, from, recoveries);
            foreach (var message in answer.Entries)
            {
                yield return message;
            }

            if (answer.Next == from)
            {
                yield break;
            }

            from = answer.Next;
        }
    }

    /// <summary>
    /// Reads messages in the order of their offsets, and waits for new ones, until the token is cancelled. It leases and removes none, so
    /// any number of readers can read the same messages. Create the queue with a retention time or a limit, so that it does not only grow.
    /// It waits through an outage of any length, and reports the outage to the logger of the node or client, or else to standard error.
    /// </summary>
    /// <param name="start">The first message.</param>
    /// <param name="cancellationToken">Ends the sequence with <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="WetwareException">The queue was deleted, or the cluster was restored (a conflict).</exception>
    public IAsyncEnumerable<ScannedMessage> FollowAsync(QueuePosition start = default, CancellationToken cancellationToken = default) =>
        FollowInAsync(binding: null, start, onSkipped: null, cancellationToken);

    /// <summary>Follows the queue, and tells which messages were removed before the reader reached them.</summary>
    /// <param name="start">
    /// The first message. If it is the oldest message or offset 0, messages that were removed earlier do not count as skipped.
    /// </param>
    /// <param name="onSkipped">Called before the next message. If it throws, the sequence ends with its exception.</param>
    /// <param name="cancellationToken">Ends the sequence with <see cref="OperationCanceledException"/>.</param>
    /// <inheritdoc cref="FollowAsync(QueuePosition, CancellationToken)" path="/exception"/>
    public async IAsyncEnumerable<ScannedMessage> FollowAsync(
        QueuePosition start,
        Action<SkippedMessages> onSkipped,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(onSkipped);
        var outages = NewOutageWait();
        var binding = await OutageWait
            .ReadAsync(outages, () => BindAsync(cancellationToken).AsTask(), cancellationToken)
            .ConfigureAwait(false);
        var first = await OutageWait
            .ReadAsync(outages, () => FirstOffsetAsync(binding, start, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        await foreach (var message in FollowInAsync(binding, QueuePosition.At(first), onSkipped, cancellationToken).ConfigureAwait(false))
        {
            yield return message;
        }
    }

    /// <summary>
    /// Follows the queue for a caller that handles outages itself: the sequence throws during an outage, as a read does, instead of
    /// waiting.
    /// </summary>
    internal IAsyncEnumerable<ScannedMessage> FollowUntilOutageAsync(QueuePosition start, CancellationToken cancellationToken) =>
        FollowUntilOutageAsync(start, onPage: null, cancellationToken);

    /// <summary>The same, for a caller that accounts for memory: <c>onPage</c> sees each page before its messages are returned.</summary>
    internal IAsyncEnumerable<ScannedMessage> FollowUntilOutageAsync(
        QueuePosition start,
        Action<QueueAnswer>? onPage,
        CancellationToken cancellationToken
    ) => FollowInAsync(binding: null, start, onSkipped: null, onPage, failsInOutages: true, cancellationToken);

    /// <summary>
    /// Follows the queue until the cluster is restored or recovered, which invalidates the binding. A null binding means the current one.
    /// </summary>
    internal IAsyncEnumerable<ScannedMessage> FollowInAsync(
        QueueBinding? binding,
        QueuePosition start,
        Action<SkippedMessages>? onSkipped,
        CancellationToken cancellationToken
    ) => FollowInAsync(binding, start, onSkipped, onPage: null, failsInOutages: false, cancellationToken);

    internal OutageWait NewOutageWait() => new($"the reader of queue '{Name}'", Binding.Commands.Session.Owner);

    private async IAsyncEnumerable<ScannedMessage> FollowInAsync(
        QueueBinding? binding,
        QueuePosition start,
        Action<SkippedMessages>? onSkipped,
        Action<QueueAnswer>? onPage,
        bool failsInOutages,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var outages = failsInOutages ? null : NewOutageWait();
        binding ??= await ReadAsync(() => BindAsync(cancellationToken).AsTask()).ConfigureAwait(false);
        var from = await ReadAsync(() => OffsetInAsync(binding, start, cancellationToken)).ConfigureAwait(false);
        uint? recoveries = null;
        while (true)
        {
            var answer = await ReadAsync(() => ScanPageAsync(binding, from, deadOnly: false, cancellationToken)).ConfigureAwait(false);
            var isAtEnd = answer.Next == from;
            if (
                answer.Recovery.Count != (start.Recoveries ?? answer.Recovery.Count)
                || (
                    recoveries is null
                    && isAtEnd
                    && await ReadAsync(() => IsLostAsync(binding, answer.Recovery, from, cancellationToken)).ConfigureAwait(false)
                )
            )
            {
                throw OffsetsReused(answer.Recovery);
            }

            recoveries = RequireResumable(answer.Recovery, from, recoveries);
            onPage?.Invoke(answer);
            foreach (var message in answer.Entries)
            {
                SkipTo(message.Offset);
                from++;
                yield return message;
            }

            if (answer.IsSource)
            {
                throw QueueFailures.Explain(QueueStatus.QueueHasSubscribers, Name);
            }

            SkipTo(answer.Next);
            if (isAtEnd)
            {
                _ = await ReadAsync(AwaitNextAsync).ConfigureAwait(false);
            }
        }

        Task<T> ReadAsync<T>(Func<Task<T>> read) => OutageWait.ReadAsync(outages, read, cancellationToken);

        async Task<bool> AwaitNextAsync()
        {
            await AwaitOffsetAsync(binding, from, cancellationToken).ConfigureAwait(false);
            return true;
        }

        void SkipTo(ulong offset)
        {
            if (offset > from)
            {
                onSkipped?.Invoke(new(from, offset - from));
            }

            from = offset;
        }
    }

    /// <summary>Resolves a position to an offset. <c>QueuePosition.Start</c> resolves to the offset of the oldest message.</summary>
    internal async Task<ulong> FirstOffsetAsync(QueueBinding binding, QueuePosition start, CancellationToken cancellationToken)
    {
        if (start != QueuePosition.Start)
        {
            return await OffsetInAsync(binding, start, cancellationToken).ConfigureAwait(false);
        }

        var answer = await binding.Commands.QueryAsync(QueueQuery.Scan(binding.Id, 0, count: 0), cancellationToken).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, Name);
        return answer.Next;
    }

    /// <summary>The offset of a position. The next message is at this offset or after it.</summary>
    /// <exception cref="WetwareException">The queue was deleted, or no quorum answered.</exception>
    public async Task<ulong> OffsetOfAsync(QueuePosition start, CancellationToken cancellationToken = default) =>
        await OffsetInAsync(await BindAsync(cancellationToken).ConfigureAwait(false), start, cancellationToken).ConfigureAwait(false);

    /// <summary>
    /// Returns the queue's history of restores and recoveries, which tells whether a stored offset still means the same message.
    /// </summary>
    /// <exception cref="WetwareException">The queue was deleted, or no quorum answered.</exception>
    public async Task<QueueRecovery> GetRecoveryAsync(CancellationToken cancellationToken = default)
    {
        var binding = await BindAsync(cancellationToken).ConfigureAwait(false);
        var answer = await binding.Commands.QueryAsync(QueueQuery.Scan(binding.Id, 0, count: 0), cancellationToken).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, Name);
        return answer.Recovery;
    }

    /// <summary>
    /// Throws if a recovery since the reader's last page has lost messages that the reader has already passed. Returns the number of
    /// recoveries, to pass in with the next page.
    /// </summary>
    internal uint RequireResumable(QueueRecovery recovery, ulong next, uint? count) =>
        recovery.CanResume(next, count ?? recovery.Count) ? recovery.Count : throw OffsetsReused(recovery);

    /// <summary>
    /// Whether an offset lies beyond the end of a recovered queue, and so stems from before the recovery. Waiting for that offset would
    /// skip the new messages.
    /// </summary>
    private async Task<bool> IsLostAsync(QueueBinding binding, QueueRecovery recovery, ulong offset, CancellationToken cancellationToken) =>
        recovery.Count > 0 && offset > (await StatsAsync(binding, cancellationToken).ConfigureAwait(false)).Accepted;

    private WetwareException OffsetsReused(QueueRecovery recovery) =>
        new(
            FailureReason.Conflict,
            $"queue '{Name}' was restored or recovered, and gives the offsets from {recovery.ReusedFrom} on to new messages"
        );

    /// <summary>Resolves a position to an offset, within the cluster incarnation of the given binding.</summary>
    private async Task<ulong> OffsetInAsync(QueueBinding binding, QueuePosition start, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (start.IsEnd)
        {
            return (await StatsAsync(binding, cancellationToken).ConfigureAwait(false)).Accepted;
        }

        if (start.Time is not { } time)
        {
            return start.Offset;
        }

        var since = (ulong)Math.Max(1, time.ToUnixTimeMilliseconds());
        var answer = await binding
            .Commands.QueryAsync(QueueQuery.Scan(binding.Id, 0, 1, since: since), cancellationToken)
            .ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, Name);
        return answer.Entries.Count > 0 ? answer.Entries[0].Offset : answer.Next;
    }

    /// <summary>
    /// Calls a handler for each message, until the token is cancelled. When the handler returns, its message is acked. When it throws, the
    /// message is nacked with a backoff. The consumer goes on after that, after a lost lease, and through outages.
    /// </summary>
    /// <param name="handler">
    /// Runs on the thread pool. Its token is cancelled when the lease is lost, or when <c>HandlerOptions.Timeout</c> or <c>DrainTimeout</c>
    /// has passed.
    /// </param>
    /// <param name="options">How messages are processed; the defaults if null.</param>
    /// <param name="cancellationToken">Drains the consumer: no more handlers start, and the task completes after the running ones.</param>
    /// <exception cref="WetwareException">The queue was deleted, or the session lacks the right to consume it.</exception>
    public Task ProcessAsync(
        Func<QueueMessage, CancellationToken, ValueTask> handler,
        HandlerOptions? options = null,
        CancellationToken cancellationToken = default
    ) => HandlerConsumer.RunAsync([this], shared: null, handler, options ?? HandlerOptions.Default, cancellationToken);

    /// <summary>
    /// Leases messages one after another, until the token is cancelled. Hold each lease with <c>await using</c>, or prefer <see
    /// cref="ProcessAsync"/>. When the loop ends, the messages that were leased but not yet yielded go back to the queue. Waiting for a
    /// message writes nothing to the Raft log.
    /// </summary>
    /// <param name="options">How messages are leased; the defaults if null.</param>
    /// <param name="cancellationToken">Ends the sequence with <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="WetwareException">
    /// No quorum answered within <c>OutageMax</c> (by default a minute), or the session does not include the queues.
    /// </exception>
    public IAsyncEnumerable<Lease> ConsumeAsync(ConsumeOptions? options = null, CancellationToken cancellationToken = default) =>
        LoopConsumer.RunAsync([this], shared: null, options ?? ConsumeOptions.Default, cancellationToken);

    /// <summary>Fills a pooled command with one message, and submits it.</summary>
    /// <param name="payload">The payload.</param>
    /// <param name="owner">The pooled buffer with the payload, which this method takes over; null if the payload is the caller's.</param>
    /// <param name="options">The options of the message.</param>
    /// <param name="stop">Stops waiting.</param>
    internal ValueTask<PublishResult> SendAsync(
        ReadOnlyMemory<byte> payload,
        PooledBuffer? owner,
        in PublishOptions options,
        CancellationToken stop
    )
    {
        if (options.IdempotencyKey is not null)
        {
            return Publishing.SendOnceAsync(this, payload, owner, options, stop);
        }

        try
        {
            var binding = _binding;
            var command = PooledCommand.Of(QueueFailures.Publish(binding, payload, options), isStable: owner is not null);
            return SubmitAsync(binding, command, owner, results: default, stop);
        }
        catch (Exception invalid) when (invalid is WetwareException or ArgumentException)
        {
            return ValueTask.FromException<PublishResult>(invalid);
        }
    }

    /// <summary>Submits a transaction of messages. Then returns the command and the payload's buffer to their pools.</summary>
    /// <returns>The result of the last message.</returns>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    internal async ValueTask<PublishResult> SubmitAsync(
        QueueBinding binding,
        PooledCommand command,
        PooledBuffer? owner,
        Memory<PublishResult> results,
        CancellationToken stop
    )
    {
        // A queue id from the cache is tried without a lookup: the publish itself confirms it, which saves a read.
        var isCached = IsUnconfirmed;
        QueueStatus? status;
        try
        {
            status =
                isCached || (binding == _binding && !binding.Commands.Session.HasEnded)
                    ? await binding.Commands.SenderOf(command.Group).ExecuteAsync(command, stop).ConfigureAwait(false)
                    : null;
        }
        catch (WetwareException failure) when (Publishing.IsStale(failure, isCached))
        {
            status = null;
        }

        if (status != QueueStatus.Ok)
        {
            command = await Publishing.RedirectAsync(binding, command, status, isCached, stop).ConfigureAwait(false);
        }

        Confirm();
        for (var i = 0; !results.IsEmpty && i < command.Outcomes.Length; i++)
        {
            results.Span[i] = ResultOf(command.Outcomes[i], command.Operations[i].Queue, command.Clock);
        }

        var last = ResultOf(command.Outcomes[^1], command.Operations[^1].Queue, command.Clock);
        command.Return();
        owner?.Return();
        return last;
    }

    internal PublishResult ResultOf(OperationResult outcome, QueueId queue, ulong clock)
    {
        if (outcome.Outcome != OperationOutcome.Done)
        {
            _hasResultWithoutOffset = true;
        }

        return PublishResult.Of(outcome, queue, clock);
    }

    /// <summary>Returns the queue in the current incarnation of the cluster.</summary>
    /// <exception cref="WetwareException">
    /// The queue does not exist in that incarnation or has other options, or no quorum answered within <c>OutageMax</c>.
    /// </exception>
    internal ValueTask<QueueBinding> BindAsync(CancellationToken cancellationToken) =>
        _unconfirmed is { IsDeleted: false } cached ? new(ReopenAsync(cached, cancellationToken))
        : _binding is { Commands.Session.HasEnded: false } binding ? new(binding)
        : new(RebindAsync(cancellationToken));

    /// <summary>Records that a command has found the queue, so that a handle from the cache needs no lookup.</summary>
    internal void Confirm()
    {
        // Write only if needed: all publishers read this field, and each write would invalidate their cache line.
        if (_unconfirmed is not null)
        {
            _unconfirmed = null;
        }
    }

    private async Task<QueueBinding> ReopenAsync(OpenedQueue cached, CancellationToken cancellationToken)
    {
        var opened = (await cached.Client.ReopenAsync(this, cancellationToken).ConfigureAwait(false)).Binding;
        _binding = new QueueBinding(this, opened.Commands, opened.Id);
        Confirm();
        return _binding;
    }

    private async Task<QueueBinding> RebindAsync(CancellationToken cancellationToken)
    {
        const string Restored = "the cluster was restored or replaced";
        for (var retry = new Retry(s_pause); ; )
        {
            var commands = _commands.Current;
            try
            {
                var found = await commands.DescribeAsync(Name, cancellationToken).ConfigureAwait(false);
                return _binding =
                    found.Options == Options
                        ? new QueueBinding(this, commands, found.Id)
                        : throw new WetwareException(FailureReason.Conflict, $"{Restored}, and its queue '{Name}' has other options");
            }
            catch (WetwareException failure) when (failure.Reason == FailureReason.NotFound)
            {
                throw new WetwareException(FailureReason.NotFound, $"{Restored}, and has no queue '{Name}'", failure);
            }
            catch (WetwareException failure)
                when (failure is IncarnationException or { Reason: FailureReason.Unavailable } && retry.Elapsed < commands.Session.OutageMax
                )
            {
                // Retry the lookup through an outage for as long as a command would be retried.
                await retry.DelayAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<QueueStats> StatsAsync(QueueBinding binding, CancellationToken cancellationToken) =>
        (await QueryStatsAsync(binding, cancellationToken).ConfigureAwait(false)).Stats;

    private async Task<QueueAnswer> QueryStatsAsync(QueueBinding binding, CancellationToken cancellationToken)
    {
        var answer = await binding.Commands.QueryAsync(QueueQuery.Stats(binding.Id), cancellationToken).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, Name);
        return answer;
    }

    private async Task<QueueAnswer> ScanPageAsync(QueueBinding binding, ulong from, bool deadOnly, CancellationToken cancellationToken)
    {
        var query = QueueQuery.Scan(binding.Id, from, QueueLimits.ScanCountMax, deadOnly: deadOnly);
        var answer = await binding.Commands.QueryAsync(query, cancellationToken).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, Name);
        return answer;
    }

    /// <summary>Waits until the queue may have a message at an offset.</summary>
    private static async ValueTask AwaitOffsetAsync(QueueBinding binding, ulong offset, CancellationToken cancellationToken)
    {
        try
        {
            // The next scan needs a quorum. So a node without one is noticed after each wait.
            await binding.Commands.AwaitOffsetAsync(binding.Id, offset, s_wait, cancellationToken).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.IsTransient)
        {
            // The next scan waits for a quorum, or reports that there is none. Pause first, in case the node is overloaded.
            await new Retry(s_pause).DelayAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask<bool> AwaitReadyAsync(QueueBinding binding, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _isChecked, true))
        {
            return await binding.Commands.AwaitReadyAsync(binding.Id, s_longWait, cancellationToken).ConfigureAwait(false);
        }

        try
        {
            return await binding.Commands.AwaitReadyAsync(binding.Id, s_wait, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _isChecked, false);
        }
    }

    /// <summary>Waits until the queue may have a message to lease.</summary>
    internal async ValueTask RestAsync(CancellationToken cancellationToken)
    {
        var binding = _binding;
        try
        {
            while (!await AwaitReadyAsync(binding, cancellationToken).ConfigureAwait(false))
            {
                // After each timeout, read the counts, which needs a quorum. A node without a quorum receives no messages, so the wait
                // would otherwise never end.
                if (
                    await QueryStatsAsync(binding, cancellationToken).ConfigureAwait(false)
                    is { Stats.Ready: > 0, IsHeldBack: false }
                        or { IsSource: true }
                )
                {
                    return;
                }
            }
        }
        catch (IncarnationException)
        {
            // The cluster was restored or recovered. The next lease command looks the queue up again.
        }
        catch (WetwareException failure) when (failure is { IsTransient: true, InnerException: not TimeoutException })
        {
            // The next command waits for a quorum, or reports that there is none. A timeout is not caught here, because that command would
            // wait just as long again.
            await new Retry(s_pause).DelayAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
