using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using Wetware.Core;

namespace Wetware.Client;

/// <summary>The span and the duration of one call of a handler, in OpenTelemetry's messaging conventions.</summary>
internal readonly struct HandlerTelemetry
{
    private readonly Activity? _span;
    private readonly long _started;

    /// <summary>The queue's name as a metric tag; null if the duration has no listener.</summary>
    private readonly string? _queue;

    public HandlerTelemetry(Lease lease)
    {
        if (Duration.Enabled)
        {
            _queue = lease.Binding.ConsumerLabel;
            _started = Stopwatch.GetTimestamp();
        }

        _span = WetwareTelemetry.Activities.HasListeners() || lease.MayHaveTrace ? StartSpan(lease) : null;
        if (_span is { IsAllDataRequested: true })
        {
            _span.SetTag("messaging.system", "wetware.queue");
            _span.SetTag("messaging.operation.name", "process");
            _span.SetTag("messaging.operation.type", "process");
            _span.SetTag("messaging.destination.name", lease.Queue.Name);
            _span.SetTag("messaging.message.id", lease.Offset.ToString(CultureInfo.InvariantCulture));
        }
    }

    private static Histogram<double> Duration { get; } =
        WetwareTelemetry.Meter.CreateHistogram(
            "messaging.process.duration",
            "s",
            "Duration of the handlers of queue messages.",
            tags: null,
            WetwareTelemetry.Seconds
        );

    public void End(Exception? failure)
    {
        var tags = new TagList { { "messaging.system", "wetware.queue" }, { "messaging.operation.name", "process" } };
        if (failure is not null)
        {
            tags.Add("error.type", SpanErrors.Word(failure));
            _span.Fail(SpanErrors.Word(failure), ExceptionText.MessageOf(failure));
        }

        _span?.Dispose();
        if (_queue is not null)
        {
            tags.Add("messaging.destination.name", _queue);
            Duration.Record(Stopwatch.GetElapsedTime(_started).TotalSeconds, tags);
        }
    }

    /// <summary>
    /// The span continues the trace of the publisher. It also links to the publisher's span, as OpenTelemetry's conventions require.
    /// </summary>
    private static Activity? StartSpan(Lease lease)
    {
        var headers = lease.TraceCarrier;
        var publisher = TraceHeaders.ContextOf(headers);
        ActivityLink[]? links = publisher == default ? null : [new(publisher)];
        var span = WetwareTelemetry.Activities.StartActivity($"process {lease.QueueName}", ActivityKind.Consumer, publisher, links: links);
        if (span is null && publisher != default)
        {
            // Nobody records this span, but the handler's own spans and logs stay in the trace.
            span = new Activity($"process {lease.QueueName}") { TraceStateString = publisher.TraceState }
                .SetParentId(publisher.TraceId, publisher.SpanId, publisher.TraceFlags)
                .Start();
        }

        foreach (var (name, value) in TraceHeaders.BaggageOf(headers))
        {
            span?.AddBaggage(name, value);
        }

        return span;
    }
}
