using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The dead letters of a queue: messages that have used all their attempts, whether they have stayed in the queue or moved to its
/// dead-letter queue. Each is identified by its offset in this queue. If this queue has no limit on attempts, the dead letters that it has
/// received from other queues are included. Safe for concurrent use.
/// </summary>
public sealed class DeadLetterClient
{
    private readonly MessageQueue _queue;

    internal DeadLetterClient(MessageQueue queue) => _queue = queue;

    /// <summary>Reads the dead letters, those in the queue itself first.</summary>
    /// <exception cref="WetwareException">
    /// The queue was deleted, the session lacks the right to consume the queue or its dead-letter queue, or no quorum answered.
    /// </exception>
    public async IAsyncEnumerable<ScannedMessage> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var search = await DeadLetterSearch.BeginAsync(_queue, cancellationToken).ConfigureAwait(false);
        await foreach (var page in search.PagesAsync(cancellationToken).ConfigureAwait(false))
        {
            foreach (var letter in page)
            {
                yield return letter.Message with
                {
                    State = MessageState.Dead,
                };
            }
        }
    }

    /// <summary>
    /// Reads the messages that are not dead yet: their last attempt has failed, and they get another. Each has its
    /// <see cref="ScannedMessage.Retry"/>. While consumers work, the listing can miss some.
    /// </summary>
    /// <exception cref="WetwareException">The queue was deleted, the session lacks the right to consume it, or no quorum answered.</exception>
    public async IAsyncEnumerable<ScannedMessage> ListPendingRetriesAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        var skip = 0L;
        var next = 0UL;
        while (
            await FailurePages.RetriesAsync(_queue, skip, QueueLimits.RedriveCountMax, cancellationToken).ConfigureAwait(false)
                is ([_, ..] page, _)
        )
        {
            skip += page.Count;
            foreach (var message in page.Where(message => message.Offset >= next))
            {
                next = message.Offset + 1;
                yield return message;
            }
        }
    }

    /// <summary>Makes a pending retry the next message of its priority, also ahead of a backlog. It keeps its count of attempts.</summary>
    /// <param name="offset">Its offset, as <see cref="ListPendingRetriesAsync"/> returns it.</param>
    /// <param name="cancellationToken">Stops waiting. The call may still take effect.</param>
    /// <returns>False if the message awaits no retry, such as when a consumer has it already.</returns>
    /// <exception cref="WetwareException">
    /// The session lacks the right to manage the queue, or no quorum answered.
    /// </exception>
    public Task<bool> RunRetryNowAsync(ulong offset, CancellationToken cancellationToken = default) =>
        EndWaitAsync(offset, givesUp: false, cancellationToken);

    /// <summary>Makes a pending retry a dead letter, with its last failure. The next message of its group is delivered.</summary>
    /// <inheritdoc cref="RunRetryNowAsync" path="/param|/returns|/exception"/>
    public Task<bool> GiveUpRetryAsync(ulong offset, CancellationToken cancellationToken = default) =>
        EndWaitAsync(offset, givesUp: true, cancellationToken);

    /// <summary>
    /// Delivers all dead letters in their source queue again, each exactly once, even if several callers retry at the same time. Their
    /// attempts start from zero, and they keep their headers, priority and group. A dead letter that had moved to the dead-letter queue
    /// gets a new offset.
    /// </summary>
    /// <exception cref="WetwareException">
    /// The source queue is full or was deleted, the session lacks the right to manage it, or no quorum answered. Some may have been
    /// retried, and the call can be repeated.
    /// </exception>
    public Task<RetryResult> RetryAllAsync(CancellationToken cancellationToken = default) =>
        RetryAllAsync(progress: null, cancellationToken);

    /// <summary>Like <see cref="RetryAllAsync(CancellationToken)"/>, for some dead letters.</summary>
    /// <param name="offsets">Their offsets, as <see cref="ListAsync"/> returns them.</param>
    /// <param name="cancellationToken">Stops waiting. Some may have been retried.</param>
    /// <exception cref="WetwareException">
    /// An offset names no dead letter, and then none is retried. The failures of retrying all dead letters apply too.
    /// </exception>
    public async Task<RetryResult> RetryAsync(IEnumerable<ulong> offsets, CancellationToken cancellationToken = default)
    {
        var (binding, pages) = await FindAsync(offsets, cancellationToken).ConfigureAwait(false);
        var redrive = new Redrive(binding);
        foreach (var page in pages)
        {
            await redrive.RetryAsync(page, cancellationToken).ConfigureAwait(false);
        }

        return redrive.Result;
    }

    /// <summary>Removes some dead letters, wherever they are.</summary>
    /// <param name="offsets">Their offsets, as <see cref="ListAsync"/> returns them.</param>
    /// <param name="cancellationToken">Stops waiting. Some may have been removed.</param>
    /// <returns>The number of removed messages.</returns>
    /// <exception cref="WetwareException">
    /// An offset names no dead letter, the session lacks the right to manage the queue that stores the dead letter, or no quorum answered.
    /// </exception>
    public async Task<long> DropAsync(IEnumerable<ulong> offsets, CancellationToken cancellationToken = default)
    {
        var (binding, pages) = await FindAsync(offsets, cancellationToken).ConfigureAwait(false);
        var count = 0L;
        foreach (var page in pages)
        {
            count += await DropAsync(binding, page, cancellationToken).ConfigureAwait(false);
        }

        return count;
    }

    /// <summary>Removes all dead letters that exist now, wherever they are. Those of other queues in the same dead-letter queue stay.</summary>
    /// <returns>The number of removed messages.</returns>
    /// <exception cref="WetwareException">
    /// The session lacks the right to manage a queue that stores some, or no quorum answered. Some may have been removed.
    /// </exception>
    public async Task<long> DropAllAsync(CancellationToken cancellationToken = default)
    {
        var search = await DeadLetterSearch.BeginAsync(_queue, cancellationToken).ConfigureAwait(false);
        var count = 0L;
        await foreach (var page in search.PagesAsync(cancellationToken).ConfigureAwait(false))
        {
            count += await DropAsync(search.Binding, page, cancellationToken).ConfigureAwait(false);
        }

        return count;
    }

    /// <summary>Removes dead letters that are in one queue.</summary>
    internal static async Task<long> DropAsync(QueueBinding binding, List<FoundLetter> page, CancellationToken stop)
    {
        var count = 0L;
        foreach (var command in DropsOf(page))
        {
            var reply = await binding.Commands.ExecuteAsync(command, stop).ConfigureAwait(false);
            QueueFailures.ThrowUnlessOk(reply.Status, page[0].Queue.Name);
            count += reply.Purged + reply.Outcomes.Count;
        }

        return count;
    }

    /// <summary>Retries all dead letters, and reports the number retried so far after each page.</summary>
    internal async Task<RetryResult> RetryAllAsync(Action<long>? progress, CancellationToken cancellationToken)
    {
        var search = await DeadLetterSearch.BeginAsync(_queue, cancellationToken).ConfigureAwait(false);
        var redrive = new Redrive(search.Binding);
        await foreach (var page in search.PagesAsync(cancellationToken).ConfigureAwait(false))
        {
            await redrive.RetryAsync(page, cancellationToken).ConfigureAwait(false);
            progress?.Invoke(redrive.Result.Retried);
        }

        return redrive.Result;
    }

    /// <summary>The command that removes a dead letter.</summary>
    internal async Task<QueueCommand> PlanDropAsync(ulong offset, CancellationToken stop) =>
        (await FindAsync([offset], stop).ConfigureAwait(false)).Pages.SelectMany(DropsOf).Single();

    private async Task<bool> EndWaitAsync(ulong offset, bool givesUp, CancellationToken stop) =>
        await Verdicts
            .TryAsync(await _queue.BindAsync(stop).ConfigureAwait(false), id => PendingRetries.OperationOf(id, offset, givesUp), stop)
            .ConfigureAwait(false);

    private static IEnumerable<QueueCommand> DropsOf(List<FoundLetter> page)
    {
        var dead = page.Where(static letter => letter.Source is null)
            .Select(static letter => QueueOperation.Drop(letter.Queue.Id, letter.Offset));
        return page.Where(static letter => letter.Source is not null)
            .Select(static letter => letter.Offset)
            .Chunk(QueueLimits.RedriveCountMax)
            .Select(offsets => QueueCommand.DiscardAll(page[0].Queue.Id, offsets))
            .Concat(dead.ToArray() is [_, ..] drops ? [QueueCommand.Transact(drops)] : []);
    }

    /// <exception cref="WetwareException">An offset names no dead letter.</exception>
    internal async Task<(QueueBinding Binding, List<List<FoundLetter>> Pages)> FindAsync(IEnumerable<ulong> offsets, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(offsets);
        var (missing, pages) = (offsets.ToHashSet(), new List<List<FoundLetter>>());
        var search = await DeadLetterSearch.BeginAsync(_queue, stop).ConfigureAwait(false);
        await foreach (var page in search.PagesAsync(stop).ConfigureAwait(false))
        {
            pages.Add([.. page.Where(letter => missing.Remove(letter.Message.Offset)).Select(static letter => letter.WithoutContent())]);
            if (missing.Count == 0)
            {
                break;
            }
        }

        return missing.Count == 0
            ? (search.Binding, pages)
            : throw new WetwareException(
                FailureReason.NotFound,
                $"message {missing.Min()} of queue '{_queue.Name}' is not dead, or does not exist"
            );
    }
}
