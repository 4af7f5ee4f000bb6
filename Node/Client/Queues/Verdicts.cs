using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>The calls that end a message, or its wait, before its delivery or its limit on attempts would.</summary>
internal static class Verdicts
{
    /// <summary>The shortest postponement. A provider that answers "Retry-After: 0" must not make its caller spin.</summary>
    public static readonly TimeSpan PostponementMin = TimeSpan.FromSeconds(1);

    /// <exception cref="WetwareException">The queue's placement group is below the level of verdicts.</exception>
    public static async ValueTask RequireAsync(QueueBinding binding, string what, CancellationToken stop)
    {
        // The level of the last reply can be out of date, so the group is asked before the call is refused.
        if (binding.Sender.Level >= FeatureLevel.Verdicts)
        {
            return;
        }

        var queue = await binding.Commands.DescribeAsync(binding.Queue.Name, stop).ConfigureAwait(false);
        if (queue.Level < FeatureLevel.Verdicts)
        {
            throw Unsupported(what);
        }
    }

    /// <summary>Sends an operation on a message that nobody has leased. Returns false if the message is not in the state that it needs.</summary>
    public static async Task<bool> TryAsync(
        MessageQueue queue,
        Func<QueueId, QueueOperation> operation,
        string what,
        CancellationToken stop
    )
    {
        var binding = await queue.BindAsync(stop).ConfigureAwait(false);
        await RequireAsync(binding, what, stop).ConfigureAwait(false);
        var reply = await binding.Commands.ExecuteAsync(QueueCommand.Transact(operation(binding.Id)), stop).ConfigureAwait(false);
        if (reply.Status == QueueStatus.NotDead)
        {
            return false;
        }

        QueueFailures.ThrowUnlessOk(reply.Status, queue.Name);
        return true;
    }

    /// <inheritdoc cref="IMessageQueue{T}.CancelAsync"/>
    public static Task<bool> CancelAsync(MessageQueue queue, PublishResult published, CancellationToken stop)
    {
        if (published.Outcome != PublishOutcome.Accepted)
        {
            throw new ArgumentException(
                $"the publish has the outcome {published.Outcome}, so its offset names no message of its own",
                nameof(published)
            );
        }

        return TryAsync(queue, id => QueueOperation.Drop(id, published.Offset) with { Cancels = true }, "cancelling a message", stop);
    }

    public static WetwareException Unsupported(string what) =>
        new(FailureReason.Unsupported, $"{what} needs cluster level {FeatureLevel.Verdicts}; see 'ww upgrade finalize'");
}
