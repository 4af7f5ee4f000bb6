using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>The calls that end a message, or its wait, before its delivery or its limit on attempts would.</summary>
internal static class Verdicts
{
    /// <summary>The shortest postponement. A provider that answers "Retry-After: 0" must not make its caller spin.</summary>
    private static readonly TimeSpan s_postponementMin = TimeSpan.FromSeconds(1);

    /// <summary>The operation that makes a leased message a dead letter.</summary>
    public static QueueOperation Reject(QueueId queue, LeaseToken token, string reason) =>
        QueueOperation.Nack(queue, token) with
        {
            Error = ExceptionText.Shorten(reason, QueueLimits.ErrorBytesMax),
            IsFinal = true,
        };

    /// <summary>The operation that delays a leased message, and counts no attempt.</summary>
    public static QueueOperation Postpone(QueueId queue, LeaseToken token, TimeSpan delay)
    {
        var milliseconds = QueueFailures.LongMilliseconds(delay > s_postponementMin ? delay : s_postponementMin, "a message's delay");
        return QueueOperation.Nack(queue, token, milliseconds, givesBack: true) with { Error = "postponed by its consumer" };
    }

    /// <summary>Sends an operation on a message that nobody has leased. Returns false if the message is not in the state that it needs.</summary>
    public static async Task<bool> TryAsync(QueueBinding binding, Func<QueueId, QueueOperation> operation, CancellationToken stop)
    {
        var reply = await binding.Commands.ExecuteAsync(QueueCommand.Transact(operation(binding.Id)), stop).ConfigureAwait(false);
        if (reply.Status == QueueStatus.NotDead)
        {
            return false;
        }

        QueueFailures.ThrowUnlessOk(reply.Status, binding.Queue.Name);
        return true;
    }

    /// <inheritdoc cref="IMessageQueue{T}.CancelAsync"/>
    public static async Task<bool> CancelAsync(IReadOnlyList<MessageQueue> partitions, PublishResult published, CancellationToken stop)
    {
        if (published.Outcome != PublishOutcome.Accepted)
        {
            throw new ArgumentException(
                $"the publish has the outcome {published.Outcome}, so its offset names no message of its own",
                nameof(published)
            );
        }

        if (published.QueueIdentity == 0)
        {
            throw new ArgumentException(
                "the result names no queue, so it is not the whole result of a publish; to remove a message by its offset, call RemoveAsync",
                nameof(published)
            );
        }

        var binding = await FindAsync(partitions, published, stop).ConfigureAwait(false);
        var queue = binding.Queue;
        if (await TryAsync(binding, Cancel, stop).ConfigureAwait(false))
        {
            return true;
        }

        // False must mean "too late", and the copies of subscribers may still be waiting.
        var source = await queue.Binding.Commands.DescribeAsync(queue.Name, stop).ConfigureAwait(false);
        if (source.Subscribers.Length > 0)
        {
            throw new WetwareException(
                FailureReason.Unsupported,
                $"cannot cancel a message of queue '{queue.Name}': each subscriber has a copy of its own"
            );
        }

        return false;

        QueueOperation Cancel(QueueId id) => QueueOperation.Drop(id, published.Offset) with { Cancels = true };
    }

    /// <summary>Finds the partition in which the offset of a result still means the message of that publish.</summary>
    /// <exception cref="WetwareException">There is none.</exception>
    private static async Task<QueueBinding> FindAsync(
        IReadOnlyList<MessageQueue> partitions,
        PublishResult published,
        CancellationToken stop
    )
    {
        foreach (var partition in partitions)
        {
            var binding = await partition.BindAsync(stop).ConfigureAwait(false);
            if (!await binding.Commands.Moves.AreSameAsync(published.Queue, binding.Id, stop).ConfigureAwait(false))
            {
                continue;
            }

            var scan = QueueQuery.Scan(binding.Id, published.Offset, count: 0);
            var answer = await binding.Commands.QueryAsync(scan, stop).ConfigureAwait(false);
            QueueFailures.ThrowUnlessOk(answer.Status, partition.Name);

            // A node of release 0.9.0 does not tell the time. Then only a message that has survived the only recovery is certain.
            var isValid =
                answer.IssuedFrom > 0 ? published.Clock >= answer.IssuedFrom : answer.Recovery.CanResume(published.Offset + 1, count: 0);
            return isValid ? binding : throw Stale($"queue '{partition.Name}' was restored or created again since that publish");
        }

        var name = PartitionNames.QueueOf(partitions[0].Name) ?? partitions[0].Name;
        throw Stale($"that publish went to another queue than the present '{name}'");

        static WetwareException Stale(string why) =>
            new(FailureReason.Conflict, $"nothing was cancelled: {why}, so its offset may be that of another message");
    }
}
