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

    private async Task ReviveAsync(List<ulong> offsets, CancellationToken stop)
    {
        while (offsets.Count > 0)
        {
            var revive = QueueCommand.Transact(offsets.ConvertAll(offset => QueueOperation.Revive(binding.Id, offset)));
            var reply = await binding.Commands.ExecuteAsync(revive, stop).ConfigureAwait(false);
            if (reply.Status != QueueStatus.NotDead)
            {
                QueueFailures.ThrowUnlessOk(reply.Status, binding.Queue.Name);
                Result = Result with { Retried = Result.Retried + offsets.Count };
                return;
            }

            // Someone else has retried or removed some of them.
            var scan = QueueQuery.Scan(binding.Id, offsets[0], QueueLimits.ScanCountMax, deadOnly: true);
            var answer = await binding.Commands.QueryAsync(scan, stop).ConfigureAwait(false);
            var dead = answer.Entries.Select(static message => message.Offset).ToHashSet();
            offsets.RemoveAt(reply.Failed);
            offsets.RemoveAll(offset => offset < answer.Next && !dead.Contains(offset));
        }
    }

    private async Task MoveAsync(FoundLetter[] letters, string name, CancellationToken stop)
    {
        var (queue, commands) = (letters[0].Queue, binding.Commands);
        var found = await commands.QueryAsync(QueueQuery.Find(name).In(commands.Moves.Follow(queue.Id).Group), stop).ConfigureAwait(false);
        if (found.Status == QueueStatus.QueueUnknown)
        {
            Result = Result with { WithoutSource = Result.WithoutSource + letters.Length };
            return;
        }

        QueueFailures.ThrowUnlessOk(found.Status, name);
        var move = QueueCommand.Redrive(queue.Id, found.Queue!.Id, Array.ConvertAll(letters, static letter => letter.Offset));
        var reply = await commands.ExecuteAsync(move, stop).ConfigureAwait(false);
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
