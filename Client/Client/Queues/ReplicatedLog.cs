using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// An append-only sequence of entries with consecutive offsets from 0 on. It is a queue that nobody consumes, so it has the limits, rights
/// and tools of queues. Its readers never skip a removed entry: they fail instead. Safe for concurrent use.
/// </summary>
public sealed class ReplicatedLog
{
    /// <summary>Whether the cluster was too old to record that the queue is a log. The first append after its upgrade does that.</summary>
    private volatile bool _isUnmarked;

    internal ReplicatedLog(MessageQueue queue) => Queue = queue;

    /// <summary>The queue with the entries, for transactions and for readers whose position the cluster remembers.</summary>
    public MessageQueue Queue { get; }

    /// <summary>Appends an entry exactly once. Once the task has completed, it survives the loss of a minority of the nodes.</summary>
    /// <param name="entry">At most 8 MiB. Must not change until the returned task has completed.</param>
    /// <param name="expectedOffset">Append only if the entry gets this offset; null for no condition.</param>
    /// <param name="cancellationToken">Stops waiting. The entry may have been appended.</param>
    /// <returns>Its offset.</returns>
    /// <exception cref="WetwareException">
    /// The log ends at another offset (a conflict), a limit is exceeded, or no quorum answered.
    /// </exception>
    public Task<ulong> AppendAsync(
        ReadOnlyMemory<byte> entry,
        ulong? expectedOffset = null,
        CancellationToken cancellationToken = default
    ) => AppendPooledAsync(entry, expectedOffset, cancellationToken).AsTask();

    /// <summary>Appends an entry without an allocation. Await the result once, and do not use it again.</summary>
    /// <inheritdoc cref="AppendAsync" path="/param|/returns|/exception"/>
    public ValueTask<ulong> AppendPooledAsync(
        ReadOnlyMemory<byte> entry,
        ulong? expectedOffset = null,
        CancellationToken cancellationToken = default
    ) => SendAsync(entry, batch: null, expectedOffset, cancellationToken);

    /// <summary>Appends all entries at consecutive offsets, or none.</summary>
    /// <param name="entries">At least one, within the limits of a transaction. They must not change until the returned task has completed.</param>
    /// <param name="expectedOffset">Append only if the first entry gets this offset; null for no condition.</param>
    /// <param name="cancellationToken">Stops waiting. The entries may have been appended.</param>
    /// <returns>The offset of the first one.</returns>
    /// <inheritdoc cref="AppendAsync" path="/exception"/>
    public async Task<ulong> AppendBatchAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> entries,
        ulong? expectedOffset = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(entries);
        ArgumentOutOfRangeException.ThrowIfZero(entries.Count, nameof(entries));
        return await SendAsync(default, entries, expectedOffset, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The offset of the oldest entry; that of the next one if the log is empty.</summary>
    /// <exception cref="WetwareException">The log was deleted, or no quorum answered.</exception>
    public async Task<ulong> GetStartAsync(CancellationToken cancellationToken = default)
    {
        var binding = await Queue.BindAsync(cancellationToken).ConfigureAwait(false);
        var answer = await binding.Commands.QueryAsync(QueueQuery.Scan(binding.Id, 0, count: 0), cancellationToken).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(answer.Status, Queue.Name);
        return answer.Next;
    }

    /// <summary>The offset that the next entry gets.</summary>
    /// <inheritdoc cref="GetStartAsync" path="/exception"/>
    public Task<ulong> GetEndAsync(CancellationToken cancellationToken = default) =>
        Queue.OffsetOfAsync(QueuePosition.End, cancellationToken);

    /// <summary>Reads the entries up to the end that the log has when the reading starts.</summary>
    /// <param name="from">The first offset, at most the end; null for the oldest entry.</param>
    /// <param name="cancellationToken">Ends the sequence with <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="WetwareException">
    /// The next entry was trimmed (not found), the offset is beyond the end, the cluster was restored (a conflict), or no quorum answered.
    /// </exception>
    public IAsyncEnumerable<ScannedMessage> ReadAsync(ulong? from = null, CancellationToken cancellationToken = default) =>
        EntriesAsync(from, follows: false, cancellationToken);

    /// <summary>Reads the entries, and waits for new ones, until the token is cancelled. It also waits through outages.</summary>
    /// <inheritdoc cref="ReadAsync" path="/param|/exception"/>
    public IAsyncEnumerable<ScannedMessage> FollowAsync(ulong? from = null, CancellationToken cancellationToken = default) =>
        EntriesAsync(from, follows: true, cancellationToken);

    /// <summary>Removes the entries before an offset. The others keep their offsets.</summary>
    /// <param name="before">The first offset that stays, at most the end.</param>
    /// <param name="cancellationToken">Stops waiting. Some of the oldest entries may have been removed.</param>
    /// <returns>The number of removed entries.</returns>
    /// <exception cref="WetwareException">The offset is beyond the end, the log was deleted, or no quorum answered.</exception>
    public async Task<long> TrimAsync(ulong before, CancellationToken cancellationToken = default)
    {
        var binding = await Queue.BindAsync(cancellationToken).ConfigureAwait(false);
        RequireWithin(before, await GetEndAsync(cancellationToken).ConfigureAwait(false));
        var (status, purged) = await binding.Commands.PurgeAsync(binding.Id, before, null, cancellationToken).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(status, Queue.Name);
        return purged;
    }

    /// <exception cref="WetwareException">The queue has a consumer or subscribers, or no quorum answered.</exception>
    internal static async Task<ReplicatedLog> OpenAsync(MessageQueue queue, CancellationToken cancellationToken)
    {
        var log = new ReplicatedLog(queue);
        await log.MarkAsync(cancellationToken).ConfigureAwait(false);
        return log;
    }

    private async Task MarkAsync(CancellationToken stop)
    {
        var commands = (await Queue.BindAsync(stop).ConfigureAwait(false)).Commands;
        var queue = await commands.DescribeAsync(Queue.Name, stop).ConfigureAwait(false);
        try
        {
            if (!queue.Traits.HasFlag(QueueTraits.Log))
            {
                await QueueUsers.DeclareAsync(commands, queue, DeclaredUse.Log, stop).ConfigureAwait(false);
            }
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Denied)
        {
            // Only a client that may manage the queue decides what it is for.
        }

        _isUnmarked = queue.Level < FeatureLevel.QueueUses;
    }

    /// <summary>Appends the batch, or the single entry if the batch is null.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    private async ValueTask<ulong> SendAsync(
        ReadOnlyMemory<byte> single,
        IReadOnlyList<ReadOnlyMemory<byte>>? batch,
        ulong? expectedOffset,
        CancellationToken cancellationToken
    )
    {
        var first = expectedOffset is null ? 0 : 1;
        var count = batch?.Count ?? 1;
        PeerText.Require("a transaction's number of operations", first + count, ExceededLimit.Of(QueueLimits.OperationsMax));
        var binding = await Queue.BindAsync(cancellationToken).ConfigureAwait(false);
        if (_isUnmarked && binding.Sender.Level >= FeatureLevel.QueueUses)
        {
            await MarkAsync(cancellationToken).ConfigureAwait(false);
        }

        var id = binding.Id;
        var command = PooledCommand.Transact(first + count);
        if (expectedOffset is { } expected)
        {
            command.Add(QueueOperation.ExpectOffset(id, expected));
        }

        for (var i = 0; i < count; i++)
        {
            var entry = QueueFailures.Publish(binding, batch is null ? single : batch[i], default);
            command.Add(entry.Beside(id) with { IsRequired = true, TakesTrace = false });
        }

        var status = await binding.Commands.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
        var offset = status switch
        {
            QueueStatus.Ok => command.Outcomes[first].Offset,
            QueueStatus.OffsetDiffers => throw new WetwareException(
                FailureReason.Conflict,
                $"the next offset of log '{Queue.Name}' is not {expectedOffset}"
            ),
            _ => throw QueueFailures.Explain(status, Queue.Name, Queue.Options),
        };
        command.Return();
        return offset;
    }

    private async IAsyncEnumerable<ScannedMessage> EntriesAsync(
        ulong? from,
        bool follows,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var outages = follows ? Queue.NewOutageWait() : null;
        var start = await OutageWait.ReadAsync(outages, () => GetStartAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
        var end = await OutageWait.ReadAsync(outages, () => GetEndAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
        var next = from ?? start;
        RequireWithin(next, end);
        RequirePresent(next, start);
        var (entries, isFirst) = (
            follows
                ? Queue.FollowAsync(QueuePosition.At(next), cancellationToken)
                : Queue.ScanAsync(next, deadOnly: false, cancellationToken),
            true
        );
        await foreach (var entry in entries.ConfigureAwait(false))
        {
            // When reading from the oldest entry, start at the first one that arrives: the log may have been trimmed since the lookup.
            (next, isFirst) = (isFirst && from is null ? entry.Offset : next, false);
            if (!follows && next >= end)
            {
                yield break;
            }

            RequirePresent(next++, entry.Offset);
            yield return entry;
        }

        RequirePresent(isFirst && from is null ? end : next, end);
    }

    private void RequireWithin(ulong offset, ulong end)
    {
        if (offset > end)
        {
            throw new WetwareException(FailureReason.Invalid, $"offset {offset} is beyond the end of log '{Queue.Name}', which is {end}");
        }
    }

    private void RequirePresent(ulong wanted, ulong found)
    {
        if (wanted < found)
        {
            throw new WetwareException(FailureReason.NotFound, $"the entries {wanted} to {found - 1} of log '{Queue.Name}' were removed");
        }
    }
}
