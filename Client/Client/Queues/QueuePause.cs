using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>Pauses and resumes queues.</summary>
internal static class QueuePause
{
    public static async Task SetAsync(QueueClient queues, string name, bool isPaused, CancellationToken stop)
    {
        foreach (var partition in (await queues.FindPartitionedAsync(name, stop).ConfigureAwait(false)).Partitions)
        {
            await SetAsync(partition, isPaused, stop).ConfigureAwait(false);
        }
    }

    public static async Task SetAsync(MessageQueue partition, bool isPaused, CancellationToken stop)
    {
        var command = await PlanAsync(partition, isPaused, stop).ConfigureAwait(false);
        var reply = await partition.Binding.Commands.ExecuteAsync(command, stop).ConfigureAwait(false);
        QueueFailures.ThrowUnlessOk(reply.Status, partition.Name);
    }

    /// <exception cref="WetwareException">The queue has subscribers, and is to be paused.</exception>
    public static async Task<QueueCommand> PlanAsync(MessageQueue partition, bool isPaused, CancellationToken stop)
    {
        var queue = await partition.Binding.Commands.DescribeAsync(partition.Name, stop).ConfigureAwait(false);
        if (isPaused && queue.Subscribers.Length > 0)
        {
            throw new WetwareException(FailureReason.Invalid, $"cannot pause queue '{queue.Name}': {Subscriptions.DeliversNothing(queue)}");
        }

        return QueueCommand.Pause(queue.Id, isPaused);
    }
}
