using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Client;

/// <summary>
/// The spans and metrics of one session's queue commands: publish, lease, ack and others, each including all its retries.
/// Safe for concurrent use.
/// </summary>
internal sealed class QueueTelemetry
{
    /// <summary>The number of queues whose names are remembered. The spans and metrics of further queues do not contain a name.</summary>
    private const int NamesMax = 1_024;

    private readonly ConcurrentDictionary<QueueId, string> _names = new();
    private readonly QueueLabels _publisherLabels = new();

    /// <summary>
    /// The metric labels of consumed queues. They have a limit of their own on distinct labels, so that publishing to many queues does not
    /// use up the labels that consumers need.
    /// </summary>
    public QueueLabels ConsumerLabels { get; } = new();

    public static bool CountsConsumed => Consumed.Enabled;

    private static Histogram<double> Duration { get; } =
        WetwareTelemetry.Meter.CreateHistogram(
            "messaging.client.operation.duration",
            "s",
            "Duration of commands to the queues, including retries.",
            tags: null,
            WetwareTelemetry.Seconds
        );

    private static Counter<long> Sent { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>("messaging.client.sent.messages", "{message}", "Messages published to queues.");

    private static Counter<long> Consumed { get; } =
        WetwareTelemetry.Meter.CreateCounter<long>(
            "messaging.client.consumed.messages",
            "{message}",
            "Messages that consumers have got from queues."
        );

    private static bool IsWatched => WetwareTelemetry.Activities.HasListeners() || Duration.Enabled || Sent.Enabled || Consumed.Enabled;

    /// <summary>Returns the telemetry name of a command; null if such commands are not measured, or telemetry has no listener.</summary>
    public static QueueOperationName? NameIfWatched(PooledCommand command) => IsWatched ? QueueOperationName.Of(command) : null;

    /// <summary>Remembers the name of a queue for its spans and metrics.</summary>
    public void LearnName(QueueId queue, string name)
    {
        if (!_names.ContainsKey(queue) && _names.Count < NamesMax)
        {
            _names[queue] = name;
        }
    }

    /// <summary>Counts a message that a consumer hands to the application.</summary>
    public void CountConsumed(QueueId queue) => Count(Consumed, QueueOperationName.OfLease(queue), messages: 1, error: null);

    /// <summary>Records a command that has got its reply.</summary>
    public void End(in QueueOperationName operation, Activity? span, long started, PooledCommand command, QueueStatus status)
    {
        Describe(span, operation, command);
        string? error = null;
        if (status != QueueStatus.Ok)
        {
            error = SpanErrors.Word(status);
            span.Fail(error);
        }

        Count(Sent, operation, operation.Sent, error);

        // A consumer may return its messages unseen, so it counts each when the application gets it.
        if (command.Given is not { IsOfConsumer: true })
        {
            Count(Consumed, operation, command.Messages, error);
        }

        Duration.Record(Stopwatch.GetElapsedTime(started).TotalSeconds, Tags(operation, error));
    }

    /// <summary>Records a command that has ended without a reply.</summary>
    public void Fail(in QueueOperationName operation, Activity? span, long started, Exception failure)
    {
        var error = SpanErrors.Word(failure);
        span.Fail(error, failure.Message);
        Count(Sent, operation, operation.Sent, error);
        Duration.Record(Stopwatch.GetElapsedTime(started).TotalSeconds, Tags(operation, error));
    }

    /// <summary>Starts the span of a command; null if nobody listens.</summary>
    public Activity? Begin(in QueueOperationName operation)
    {
        if (!WetwareTelemetry.Activities.HasListeners())
        {
            return null;
        }

        var queue = _names.GetValueOrDefault(operation.Queue);
        var span = WetwareTelemetry.Activities.StartActivity(queue is null ? operation.Name : $"{operation.Name} {queue}", operation.Kind);
        if (span is { IsAllDataRequested: true })
        {
            span.SetTag("messaging.system", "wetware.queue");
            span.SetTag("messaging.operation.name", operation.Name);
            span.SetTag("messaging.operation.type", operation.Type);
            span.SetTag("messaging.destination.name", queue);
        }

        return span;
    }

    private static void Describe(Activity? span, in QueueOperationName operation, PooledCommand command)
    {
        if (span is not { IsAllDataRequested: true })
        {
            return;
        }

        if (operation is { Name: "publish", Sent: 1 } && command.Outcomes is [{ Outcome: OperationOutcome.Done } only])
        {
            span.SetTag("messaging.message.id", only.Offset.ToString(CultureInfo.InvariantCulture));
        }
        else if (operation.Sent > 1 || operation.Type == "receive")
        {
            span.SetTag("messaging.batch.message_count", Math.Max(operation.Sent, command.Messages));
        }
    }

    private void Count(Counter<long> counter, in QueueOperationName operation, int messages, string? error)
    {
        if (messages > 0)
        {
            counter.Add(messages, Tags(operation, error));
        }
    }

    private TagList Tags(in QueueOperationName operation, string? error)
    {
        var tags = new TagList { { "messaging.system", "wetware.queue" }, { "messaging.operation.name", operation.Name } };
        if (operation.Queue.Value != 0)
        {
            var labels = operation.Sent > 0 ? _publisherLabels : ConsumerLabels;
            tags.Add("messaging.destination.name", labels.Of(_names.GetValueOrDefault(operation.Queue)));
        }

        if (error is not null)
        {
            tags.Add("error.type", error);
        }

        return tags;
    }
}
