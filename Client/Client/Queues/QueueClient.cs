using System.Diagnostics.CodeAnalysis;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The replicated queues, through any node. A published message survives the loss of a minority of the nodes. Safe for concurrent use.
/// </summary>
public sealed class QueueClient : IQueueClient
{
    private readonly QueuePlacement _placement;

    internal QueueClient(ISessionSource source) => Commands = new QueueCommands(source);

    private QueueClient(QueueCommands commands, QueuePlacement placement) => (Commands, _placement) = (commands, placement);

    /// <summary>The low-level commands and queries of the replicated queues and keys.</summary>
    internal QueueCommands Commands { get; }

    internal QueuePlacement Placement => _placement;

    /// <summary>Returns a client whose new queues leave their options to an owner: see <see cref="QueueTraits.Provisional"/>.</summary>
    internal QueueClient Provisional => new(Commands, _placement) { CreatesProvisional = true };

    private bool CreatesProvisional { get; init; }

    /// <summary>
    /// Returns a client that creates its new queues and partitions in the chosen placement groups (shards), instead of in group 1.
    /// </summary>
    public QueueClient Placed(QueuePlacement placement) => new(Commands, placement);

    /// <summary>Creates a queue, or finds an existing one.</summary>
    /// <remarks>
    /// Finding a queue writes nothing, and one that is opened often comes from a cache. A dead-letter setting that cannot work is reported
    /// in <see cref="MessageQueue.Warnings"/>, and also in the node's log when the queue is created.
    /// </remarks>
    /// <param name="name">Its name: 1 to 255 bytes of UTF-8.</param>
    /// <param name="options">
    /// The options. An existing queue must have the same ones. As an exception, default options also open a queue whose options an
    /// application has declared.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="WetwareException">
    /// A queue with this name has other options (a conflict), the name is too long, or there are too many queues.
    /// </exception>
    public async Task<MessageQueue> OpenAsync(string name, QueueOptions options = default, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        QueueFailures.RequireName(name);
        cancellationToken.ThrowIfCancellationRequested();
        var commands = Commands.Current;
        var cached = commands.Session.Owner?.EndReason is null ? commands.Opened.TryOpen(name, options, _placement) : null;
        if (cached is not null || options != default)
        {
            return cached ?? await FindOrCreateAsync(name, options, known: null, cancellationToken).ConfigureAwait(false);
        }

        var owned = Commands.Owners.OptionsOf(name);
        return await FindOrCreateAsync(name, owned, known: null, acceptsOwned: true, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Creates a queue of values, or finds an existing one.</summary>
    /// <param name="name">Its name: 1 to 255 bytes of UTF-8.</param>
    /// <param name="serializer">Converts values to payloads and back.</param>
    /// <param name="options">The options. An existing queue must have the same ones.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <inheritdoc cref="OpenAsync(string, QueueOptions, CancellationToken)" path="/exception"/>
    public async Task<MessageQueue<T>> OpenAsync<T>(
        string name,
        IPayloadSerializer<T> serializer,
        QueueOptions options = default,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(serializer);
        return new MessageQueue<T>(await OpenAsync(name, options, cancellationToken).ConfigureAwait(false), serializer);
    }

    /// <summary>
    /// Creates an append-only log, or finds an existing one. The log is stored as a queue with the same name, which then refuses consumers
    /// and subscribers.
    /// </summary>
    /// <param name="name">Its name: 1 to 255 bytes of UTF-8.</param>
    /// <param name="options">The options of the log's queue, such as limits and retention. Deduplication must be off.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <inheritdoc cref="OpenAsync(string, QueueOptions, CancellationToken)" path="/exception"/>
    public async Task<ReplicatedLog> OpenLogAsync(
        string name,
        QueueOptions options = default,
        CancellationToken cancellationToken = default
    ) =>
        !options.Dedupe && await OpenAsync(name, options, cancellationToken).ConfigureAwait(false) is { Options.Dedupe: false } queue
            ? await ReplicatedLog.OpenAsync(queue, cancellationToken).ConfigureAwait(false)
            : throw new WetwareException(FailureReason.Invalid, $"log '{name}' cannot have deduplication; append at an expected offset");

    /// <summary>Finds an existing queue.</summary>
    /// <exception cref="WetwareException">There is no such queue, or no quorum answered.</exception>
    public async Task<MessageQueue> FindAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        QueueFailures.RequireName(name);
        return await Commands.RetryAsync(FindInAsync).ConfigureAwait(false);

        async Task<MessageQueue> FindInAsync(PinnedCommands commands)
        {
            var queue = await commands.DescribeAsync(name, cancellationToken).ConfigureAwait(false);
            return new MessageQueue(Commands, commands, queue.Name, queue.Id, queue.Options);
        }
    }

    /// <summary>Creates a queue with partitions, or finds an existing one. Its partitions are queues named like "jobs#1of4".</summary>
    /// <param name="name">Its name.</param>
    /// <param name="partitions">1 to <see cref="PartitionedQueue.PartitionsMax"/>. A single partition is an ordinary queue.</param>
    /// <param name="options">The options of each partition.</param>
    /// <param name="cancellationToken">Cancels the call. Repeat the call to create the partitions that are still missing. A refused call deletes the unused partitions instead.</param>
    /// <inheritdoc cref="OpenAsync(string, QueueOptions, CancellationToken)" path="/exception"/>
    public async Task<PartitionedQueue> OpenPartitionedAsync(
        string name,
        int partitions,
        QueueOptions options = default,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(partitions);
        PeerText.Require("the number of partitions", partitions, ExceededLimit.Of(PartitionedQueue.PartitionsMax));
        var names = PartitionNames.Of(name, partitions);
        QueueFailures.RequireName(names[^1]);
        if (
            partitions > 1
            && _placement.Group == default
            && await TryFindAllAsync(name, names, cancellationToken).ConfigureAwait(false) is { } whole
            && whole.Partitions.All(one => one.Options == options)
        )
        {
            return whole;
        }

        var queues = await OpenPartitionsAsync(name, names, names.Length, options, cancellationToken).ConfigureAwait(false);
        return new PartitionedQueue(new KeyClient(Commands), name, queues);
    }

    /// <summary>Finds an existing queue with its partitions. An ordinary queue is its own only partition.</summary>
    /// <exception cref="WetwareException">There is no such queue, a partition is missing, or no quorum answered.</exception>
    public async Task<PartitionedQueue> FindPartitionedAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var count = await CountPartitionsAsync(name, cancellationToken).ConfigureAwait(false);
        return await FindAllAsync(name, PartitionNames.Of(name, Math.Max(1, count)), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The options and counts of an existing queue.</summary>
    /// <inheritdoc cref="FindAsync"/>
    public async Task<QueueInfo> DescribeAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        QueueFailures.RequireName(name);
        return await Commands.RetryAsync(commands => commands.DescribeAsync(name, cancellationToken)).ConfigureAwait(false);
    }

    /// <summary>
    /// Changes the options of a queue that is in use, in all its partitions. The new options also apply to the messages that are already in
    /// the queue. Handles keep the <see cref="MessageQueue.Options"/> with which they were opened.
    /// </summary>
    /// <param name="name">Its name.</param>
    /// <param name="change">Returns the new options for the current ones. It is called again if these change meanwhile.</param>
    /// <param name="cancellationToken">Stops waiting. Repeat the call to change the remaining partitions.</param>
    /// <returns>The new options.</returns>
    /// <exception cref="WetwareException">
    /// There is no such queue, the options are invalid or change <see cref="QueueOptions.Dedupe"/>, a new dead-letter queue cannot take
    /// messages, or no quorum answered.
    /// </exception>
    public async Task<QueueOptions> UpdateAsync(
        string name,
        Func<QueueOptions, QueueOptions> change,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(change);
        var queue = await FindPartitionedAsync(name, cancellationToken).ConfigureAwait(false);
        return await QueueUpdate.RunAsync(queue.Partitions[0].Binding.Commands, queue, change, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Pauses a queue in all its partitions, until <see cref="ResumeAsync"/>. It accepts messages, and delivers none. Handlers finish the
    /// messages that they hold, and a failure of those is no attempt. Needs the right to manage the queue.
    /// </summary>
    /// <exception cref="WetwareException">There is no such queue, the cluster's level is too low, or no quorum answered.</exception>
    public Task PauseAsync(string name, CancellationToken cancellationToken = default) =>
        QueuePause.SetAsync(this, name, isPaused: true, cancellationToken);

    /// <summary>Lets a paused queue deliver its messages again.</summary>
    /// <inheritdoc cref="PauseAsync" path="/exception"/>
    public Task ResumeAsync(string name, CancellationToken cancellationToken = default) =>
        QueuePause.SetAsync(this, name, isPaused: false, cancellationToken);

    /// <summary>Lists, retries and removes the dead letters of a queue.</summary>
    [SuppressMessage("Performance", "CA1822", Justification = "Users find it on the client, beside the other verbs.")]
    public DeadLetterClient DeadLettersOf(MessageQueue queue)
    {
        ArgumentNullException.ThrowIfNull(queue);
        return new(queue);
    }

    /// <summary>Finds the settings under which dead letters cannot move from a queue, or to it.</summary>
    /// <returns>One sentence for each problem; empty if there is none.</returns>
    /// <inheritdoc cref="FindPartitionedAsync" path="/exception"/>
    public async Task<IReadOnlyList<string>> CheckDeadLettersAsync(string name, CancellationToken cancellationToken = default)
    {
        var first = (await FindPartitionedAsync(name, cancellationToken).ConfigureAwait(false)).Partitions[0];
        return await DeadLetterCheck.RunAsync(first.Binding.Commands, first, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>All queues, ordered by placement group, and within each group the oldest first.</summary>
    /// <remarks>The queues of a group that does not answer for ten seconds are not <see cref="QueueInfo.IsAvailable"/>.</remarks>
    /// <exception cref="WetwareException">Group 1 has no quorum.</exception>
    public Task<IReadOnlyList<QueueInfo>> ListAsync(CancellationToken cancellationToken = default) =>
        Commands.RetryAsync(commands => QueueLister.ListAsync(commands, QueueLister.Patient, cancellationToken));

    /// <summary>Like <see cref="ListAsync"/>, but waits only two seconds for a placement group, and then names its queues as missing.</summary>
    /// <exception cref="WetwareException">Group 1 has no quorum.</exception>
    public async Task<QueueListing> ListAvailableAsync(CancellationToken cancellationToken = default)
    {
        var all = await Commands
            .RetryAsync(commands => QueueLister.ListAsync(commands, QueueLister.Brief, cancellationToken))
            .ConfigureAwait(false);
        return new(
            [.. all.Where(static queue => queue.IsAvailable)],
            [.. from queue in all where !queue.IsAvailable select (queue.Name, queue.Id.Group)]
        );
    }

    /// <summary>
    /// Deletes a queue with its messages and its deduplication keys. Its consumers fail. A queue that is
    /// created with the same name later is a different queue.
    /// </summary>
    /// <exception cref="WetwareException">There is no such queue, or no quorum answered.</exception>
    public Task DeleteAsync(string name, CancellationToken cancellationToken = default) =>
        DeleteAsync(name, progress: null, cancellationToken);

    /// <summary>Deletes a queue, and reports the number of messages that each purge has removed.</summary>
    internal async Task DeleteAsync(string name, Action<long>? progress, CancellationToken cancellationToken)
    {
        var queue = (await FindAsync(name, cancellationToken).ConfigureAwait(false)).Binding;
        await DeleteAsync(queue.Commands, queue.Id, name, progress, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes the queue with the given id, and the stored positions of its readers.</summary>
    internal async Task DeleteAsync(
        PinnedCommands commands,
        QueueId id,
        string name,
        Action<long>? progress,
        CancellationToken cancellationToken
    )
    {
        QueueFailures.ThrowUnlessOk(await commands.DeleteAsync(id, progress, cancellationToken).ConfigureAwait(false), name);
        await ForgetAsync(commands, id, name, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Removes the cached handle of a deleted queue, and the positions of its readers.</summary>
    internal async Task ForgetAsync(PinnedCommands commands, QueueId id, string name, CancellationToken cancellationToken)
    {
        commands.Opened.Remove(name, isDeleted: true);
        try
        {
            var keys = new KeyClient(Commands).In(id.Group);
            await foreach (var key in keys.ListAsync(ReaderKeys.Prefix(name), cancellationToken).ConfigureAwait(false))
            {
                if (ReaderKeys.Decode(id, key.Value.Span) is not null)
                {
                    await keys.DeleteAsync(key.Key, key.Revision, cancellationToken).ConfigureAwait(false);
                }
            }
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Denied or FailureReason.Conflict)
        {
            // Ignore the failure. The stored reader positions remain, but a new queue with the same name does not use them.
        }
    }

    /// <summary>Opens a reader of a queue, whose position the cluster remembers.</summary>
    /// <param name="queue">The queue.</param>
    /// <param name="group">The name of the group of readers, which share the position. It has no slash.</param>
    /// <param name="start">Where the group starts if the cluster has no position for it yet.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="WetwareException">The name is invalid, the queue was deleted, or no quorum answered.</exception>
    public Task<QueueReader> OpenReaderAsync(
        MessageQueue queue,
        string group,
        QueuePosition start = default,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(queue);
        ArgumentNullException.ThrowIfNull(group);
        // A slash would make the position's key ambiguous: group "b/c" of queue "a" would collide with group "c" of queue "a/b".
        return group.Length == 0 || group.Contains('/', StringComparison.Ordinal)
            ? throw new WetwareException(FailureReason.Invalid, "the name of a group of readers must not be empty or contain '/'")
            : QueueReader.OpenAsync(Commands, queue, group, start, cancellationToken);
    }

    /// <summary>Starts a transaction on any queues. Either all its operations take effect or none.</summary>
    public QueueTransaction Transaction() => new(Commands, GroupInfo.First);

    /// <summary>Starts a transaction whose keys are those of a placement group, such as <see cref="MessageQueue.Group"/>.</summary>
    public QueueTransaction Transaction(GroupId group) => new(Commands, group);

    async Task<IMessageQueue> IQueueClient.OpenAsync(string name, QueueOptions options, CancellationToken cancellationToken) =>
        await OpenAsync(name, options, cancellationToken).ConfigureAwait(false);

    async Task<IMessageQueue<T>> IQueueClient.OpenAsync<T>(
        string name,
        IPayloadSerializer<T> serializer,
        QueueOptions options,
        CancellationToken cancellationToken
    ) => await OpenAsync(name, serializer, options, cancellationToken).ConfigureAwait(false);

    async Task<IMessageQueue> IQueueClient.FindAsync(string name, CancellationToken cancellationToken) =>
        await FindPartitionedAsync(name, cancellationToken).ConfigureAwait(false);

    IQueueTransaction IQueueClient.Transaction() => Transaction();

    /// <summary>Opens the first partitions of a queue. Only the creation of the last one completes the queue.</summary>
    internal async Task<List<MessageQueue>> OpenPartitionsAsync(
        string name,
        string[] partitions,
        int wanted,
        QueueOptions options,
        CancellationToken stop
    )
    {
        var queues = new List<MessageQueue>();
        try
        {
            await RequireCountAsync().ConfigureAwait(false);
            while (queues.Count < wanted)
            {
                queues.Add(await FindOrCreateAsync(partitions[queues.Count], options, known: null, stop).ConfigureAwait(false));

                // Another client may create the queue at the same time. If the numbers of partitions differ, the older queue wins.
                if (queues.Count == 1 && partitions.Length > 1)
                {
                    await RequireCountAsync().ConfigureAwait(false);
                }
            }

            return queues;
        }
        catch (WetwareException failure) when (PartitionRollback.IsRefusal(failure))
        {
            await PartitionRollback.RunAsync(Commands.Current, queues, partitions[^1], stop).ConfigureAwait(false);
            throw;
        }

        async Task RequireCountAsync()
        {
            var count = await CountPartitionsAsync(name, stop).ConfigureAwait(false);
            if (count > 0 && count != partitions.Length)
            {
                throw new WetwareException(FailureReason.Conflict, $"queue '{name}' exists with another number of partitions: {count}");
            }
        }
    }

    /// <summary>
    /// Looks up the queue of a cached handle in the cluster, or creates it again. The queue's options may have changed since the handle was
    /// opened.
    /// </summary>
    internal Task<MessageQueue> ReopenAsync(MessageQueue cached, CancellationToken cancellationToken) =>
        FindOrCreateAsync(cached.Name, cached.Options, cached.Id, cancellationToken);

    /// <summary>
    /// Like <see cref="FindPartitionedAsync"/>, but also returns the partitions that an incomplete creation or deletion has left.
    /// </summary>
    internal async Task<PartitionedQueue> FindRemainsAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return await FindPartitionedAsync(name, cancellationToken).ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.NotFound)
        {
            var commands = Commands.Current;
            var left =
                from queue in await QueueLister.ListAsync(commands, QueueLister.Patient, cancellationToken).ConfigureAwait(false)
                where PartitionNames.QueueOf(queue.Name) == name
                select new MessageQueue(Commands, commands, queue.Name, queue.Id, queue.Options);
            return left.Take(PartitionedQueue.PartitionsMax).ToArray() is [_, ..] some
                ? new(new(Commands), name, some)
                : throw QueueFailures.NoSuchName(name);
        }
    }

    /// <summary>
    /// Looks a queue up; null if it does not exist. Most failures give null too: the creation that follows then waits for a quorum,
    /// or names the missing right.
    /// </summary>
    private static async Task<QueueInfo?> LookUpAsync(PinnedCommands commands, string name, CancellationToken cancellationToken)
    {
        try
        {
            return await commands.TryDescribeAsync(name, cancellationToken).ConfigureAwait(false);
        }
        catch (WetwareException failure)
            when (failure.Reason != FailureReason.Unavailable || commands.Session.Owner is not { RetriesQueries: true })
        {
            return null;
        }
    }

    private Task<MessageQueue> FindOrCreateAsync(string name, QueueOptions options, QueueId? known, CancellationToken stop) =>
        FindOrCreateAsync(name, options, known, acceptsOwned: false, stop);

    private Task<MessageQueue> FindOrCreateAsync(
        string name,
        QueueOptions options,
        QueueId? known,
        bool acceptsOwned,
        CancellationToken stop
    ) =>
        Commands.RetryAsync(async commands =>
        {
            var found = await LookUpAsync(commands, name, stop).ConfigureAwait(false);
            var queue =
                found is not null && (found.Options == options || found.Id == known || await AcceptsAsync().ConfigureAwait(false))
                    ? await CheckAsync(commands, name, found.Id, found.Options, stop).ConfigureAwait(false)
                    : await CreateAsync(commands, name, options, AcceptsAsync, stop).ConfigureAwait(false);
            commands.Opened.Add(this, queue, opensByDefault: acceptsOwned);
            return queue;

            async Task<bool> AcceptsAsync() => acceptsOwned && await Commands.Owners.HasOwnerAsync(name, stop).ConfigureAwait(false);
        });

    private async Task<MessageQueue> CreateAsync(
        PinnedCommands commands,
        string name,
        QueueOptions options,
        Func<Task<bool>> acceptsOtherOptions,
        CancellationToken cancellationToken
    )
    {
        if (options.HasLeaseLimits && QueueUpdate.Problem(options, options) is { } problem)
        {
            throw new WetwareException(FailureReason.Invalid, $"cannot create queue '{name}': {problem}");
        }

        var (command, placement) = (QueueCommand.CreateQueue(name, options) with { IsProvisional = CreatesProvisional }, _placement);
        // A queue with a dead-letter queue is created in the placement group of that queue, which the node finds.
        var reply =
            placement == default && options.DeadLetters.Length == 0
                ? await commands.ExecuteAsync(command, cancellationToken).ConfigureAwait(false)
                : null;

        // Let the node place the queue. It knows the other groups, and can make room by removing the outboxes (internal queues for messages
        // between groups) of deleted queues.
        if (reply is null or { Status: QueueStatus.QueueElsewhere or QueueStatus.QueuesFull or QueueStatus.AccountFull })
        {
            reply = await commands.CreateAsync(command, placement, cancellationToken).ConfigureAwait(false);
        }

        if (reply.Status == QueueStatus.QueueDiffers)
        {
            // An application that declares the queue may have created it with its own options since the lookup.
            var found = await commands.DescribeAsync(name, cancellationToken).ConfigureAwait(false);
            if (await acceptsOtherOptions().ConfigureAwait(false))
            {
                return await CheckAsync(commands, name, found.Id, found.Options, cancellationToken).ConfigureAwait(false);
            }

            // If only a declaration without options has come first, and nothing was published, this call still counts as the creation.
            if (!found.Traits.HasFlag(QueueTraits.Provisional) || found.Options != default || found.Stats.Accepted > 0)
            {
                throw QueueUpdate.Differs(name, found.Options, options);
            }

            await QueueUpdate.RunAsync(commands, name, _ => options, cancellationToken).ConfigureAwait(false);
            await QueueUsers.DeclareAsync(commands, found, DeclaredUse.Owner, cancellationToken).ConfigureAwait(false);
            return await CheckAsync(commands, name, found.Id, options, cancellationToken).ConfigureAwait(false);
        }

        if (reply.Status == QueueStatus.QueueHasSubscribers)
        {
            var why = DeadLetterCheck.HasSubscribers(options.DeadLetters);
            throw new WetwareException(FailureReason.Invalid, $"cannot create queue '{name}': {why}");
        }

        QueueFailures.ThrowUnlessOk(reply.Status, name);
        if (commands.SenderOf(reply.Queue.Group).Level < Protocol.ClusterLevel.Min)
        {
            // The level of a reply can be out of date. The lookup asks the group, and refuses a level that is too low.
            await commands.DescribeAsync(name, cancellationToken).ConfigureAwait(false);
        }

        return await CheckAsync(commands, name, reply.Queue, options, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Checks the placement and the dead-letter settings of a queue, and returns its handle.</summary>
    private async Task<MessageQueue> CheckAsync(
        PinnedCommands commands,
        string name,
        QueueId id,
        QueueOptions options,
        CancellationToken stop
    )
    {
        var warning = await DeadLetterCheck.WarnAsync(name, options, FindBesideAsync).ConfigureAwait(false);
        return _placement.Group == default || await commands.Moves.WasInAsync(_placement.Group, id, stop).ConfigureAwait(false)
            ? new MessageQueue(Commands, commands, name, id, options) { Warnings = warning is null ? [] : [warning] }
            : throw new WetwareException(FailureReason.Conflict, $"queue '{name}' exists in group {id.Group}");

        async Task<QueueInfo?> FindBesideAsync(string other) =>
            (await commands.QueryAsync(QueueQuery.Find(other).In(id.Group), stop).ConfigureAwait(false)).Queue;
    }

    /// <summary>
    /// Finds the partitions of a queue. For a partition whose group does not answer, it takes the id from the cluster's directory of queues
    /// and the options from another partition.
    /// </summary>
    private async Task<PartitionedQueue> FindAllAsync(string name, string[] names, CancellationToken stop)
    {
        var asked = Array.ConvertAll(names, partition => FindAsync(partition, stop));
        await ((Task)Task.WhenAll(asked).WaitAsync(Scheduling.ConsumerLimits.PartitionPatience, stop)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing
        );
        if (
            asked.Any(IsSilent)
            && await Task.WhenEach(asked).FirstOrDefaultAsync(static one => one.IsCompletedSuccessfully, stop).ConfigureAwait(false)
                is { } first
        )
        {
            var (options, commands) = ((await first.ConfigureAwait(false)).Options, Commands.Current);
            foreach (var (partition, id) in await commands.LocateAsync(name, stop).ConfigureAwait(false))
            {
                if (Array.IndexOf(names, partition) is >= 0 and var i && id.Value > 0 && IsSilent(asked[i]))
                {
                    asked[i] = Task.FromResult(new MessageQueue(Commands, commands, partition, id, options));
                }
            }
        }

        return new PartitionedQueue(new KeyClient(Commands), name, await Task.WhenAll(asked).ConfigureAwait(false));

        static bool IsSilent(Task one) => !one.IsCompleted || one.Exception?.InnerException is WetwareException { IsTransient: true };
    }

    /// <summary>Returns null unless the queue has exactly these partitions.</summary>
    private async Task<PartitionedQueue?> TryFindAllAsync(string name, string[] names, CancellationToken stop)
    {
        try
        {
            return await CountPartitionsAsync(name, stop).ConfigureAwait(false) == names.Length
                ? await FindAllAsync(name, names, stop).ConfigureAwait(false)
                : null;
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.NotFound)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns the number of partitions of a queue. Asks only group 1, so that another group without a quorum does not block unrelated
    /// queues.
    /// </summary>
    internal async Task<int> CountPartitionsAsync(string name, CancellationToken cancellationToken)
    {
        var first = await Commands.QueryAsync(QueueQuery.Queues, cancellationToken).ConfigureAwait(false);
        return PartitionNames.Count(name, first.Queues.Select(static queue => queue.Name)) is > 0 and var count
            ? count
            : PartitionNames.Count(
                name,
                (await Commands.RetryAsync(commands => commands.LocateAsync(name, cancellationToken)).ConfigureAwait(false)).Select(
                    static home => home.Name
                )
            );
    }
}
