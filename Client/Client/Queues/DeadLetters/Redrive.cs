using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Brings dead letters back to their source queues, and counts them. Not safe for concurrent use.</summary>
/// <param name="binding">The queue whose dead letters they are.</param>
internal sealed class Redrive(QueueBinding binding)
{
    public RetryResult Result { get; private set; }

    /// <summary>Retries a page of a <see cref="DeadLetterSearch"/>.</summary>
    public async Task RetryAsync(List<FoundLetter> page, CancellationToken stop)
    {
        foreach (var letters in page.GroupBy(static letter => letter.Source, StringComparer.Ordinal))
        {
            var retrying = letters.Key is { } source
                ? MoveAsync([.. letters], source, stop)
                : ReviveAsync([.. letters.Select(static letter => letter.Offset)], stop);
            await retrying.ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Returns the command that retries dead letters from one source queue. If that queue is gone, it counts them as without a source, and
    /// returns null.
    /// </summary>
    public async Task<QueueCommand?> PlanAsync(FoundLetter[] letters, CancellationToken stop)
    {
        var offsets = Array.ConvertAll(letters, static letter => letter.Offset);
        if (letters[0] is not { Source: { } name, Queue: var queue })
        {
            return Revival(offsets);
        }

        var commands = binding.Commands;
        var found = await commands.QueryAsync(QueueQuery.Find(name).In(commands.Moves.Follow(queue.Id).Group), stop).ConfigureAwait(false);
        if (found.Status == QueueStatus.QueueUnknown)
        {
            Result = Result with { WithoutSource = Result.WithoutSource + letters.Length };
            return null;
        }

        QueueFailures.ThrowUnlessOk(found.Status, name);
        return QueueCommand.Redrive(queue.Id, found.Queue!.Id, offsets);
    }

    private QueueCommand Revival(IEnumerable<ulong> offsets) =>
        QueueCommand.Transact([.. offsets.Select(offset => QueueOperation.Revive(binding.Id, offset))]);

    private async Task ReviveAsync(List<ulong> offsets, CancellationToken stop)
    {
        while (offsets.Count > 0)
        {
            var reply = await binding.Commands.ExecuteAsync(Revival(offsets), stop).ConfigureAwait(false);
            if (reply.Status != QueueStatus.NotDead)
            {
                QueueFailures.ThrowUnlessOk(reply.Status, binding.Queue.Name, binding.Queue.Options);
                Result = Result with { Retried = Result.Retried + offsets.Count };
                return;
            }

            // Another caller has retried or removed some of these dead letters. Keep only those that are still dead, and try again.
            var scan = QueueQuery.Scan(binding.Id, offsets[0], QueueLimits.ScanCountMax, deadOnly: true);
            var answer = await binding.Commands.QueryAsync(scan, stop).ConfigureAwait(false);
            var dead = answer.Entries.Select(static message => message.Offset).ToHashSet();
            offsets.RemoveAt(reply.Failed);
            offsets.RemoveAll(offset => offset < answer.Next && !dead.Contains(offset));
        }
    }

    private async Task MoveAsync(FoundLetter[] letters, string name, CancellationToken stop)
    {
        if (await PlanAsync(letters, stop).ConfigureAwait(false) is not { } move)
        {
            return;
        }

        var queue = letters[0].Queue;
        var reply = await binding.Commands.ExecuteAsync(move, stop).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(reply.Status, queue.Name);
        var outcomes = reply.Outcomes.Select(static result => result.Outcome).ToArray();
        var leased = letters.Where((letter, i) => outcomes[i] == OperationOutcome.Absent && letter.Message.State == MessageState.Leased);
        Result = Result with
        {
            Retried = Result.Retried + outcomes.Count(static outcome => outcome == OperationOutcome.Done),
            Leased = Result.Leased + leased.Count(),
        };
        if (outcomes.Contains(OperationOutcome.LimitReached))
        {
            throw new WetwareException(
                FailureReason.Exhausted,
                $"queue '{name}' is full after {Result.Retried} dead letters; the others stay in queue '{queue.Name}'"
            );
        }
    }
}
