using System.Diagnostics.Metrics;
using Wetware.Core;
using Wetware.Host.Services.Queues.Local;
using Wetware.Protocol;

namespace Wetware.Host.Startup.Telemetry;

/// <summary>The metrics of queues. They describe the node's replica, which can be behind that of the leader.</summary>
internal static class QueueGauges
{
    /// <summary>Creates the instruments.</summary>
    /// <param name="nodes">The nodes of this process.</param>
    public static Instrument[] Create(Func<IEnumerable<NodeReadings>> nodes)
    {
        var meter = WetwareTelemetry.Meter;
        return
        [
            meter.CreateObservableUpDownCounter(
                "wetware.queue.messages",
                () => Read(nodes, sum => sum.States.Select(state => (state.State, (long)state.Count)), "wetware.queue.state"),
                "{message}",
                "Messages of a queue by state."
            ),
            meter.CreateObservableCounter(
                "wetware.queue.outcomes",
                () => Read(nodes, sum => sum.Outcomes.Select(outcome => (outcome.Outcome, (long)outcome.Count)), "wetware.queue.outcome"),
                "{message}",
                "What has happened to the messages of a queue."
            ),
            meter.CreateObservableUpDownCounter(
                "wetware.queue.size",
                () => Read<long>(nodes, static sum => [("", (long)sum.Stats.Bytes)]),
                "By",
                "Payloads and headers of a queue's messages."
            ),
            meter.CreateObservableUpDownCounter(
                "wetware.queue.usage",
                () =>
                    Read<long>(
                        nodes,
                        static sum => [("memory", sum.Usage.MemoryBytes), ("disk", sum.Usage.DiskBytes)],
                        "wetware.queue.medium"
                    ),
                "By",
                "What a queue takes of the node's memory and disk."
            ),
            meter.CreateObservableGauge(
                "wetware.queue.reader.lag",
                () => Read<long>(nodes, static sum => [("", sum.Usage.ReaderLag)]),
                "{message}",
                "Messages that the slowest group of a queue's readers has not committed."
            ),
            meter.CreateObservableGauge(
                "wetware.queue.oldest.age",
                () => nodes().SelectMany(static node => Read<double>(() => [node], sum => [("", sum.Age(node.Now))])),
                "s",
                "The time since the oldest message of a queue was published."
            ),
            meter.CreateObservableUpDownCounter(
                "wetware.queue.stream",
                () => Read<long>(nodes, static sum => [("", sum.Usage.IsStream ? 1 : 0)]),
                "{queue}",
                "1 for a queue with a reader group, or with a retention by age or size."
            ),
            meter.CreateObservableUpDownCounter(
                "wetware.queue.paused",
                () => Read<long>(nodes, static sum => [("", sum.Paused)]),
                "{queue}",
                "1 for a paused queue."
            ),
            meter.CreateObservableUpDownCounter(
                "wetware.queue.letters",
                () => Read<long>(nodes, static sum => [("", (long)sum.Received)]),
                "{message}",
                "Dead letters that a queue holds for other queues."
            ),
            .. OfGroups(meter, nodes),
        ];
    }

    private static Instrument[] OfGroups(Meter meter, Func<IEnumerable<NodeReadings>> nodes) =>
        [
            meter.CreateObservableUpDownCounter(
                "wetware.queue.leading",
                () => ReadGroups(nodes, static group => group.IsLeader ? 1 : 0),
                "{queue}",
                "1 on the node that leads the group of a queue."
            ),
            meter.CreateObservableGauge(
                "wetware.queue.applied",
                () => ReadGroups(nodes, static group => (long)group.Applied.Value),
                "{entry}",
                "The last entry of a queue's group that the node has applied."
            ),
        ];

    private static Measurement<long>[] ReadGroups(Func<IEnumerable<NodeReadings>> nodes, Func<GroupStatus, long> value) =>
        [
            .. nodes()
                .SelectMany(node =>
                    from queue in QueueSum.Of(node.Queues()).Take(QueueSum.NamedMax)
                    join status in node.Groups() on queue.Group equals status.Group
                    select new Measurement<long>(value(status), Tags(node, queue.Queue, "", ""))
                ),
        ];

    private static Measurement<T>[] Read<T>(
        Func<IEnumerable<NodeReadings>> nodes,
        Func<QueueSum, IEnumerable<(string Kind, T Value)>> values,
        string attribute = ""
    )
        where T : struct =>
        [
            .. from node in nodes()
            from sum in QueueSum.Of(node.Queues())
            from value in values(sum)
            select new Measurement<T>(value.Value, Tags(node, sum.Queue, attribute, value.Kind)),
        ];

    private static KeyValuePair<string, object?>[] Tags(NodeReadings node, string queue, string attribute, string kind)
    {
        var peer = node.Name;
        var name = new KeyValuePair<string, object?>("messaging.destination.name", queue);
        return kind.Length == 0 ? [peer, name] : [peer, name, new(attribute, kind)];
    }
}
