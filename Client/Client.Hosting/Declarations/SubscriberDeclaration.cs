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

    /// <summary>The warning for a handler of a queue that has had subscribers since before cluster level 11; null if it has none.</summary>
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

    /// <summary>Lets the subscribers open their queues, which inherit from the source.</summary>
    public void Announce(PartitionedQueue source) => Array.ForEach(subscribers, subscriber => subscriber.Inheritance!.Follow(source));

    /// <summary>
    /// Subscribes to each partition of the source. If a subscriber has partitions too, each of the source's goes to one of them, so that
    /// message groups keep their order.
    /// </summary>
    /// <exception cref="WetwareException">A subscriber is not open or cannot subscribe, or the cluster has not answered.</exception>
    public async Task SubscribeAsync(PartitionedQueue source, CancellationToken stop)
    {
        Announce(source);
        var opened = await Task.WhenAll(subscribers.Select(subscriber => subscriber.OpenAsync(stop))).ConfigureAwait(false);
        var commands = queues.Commands.Current;
        var targets = new Dictionary<string, QueueInfo>(StringComparer.Ordinal);
        List<(QueueInfo Source, QueueInfo[] Subscribers)> all = [];
        for (var i = 0; i < source.Partitions.Count; i++)
        {
            var partition = await commands.DescribeAsync(source.Partitions[i].Name, stop).ConfigureAwait(false);
            List<QueueInfo> fed = [];
            foreach (var subscriber in opened)
            {
                // The handle may be that of a queue which has been deleted since, so its id is not used.
                var name = subscriber.Partitions[i % subscriber.Partitions.Count].Name;
                if (!targets.TryGetValue(name, out var target))
                {
                    target = targets[name] = await commands.DescribeAsync(name, stop).ConfigureAwait(false);
                }

                if (subscriber.Partitions.Count > source.Partitions.Count && !Subscriptions.NamesOf(partition).Contains(name))
                {
                    throw new WetwareException(
                        FailureReason.Invalid,
                        $"subscriber '{subscriber.Name}' has {subscriber.Partitions.Count} partitions, and its source only "
                            + $"{source.Partitions.Count}, so some would get nothing; delete it with 'ww queue rm {subscriber.Name}' and "
                            + "start again, or give the source as many"
                    );
                }

                fed.Add(target);
            }

            all.Add((partition, [.. fed]));
        }

        await Subscriptions.AddAsync(queues.Commands, all, stop).ConfigureAwait(false);
        _filled.Clear();
        _filled.AddRange(all.Select(static one => one.Source).Where(static partition => partition.Stats.Open > 0));
    }

    /// <summary>
    /// Gives the subscribers the messages that <see cref="SubscribeAsync"/> has found in the source. From cluster level 11 on, its leader
    /// does that too, but cannot tell this host what is full.
    /// </summary>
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
