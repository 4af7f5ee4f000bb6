using Wetware.Protocol.Health;

namespace Wetware.Client.Hosting;

/// <summary>A recurring publish, a subscriber or a filled queue that was declared, but not by this host.</summary>
/// <param name="Key">The key of its record.</param>
/// <param name="Condition">What to report if no other host declares it either.</param>
/// <param name="Acked">The acks of a queue. While they grow, something consumes it, and its messages are not stranded.</param>
internal sealed record Leftover(string Key, HealthCondition Condition, long Acked)
{
    public static async Task<List<Leftover>> FindAsync(WetwareSession session, ICollection<string> keys, CancellationToken stop)
    {
        List<Leftover> found = [];
        if (keys.Any(static key => key.StartsWith(RecurringDeclaration.Prefix, StringComparison.Ordinal)))
        {
            found.AddRange(
                (await session.Recurring.ListAsync(stop).ConfigureAwait(false)).Select(static job => OfJob(job.Definition.Name))
            );
        }

        if (keys.Any(static key => !key.StartsWith(RecurringDeclaration.Prefix, StringComparison.Ordinal)))
        {
            var queues = await QueueLister.ListStaleAsync(session.Queues.Commands.Current, stop).ConfigureAwait(false);
            var sources = (
                from source in queues
                from subscriber in source.Subscribers
                select (Source: WholeName(source.Name), Subscriber: WholeName(subscriber.Name))
            ).ToLookup(static pair => pair.Subscriber, static pair => pair.Source, StringComparer.Ordinal);
            foreach (
                var queue in queues.Where(static one => one.IsAvailable).GroupBy(static one => WholeName(one.Name), StringComparer.Ordinal)
            )
            {
                var messages = queue.Sum(static one => (long)(one.Stats.Open + one.DeadLetterCount));
                var acked = queue.Sum(static one => (long)one.Stats.Acked);
                if (sources[queue.Key].FirstOrDefault() is { } source)
                {
                    found.Add(OfSubscriber(queue.Key, source, acked));
                }
                else if (messages > 0)
                {
                    found.Add(OfQueue(queue.Key, messages, acked));
                }
            }
        }

        return found.FindAll(one => keys.Contains(one.Key));
    }

    private static string WholeName(string partition) => PartitionNames.QueueOf(partition) ?? partition;

    private static Leftover OfSubscriber(string name, string source, long acked) =>
        Of(
            QueueOwners.KeyOf(name),
            name,
            $"queue '{name}' still subscribes to '{source}'",
            $"if its application has gone for good, end that with 'ww queue unsubscribe {source} {name}'",
            acked
        );

    private static Leftover OfJob(string name) =>
        Of(
            RecurringDeclaration.Prefix + name,
            name,
            $"recurring publish '{name}' still exists",
            $"remove it with 'ww recurring rm {name}'",
            acked: 0
        );

    private static Leftover OfQueue(string name, long messages, long acked) =>
        Of(
            QueueOwners.KeyOf(name),
            name,
            $"queue '{name}' has {messages} {(messages == 1 ? "message" : "messages")}",
            $"declare it with a handler until it is empty, or delete it with 'ww queue rm {name}'",
            acked
        );

    private static Leftover Of(string key, string name, string fact, string remedy, long acked) =>
        new(
            key,
            new(ConditionKind.NoLongerDeclared, new(default, name), $"{fact}, but no running build declares it")
            {
                Remedy = $"{remedy}; to keep it as it is, run 'ww kv rm {key}'",
            },
            acked
        );
}
