using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The replicated keys and their values, through any node. A written value survives the loss of a minority of the nodes. Reads return the
/// latest value. Transactions of <see cref="QueueClient"/> can change keys and queues together. Safe for concurrent use.
/// </summary>
public sealed class KeyClient : IKeyClient
{
    /// <summary>How long a watch waits at a node for a change, before it checks that the node still has a quorum.</summary>
    private static readonly TimeSpan s_wait = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);
    private readonly QueueCommands _commands;
    private readonly GroupId _group;
    private readonly bool _isStale;

    internal KeyClient(QueueCommands commands, GroupId group = default, bool isStale = false) =>
        (_commands, _group, _isStale) = (commands, group, isStale);

    /// <summary>
    /// The same keys, read from one replica without a quorum. Values can be arbitrarily old, even older than those of an earlier read.
    /// </summary>
    public KeyClient Stale => new(_commands, _group, isStale: true);

    internal SessionOwner? Owner => _commands.Current.Session.Owner;

    /// <summary>
    /// For a lock's waiter: its fencing token, and the number of waiters ahead of it that it needs to see. Watches may then omit the
    /// changes that do not concern this waiter.
    /// </summary>
    internal (ulong Token, ushort Ahead) Window { get; init; }

    /// <summary>
    /// The same keys, for a caller that handles outages itself: a watch throws during an outage, as a read does, instead of waiting.
    /// </summary>
    internal KeyClient FailingInOutages => new(_commands, _group, _isStale) { Window = Window, FailsInOutages = true };

    /// <summary>
    /// The same keys, for locks and conditions. After a long stop, they still see the keys that have outlived their time to live until the
    /// grace period ends, because the clock may be wrong.
    /// </summary>
    internal KeyClient ShowingOverdue =>
        new(_commands, _group, _isStale)
        {
            Window = Window,
            FailsInOutages = FailsInOutages,
            ShowsOverdue = true,
        };

    internal KeyCalls Calls => new(_commands, _group, _isStale, ShowsOverdue);

    private bool FailsInOutages { get; init; }

    private bool ShowsOverdue { get; init; }

    private Action<QueueAnswer>? OnPage { get; init; }

    /// <summary>
    /// Returns a client for the keys of a placement group (a shard). Each group has its own keys and revisions. The default is group 1.
    /// </summary>
    public KeyClient In(GroupId group) => new(_commands, group, _isStale);

    /// <summary>The same keys, for a caller that accounts for memory: a watch shows it each page before the page's changes.</summary>
    internal KeyClient Observing(Action<QueueAnswer> onPage) =>
        new(_commands, _group, _isStale)
        {
            Window = Window,
            FailsInOutages = FailsInOutages,
            OnPage = onPage,
        };

    /// <summary>Returns a key with its value; null if it does not exist.</summary>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public Task<KeyEntry?> GetAsync(string key, CancellationToken cancellationToken = default) =>
        Calls.GetAsync(key, cancellationToken).AsTask();

    /// <summary>Reads the value of a key into a buffer, without an allocation.</summary>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <param name="value">Receives the value, on any thread, before the task ends.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>
    /// The revision of its last change; 0 if the key does not exist.
    /// </returns>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    [OverloadResolutionPriority(-1)]
    public ValueTask<ulong> GetAsync(string key, IBufferWriter<byte> value, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return Calls.GetAsync(key, value, cancellationToken);
    }

    /// <summary>Sets the value of a key.</summary>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <param name="value">At most 256 KiB. Must not change until the returned task has completed.</param>
    /// <param name="options">Its lifetime, and a condition.</param>
    /// <param name="cancellationToken">Stops waiting. The value may have been set.</param>
    /// <returns>The revision of the change.</returns>
    /// <exception cref="WetwareException">
    /// The key has another revision than expected (a conflict), a limit is exceeded, or no quorum answered.
    /// </exception>
    public Task<ulong> PutAsync(
        string key,
        ReadOnlyMemory<byte> value,
        PutOptions options = default,
        CancellationToken cancellationToken = default
    ) => Calls.PutAsync(key, value, owner: null, options, cancellationToken).AsTask();

    /// <summary>Sets the value of a key to a copy of some bytes, without an allocation. The caller can reuse them at once.</summary>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <param name="value">At most 256 KiB.</param>
    /// <param name="options">Its lifetime, and a condition.</param>
    /// <param name="cancellationToken">Stops waiting. The value may have been set.</param>
    /// <returns>The revision of the change.</returns>
    /// <exception cref="WetwareException">
    /// The key has another revision than expected (a conflict), a limit is exceeded, or no quorum answered.
    /// </exception>
    [OverloadResolutionPriority(-1)]
    public ValueTask<ulong> PutAsync(
        string key,
        ReadOnlySpan<byte> value,
        PutOptions options = default,
        CancellationToken cancellationToken = default
    )
    {
        var copy = PooledBuffer.Rent();
        return Calls.PutAsync(key, copy.Set(value), copy, options, cancellationToken);
    }

    /// <summary>Deletes a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="expectedRevision">Delete it only if this is the revision of its last change.</param>
    /// <param name="cancellationToken">Stops waiting. The key may have been deleted.</param>
    /// <returns>Whether it existed.</returns>
    /// <exception cref="WetwareException">The key has another revision than expected (a conflict), or no quorum answered.</exception>
    public async Task<bool> DeleteAsync(string key, ulong? expectedRevision = null, CancellationToken cancellationToken = default)
    {
        var change = new QueueTransaction(_commands, _group);
        if (expectedRevision is { } revision)
        {
            change.Expect(key, revision);
        }

        return await change.Delete(key).CommitKeyAsync(cancellationToken).ConfigureAwait(false) > 0;
    }

    /// <summary>
    /// The keys with a prefix, in the order of their bytes. A key that changes during the listing may appear with its old or its new value.
    /// </summary>
    /// <exception cref="WetwareException">No quorum answered.</exception>
    public async IAsyncEnumerable<KeyEntry> ListAsync(
        string prefix = "",
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        await foreach (var page in PagesAsync(_commands.Current, prefix, outages: null, cancellationToken).ConfigureAwait(false))
        {
            foreach (var key in page.Keys.Where(key => !Calls.Skips(key)))
            {
                yield return Entry(KeyNames.Decode(key.Key), key);
            }
        }
    }

    /// <summary>
    /// The changes of keys with a prefix, in their order, without gaps. The watch continues when its node is lost. If it falls too far
    /// behind, or the cluster is restored, it yields a <see cref="KeyChangeKind.Reset"/> and then all existing keys. It waits through an
    /// outage of any length, and reports the outage to the logger of the node or client, or else to standard error.
    /// </summary>
    /// <param name="prefix">The start of the keys; empty for all.</param>
    /// <param name="from">
    /// The first revision whose changes are yielded. With 0, the watch starts with a reset and all existing keys.
    /// </param>
    /// <param name="cancellationToken">Ends the sequence with <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="WetwareException">
    /// The watch is refused, for example because the account lacks the right to read the keys.
    /// </exception>
    public IAsyncEnumerable<KeyChange> WatchAsync(string prefix = "", ulong from = 0, CancellationToken cancellationToken = default) =>
        ListAndWatchAsync(prefix, from, cancellationToken).Where(static change => change.Kind != KeyChangeKind.Listed);

    /// <summary>
    /// Like <see cref="WatchAsync"/>, and yields a <see cref="KeyChangeKind.Listed"/> after the existing keys of each reset, also if there
    /// are none. A cache that is filled from the watch is complete from then on. A watch from a revision has no listing, unless it is
    /// reset.
    /// </summary>
    /// <inheritdoc cref="WatchAsync"/>
    public async IAsyncEnumerable<KeyChange> ListAndWatchAsync(
        string prefix = "",
        ulong from = 0,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        for (; ; from = 0)
        {
            var changes = WatchInAsync(_commands.Current, prefix, from, cancellationToken).GetAsyncEnumerator(cancellationToken);
            await using (changes.ConfigureAwait(false))
            {
                while (await TryMoveAsync(changes).ConfigureAwait(false))
                {
                    yield return changes.Current;
                }
            }
        }

        static async ValueTask<bool> TryMoveAsync(IAsyncEnumerator<KeyChange> changes)
        {
            try
            {
                return await changes.MoveNextAsync().ConfigureAwait(false);
            }
            catch (WetwareException failure) when (IncarnationException.HasCaused(failure))
            {
                return false;
            }
        }
    }

    /// <summary>Returns a key, or null if it has expired, for a caller that cannot check the deadline itself.</summary>
    /// <remarks>
    /// The cluster's clock advances only with commands, so a read can find a key just after its deadline. A stale read, or a node of release
    /// 0.6, can even see the time of the last stop. If this host's clock says that a key has expired, this method sends a command without
    /// effect, which advances the cluster's clock, and so lets the cluster decide. This host's clock decides only if the caller cannot
    /// write, or uses stale reads.
    /// </remarks>
    [AsyncMethodBuilder(typeof(Core.Threading.PooledTaskBuilder<>))]
    internal async ValueTask<KeyEntry?> GetUnexpiredAsync(string key, TimeProvider time, CancellationToken cancellationToken)
    {
        var entry = await Calls.GetWithClockAsync(key, cancellationToken).ConfigureAwait(false);
        if (entry?.Expires <= time.GetUtcNow())
        {
            entry = _isStale ? null : await GetAfterCommandAsync(key, cancellationToken).ConfigureAwait(false);
        }

        return entry;

        async Task<KeyEntry?> GetAfterCommandAsync(string key, CancellationToken cancellationToken)
        {
            try
            {
                _ = await DeleteAsync(key, expectedRevision: 0, cancellationToken).ConfigureAwait(false);
                return null;
            }
            catch (WetwareException failure) when (failure.Reason is FailureReason.Conflict or FailureReason.Denied)
            {
                return failure.Reason == FailureReason.Denied ? null : await GetAsync(key, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Watches until the cluster is restored or recovered, which starts a new incarnation.</summary>
    private async IAsyncEnumerable<KeyChange> WatchInAsync(
        PinnedCommands commands,
        string prefix,
        ulong from,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var start = Encoding.UTF8.GetBytes(prefix);
        var outages = FailsInOutages ? null : new OutageWait($"the watch of the keys '{prefix}'", Owner);
        while (true)
        {
            var answer =
                from == 0
                    ? new QueueAnswer { Status = QueueStatus.Compacted }
                    : await OutageWait
                        .ReadAsync(outages, () => NextChangesAsync(commands, start, from, cancellationToken), cancellationToken)
                        .ConfigureAwait(false);
            if (answer.Status == QueueStatus.Compacted)
            {
                from = 0;
                yield return new KeyChange(KeyChangeKind.Reset, "", default, 0);
                await foreach (var page in PagesAsync(commands, prefix, outages, cancellationToken).ConfigureAwait(false))
                {
                    // Watch from the revision after the first page, so that keys that change during the listing are reported as changes.
                    from = from == 0 ? page.Revision + 1 : from;
                    OnPage?.Invoke(page);
                    foreach (var key in page.Keys.Where(key => !Calls.Skips(key)))
                    {
                        yield return Change(key);
                    }
                }

                yield return new KeyChange(KeyChangeKind.Listed, "", default, from - 1);
                continue;
            }

            QueueFailures.ThrowUnlessOk(answer.Status, prefix);
            OnPage?.Invoke(answer);
            foreach (var key in answer.Keys)
            {
                yield return Change(key);
            }

            from = answer.Revision;
        }
    }

    /// <summary>
    /// Waits for the next changes. An empty answer is confirmed by a quorum, because a replica that is cut off from its leader would also
    /// report no changes.
    /// </summary>
    private async Task<QueueAnswer> NextChangesAsync(PinnedCommands commands, byte[] prefix, ulong from, CancellationToken stop)
    {
        var local = await commands
            .AwaitChangesAsync(QueueQuery.Changes(prefix, from).In(_group) with { Window = Window }, s_wait, stop)
            .ConfigureAwait(false);
        if (_isStale || local is not { Status: QueueStatus.Ok, Keys.Count: 0 })
        {
            return local;
        }

        for (var retry = new Retry(s_pause) { Timeout = commands.Session.OutageMax }; ; )
        {
            try
            {
                return await commands
                    .QueryAsync(QueueQuery.Changes(prefix, local.Revision).In(_group) with { Window = Window }, stop)
                    .ConfigureAwait(false);
            }
            catch (WetwareException failure) when (failure is { IsTransient: true, NeedsOperator: false })
            {
                if (!await retry.TryAgainAsync(stop).ConfigureAwait(false))
                {
                    throw;
                }
            }
        }
    }

    private async IAsyncEnumerable<QueueAnswer> PagesAsync(
        PinnedCommands commands,
        string prefix,
        OutageWait? outages,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var (start, after) = (Encoding.UTF8.GetBytes(prefix), ReadOnlyMemory<byte>.Empty);
        while (true)
        {
            var page = await OutageWait.ReadAsync(outages, ReadAsync, cancellationToken).ConfigureAwait(false);
            yield return page;
            if (page.IsLast || page.Keys.Count == 0)
            {
                yield break;
            }

            after = page.Keys[^1].Key;
        }

        Task<QueueAnswer> ReadAsync() => AskAsync(commands, QueueQuery.List(start, after), cancellationToken);
    }

    private async Task<QueueAnswer> AskAsync(PinnedCommands commands, QueueQuery query, CancellationToken cancellationToken)
    {
        var answer = await commands.QueryAsync(query.In(_group) with { IsStale = _isStale }, cancellationToken).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, "");
        return answer;
    }

    internal static KeyEntry Entry(string name, in KeyValue key, ulong clock = 0) =>
        new(name, key.Value, key.Revision, key.Deadline) { Clock = clock };

    private static KeyChange Change(in KeyValue key) =>
        new(key.IsDeleted ? KeyChangeKind.Deleted : KeyChangeKind.Put, KeyNames.Decode(key.Key), key.Value, key.Revision)
        {
            Deadline = key.Deadline,
        };
}
