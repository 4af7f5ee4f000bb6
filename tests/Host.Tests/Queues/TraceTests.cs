using System.Diagnostics;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Tests.Machines;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

/// <summary>Traces through queues. A listener hears the whole process, so these run alone.</summary>
[Collection(nameof(MachineTelemetryTests))]
public class TraceTests(QueueNode fixture) : IClassFixture<QueueNode>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private WetwareSession Session => fixture.Node.Session;

    [Theory]
    [InlineData("plain")]
    [InlineData("headers")]
    [InlineData("idempotent")]
    public async Task A_handler_continues_the_trace_of_the_publisher(string way)
    {
        using var listener = Listen(static _ => { });
        var queue = await Session.Queues.OpenAsync(way, cancellationToken: Stop);
        var options = new PublishOptions
        {
            Headers = way == "headers" ? new Dictionary<string, string> { ["own"] = "kept" } : null,
            IdempotencyKey = way == "idempotent" ? "a" : null,
        };
        var request = await PublishAsync(queue, 1, options);

        // A retry from another trace still counts as the same request.
        await PublishAsync(queue, 1, options);
        Activity? span = null;
        string? own = null;
        using var done = new CancellationTokenSource();
        await queue.ProcessAsync(HandleAsync, null, done.Token);
        Assert.Equal((request.TraceId, "acme", way == "headers" ? "kept" : null), (span!.TraceId, span.GetBaggageItem("tenant"), own));
        Assert.Equal(span.ParentSpanId, Assert.Single(span.Links).Context.SpanId);

        async ValueTask HandleAsync(QueueMessage message, CancellationToken _)
        {
            span = Activity.Current;
            own = message.Headers.GetValueOrDefault("own");
            await done.CancelAsync();
        }
    }

    [Fact]
    public async Task A_trace_needs_no_listener_and_an_untraced_web_request_adds_no_header()
    {
        var queue = await Session.Queues.OpenAsync("unheard", cancellationToken: Stop);
        var request = await PublishAsync(queue, 1, default);
        using (new Activity("Microsoft.AspNetCore.Hosting.HttpRequestIn").Start())
        {
            await queue.PublishAsync(new byte[1], default, Stop);
        }

        var seen = new List<(ActivityTraceId? Trace, string? Tenant, bool HasHeaders)>();
        using var done = new CancellationTokenSource();
        await queue.ProcessAsync(HandleAsync, null, done.Token);
        Assert.Equal([(request.TraceId, "acme", true), (null, null, false)], seen);

        async ValueTask HandleAsync(QueueMessage message, CancellationToken _)
        {
            seen.Add((Activity.Current?.TraceId, Activity.Current?.GetBaggageItem("tenant"), message.Headers.Count > 0));
            if (seen.Count == 2)
            {
                await done.CancelAsync();
            }
        }
    }

    [Fact]
    public async Task A_context_neither_replaces_the_publishers_nor_makes_a_message_too_large()
    {
        using var listener = Listen(static _ => { });
        var small = await Session.Queues.OpenAsync("small", new() { BytesMax = 4_000 }, Stop);
        await PublishAsync(small, 4_000, default);
        await small.PurgeAsync(Stop);
        await PublishAsync(small, 1, new() { Headers = new Dictionary<string, string> { ["traceparent"] = "garbage" } });
        await using var lease = await small.ConsumeAsync(cancellationToken: Stop).FirstAsync(Stop);
        Assert.Equal(("garbage", default), (Assert.Single(lease.Headers).Value, lease.TraceContext));
    }

    [Fact]
    public async Task Recorded_commands_share_a_batch_that_links_to_them()
    {
        var queue = await Session.Queues.OpenAsync("batched", cancellationToken: Stop);
        var batch = new TaskCompletionSource<Activity>();
        using var listener = Listen(span => _ = span.OperationName == "batch" && span.Links.Count() == 9 && batch.TrySetResult(span));
        var gate = new TaskCompletionSource();
        var sender = ScriptedTarget.Sender(async command =>
        {
            await gate.Task;
            return await new QueueRoute(Session.Queues.Commands.Current.Session).ProposeAsync(
                queue.Group,
                command,
                PooledBuffer.Rent(),
                Stop
            );
        });
        var sending = Enumerable
            .Range(0, 10)
            .Select(async _ =>
            {
                using var request = StartRequest();
                await sender.ExecuteAsync(QueueCommand.Transact(QueueOperation.Enqueue(queue.Id, new byte[1])), Stop);
                return request.TraceId;
            })
            .ToArray();
        gate.SetResult();
        var traces = await Task.WhenAll(sending);
        Assert.True(batch.Task.IsCompleted);
        Assert.Equal(traces[1..], (await batch.Task).Links.Select(static link => link.Context.TraceId));
    }

    private static Activity StartRequest() =>
        new Activity("request") { ActivityTraceFlags = ActivityTraceFlags.Recorded }
            .AddBaggage("tenant", "acme")
            .Start();

    private static async Task<Activity> PublishAsync(MessageQueue queue, int bytes, PublishOptions options)
    {
        using var request = StartRequest();
        await queue.PublishAsync(new byte[bytes], options, Stop);
        return request;
    }

    private static ActivityListener Listen(Action<Activity> stopped)
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == WetwareTelemetry.Name,
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = stopped,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }
}
