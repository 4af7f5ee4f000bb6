using System.Collections.Concurrent;
using System.Diagnostics;
using Wetware.Core;

namespace Wetware.Rpc.Tests;

/// <summary>Collects the spans of calls until it is disposed.</summary>
internal sealed class SpanCollector : IDisposable
{
    private readonly ConcurrentQueue<Activity> _ended = new();
    private readonly ActivityListener _listener;

    public SpanCollector(ActivitySamplingResult sampling = ActivitySamplingResult.AllDataAndRecorded)
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == WetwareTelemetry.Name,
            Sample = (ref _) => sampling,
            ActivityStopped = _ended.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    /// <summary>All ended spans.</summary>
    public IEnumerable<Activity> All => _ended;

    /// <summary>Waits for the given number of spans, and returns them by start time.</summary>
    public async Task<Activity[]> TakeAsync(int count)
    {
        await Eventually.TrueAsync(
            () => _ended.Count >= count,
            () => $"{count} spans were to come: {string.Join("; ", _ended.Select(Describe))}"
        );

        var spans = _ended.OrderBy(span => span.StartTimeUtc).ToArray();
        Assert.True(spans.Length == count, $"{count} spans were to come: {string.Join("; ", spans.Select(Describe))}");
        _ended.Clear();
        return spans;
    }

    /// <summary>The span of a kind that is the child of a context.</summary>
    public static Activity ChildOf(IEnumerable<Activity> spans, ActivityContext parent, ActivityKind kind) =>
        Assert.Single(spans, span => span.Kind == kind && span.ParentSpanId == parent.SpanId && span.TraceId == parent.TraceId);

    public void Dispose() => _listener.Dispose();

    private static string Describe(Activity span) => $"{span.Kind} {span.DisplayName} {span.SpanId} of {span.ParentSpanId}";
}
