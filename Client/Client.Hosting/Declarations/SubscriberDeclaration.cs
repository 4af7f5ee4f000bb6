using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Queues;

namespace Wetware.Client.Hosting;

/// <summary>Gives a queue the subscribers that this host declares for it. It removes none. Not safe for concurrent use.</summary>
/// <param name="queues">The client.</param>
/// <param name="subscribers">They open the queues of the subscribers.</param>
internal sealed class SubscriberDeclaration(QueueClient queues, QueueReconciler[] subscribers)
{
    /// <summary>The partitions in which the last <see cref="SubscribeAsync"/> has found messages from a time without subscribers.</summary>
    private readonly List<QueueInfo> _filled = [];

    /// <summary>The warning for a host with a handler of a queue that has subscribers; null if it has none.</summary>
    public static HealthCondition? OfIdleHandler(string name, QueueInfo? first)
    {
        if (first is not { Subscribers: [var subscriber, ..] })
        {
            return null;
        }

        var message =
            $"the handler of queue '{name}' gets no new messages, because they go to its subscribers, such as '{subscriber.Name}'";
        return Warning(name, message, "declare the handler with AddSubscriber");
    }

    /// <summary>
    /// Subscribes to each partition of the source. If a subscriber has partitions too, each of the source's goes to one of them, so that
    /// message groups keep their order.
    /// </summary>
    /// <exception cref="WetwareException">A subscriber is not open or cannot subscribe, or the cluster has not answered.</exception>
    public async Task SubscribeAsync(PartitionedQueue source, CancellationToken stop)
    {
        var opened = await Task.WhenAll(subscribers.Select(subscriber => subscriber.OpenAsync(stop))).ConfigureAwait(false);
        var commands = queues.Commands.Current;
        var targets = new Dictionary<string, QueueInfo>(StringComparer.Ordinal);
        _filled.Clear();
        for (var i = 0; i < source.Partitions.Count; i++)
        {
            var partition = await commands.DescribeAsync(source.Partitions[i].Name, stop).ConfigureAwait(false);
            foreach (var subscriber in opened)
            {
                // The handle may be that of a queue which has been deleted since, so its id is not used.
                var name = subscriber.Partitions[i % subscriber.Partitions.Count].Name;
                if (!targets.TryGetValue(name, out var target))
                {
                    target = targets[name] = await commands.DescribeAsync(name, stop).ConfigureAwait(false);
                }

                await Subscriptions.AddAsync(commands, partition, target, stop).ConfigureAwait(false);
            }

            if (partition.Stats.Open > 0)
            {
                _filled.Add(partition);
            }
        }
    }

    /// <summary>Gives the subscribers the messages that <see cref="SubscribeAsync"/> has found in the source.</summary>
    /// <returns>A warning if some must wait for room; otherwise null.</returns>
    public async Task<HealthCondition?> PassOnAsync(string name, CancellationToken stop)
    {
        try
        {
            foreach (var partition in _filled)
            {
                await Subscriptions.PassOnAsync(queues.Commands.Current, partition, stop).ConfigureAwait(false);
            }

            return null;
        }
        catch (WetwareException failure) when (failure.Reason is FailureReason.Exhausted or FailureReason.Storage)
        {
            return Warning(name, $"queue '{name}' keeps messages for its subscribers: {failure.Message}", "make room; they then follow");
        }
    }

    private static HealthCondition Warning(string name, string message, string remedy) =>
        new(ConditionKind.QueueNotAsDeclared, new(default, name), message) { Severity = ConditionSeverity.Warning, Remedy = remedy };

    /// <summary>A service, keyed by the name of a source, that names the queue of one of its subscribers.</summary>
    public sealed record Declared(string Queue);

    /// <summary>A service, keyed by the name of a queue, that says that the host has a handler for that queue.</summary>
    public sealed record Handled;
}
