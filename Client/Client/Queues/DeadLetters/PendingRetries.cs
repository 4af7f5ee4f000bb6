using Wetware.Core;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Runs pending retries now, or gives them up. One transaction takes all offsets, so a wrong one changes nothing.</summary>
internal static class PendingRetries
{
    /// <returns>The number of messages.</returns>
    /// <exception cref="WetwareException">An offset names no pending retry, or the command is refused.</exception>
    public static async Task<int> EndAsync(MessageQueue queue, ulong[] offsets, bool givesUp, CancellationToken stop)
    {
        var command = await PlanAsync(queue, offsets, givesUp, stop).ConfigureAwait(false);
        var reply = await queue.Binding.Commands.ExecuteAsync(command, stop).ConfigureAwait(false);
        if (reply.Status == QueueStatus.NotDead)
        {
            throw NotPending(queue, offsets.Distinct().ElementAt(reply.Failed));
        }

        QueueFailures.ThrowUnlessOk(reply.Status, queue.Name);
        return reply.Outcomes.Count;
    }

    /// <exception cref="WetwareException">The queue's placement group is below the level of verdicts.</exception>
    public static async Task<QueueCommand> PlanAsync(MessageQueue queue, ulong[] offsets, bool givesUp, CancellationToken stop)
    {
        var binding = await queue.BindAsync(stop).ConfigureAwait(false);
        return QueueCommand.Transact([.. offsets.Distinct().Select(offset => OperationOf(binding.Id, offset, givesUp))]);
    }

    /// <summary>Predicts the effects. It reads the messages, so it needs the right to consume them.</summary>
    /// <exception cref="WetwareException">An offset names no pending retry, or the level is too low.</exception>
    public static async Task<Assessment> AssessAsync(MessageQueue queue, ulong[] offsets, bool givesUp, CancellationToken stop)
    {
        List<Effect> effects = [];
        foreach (var offset in offsets.Distinct())
        {
            var message = await queue.PeekAtAsync(offset, stop).ConfigureAwait(false);
            if (message is not ({ State: MessageState.Delayed } or { State: MessageState.Ready, Retry: not null }))
            {
                throw NotPending(queue, offset);
            }

            var subject = $"queue {queue.Name}";
            var which = $"message {offset} of queue '{queue.Name}'";
            if (message is { Attempts: 0, Retry: null })
            {
                // A scan does not tell a message that a consumer has released from one that was never delivered.
                var doubt = $"{which} has not failed, so the change is refused unless a consumer has given it back";
                effects.Add(new(EffectKind.Unchecked, ConditionSeverity.Warning, subject, doubt));
            }
            else if (givesUp)
            {
                effects.Add(new(EffectKind.DataLost, ConditionSeverity.Info, subject, $"{which} becomes a dead letter"));
            }
        }

        return new(effects);
    }

    public static QueueOperation OperationOf(QueueId queue, ulong offset, bool givesUp) =>
        QueueOperation.Revive(queue, offset) with
        {
            RetryAction = givesUp ? RetryAction.GiveUp : RetryAction.RunNow,
        };

    private static WetwareException NotPending(MessageQueue queue, ulong offset) =>
        new(
            FailureReason.NotFound,
            $"message {offset} of queue '{queue.Name}' awaits no retry: it has not failed, or is leased, dead or gone; nothing was changed"
        );
}
