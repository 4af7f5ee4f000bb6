using System.Diagnostics;
using System.Text;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Queues;

/// <summary>Runs (many publishes in one operation) on their way from a real client to a real node.</summary>
[Simulated]
public partial class PublishedRunTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private static ReadOnlyMemory<byte>[] Batch => ["first"u8.ToArray(), "second"u8.ToArray()];

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_run_with_a_flipped_bit_is_refused_whole(int damaged)
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await cluster.Session.Queues.OpenAsync("runs", cancellationToken: Stop);
        var route = RecordingRoute.Install(queue);
        route.Damage = bytes => bytes[bytes.AsSpan().IndexOf(Batch[damaged].Span)] ^= 1;

        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => queue.PublishBatchAsync(Batch, cancellationToken: Stop).AsTask());

        Assert.Equal(FailureReason.Invalid, refusal.Reason);
        Assert.Equal($"message {damaged} of a run does not match its checksum; nothing was published", refusal.Message);
        route.Damage = null;
        await PublishToEmptyQueueAsync(queue);
        Assert.Equal(["Run of 2: Ok"], route.Committed);
    }

    [Fact]
    public async Task A_run_with_an_oversize_message_is_refused_whole()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var queue = await cluster.Session.Queues.OpenAsync("runs", cancellationToken: Stop);
        var route = RecordingRoute.Install(queue);

        // PublishBatchAsync would refuse the message without sending it.
        var small = QueueOperation.Enqueue(queue.Id, new byte[1]);
        var oversize = QueueOperation.Enqueue(queue.Id, new byte[QueueLimits.PayloadBytesMax + 1]);
        var command = PooledCommand.Of(QueueCommand.Transact(small, oversize));
        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() =>
            queue.SubmitAsync(queue.Binding, command, owner: null, results: default, Stop).AsTask()
        );

        Assert.Contains("message of a run has 8,388,609 bytes", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(ExceededLimit.Of(QueueLimits.PayloadBytesMax), refusal.Limit);
        await PublishToEmptyQueueAsync(queue);
        Assert.Equal(["Run of 2: Ok"], route.Committed);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task Typed_messages_form_one_run_with_their_headers_and_trace_context(bool hasHeaders, bool isTraced)
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var serializer = new JsonPayloadSerializer<string>(RunJson.Default.String);
        var queue = await cluster.Session.Queues.OpenAsync("runs", serializer, cancellationToken: Stop);
        var route = RecordingRoute.Install(queue.Messages);
        var options = new PublishOptions { Headers = hasHeaders ? new Dictionary<string, string> { ["own"] = "kept" } : null };
        using var request = isTraced ? new Activity("request") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start() : null;

        await queue.PublishBatchAsync(["a", "bb", "ccc"], options: options, cancellationToken: Stop);

        Assert.Equal(["Run of 3: Ok"], route.Committed);
        var stored = await queue.Messages.ScanAsync(cancellationToken: Stop).ToListAsync(Stop);
        Assert.Equal(["a", "bb", "ccc"], stored.Select(message => serializer.Deserialize(message.Payload.Span)));
        foreach (var message in stored)
        {
            var headers = HeaderCodec.Decode(message.Headers);
            Assert.Equal(hasHeaders ? "kept" : null, headers.GetValueOrDefault("own"));
            Assert.Equal(request?.TraceId ?? default, TraceHeaders.ContextOf(headers).TraceId);
        }
    }

    /// <summary>Checks that a queue has never accepted a message, and then that it stores a batch exactly once.</summary>
    private static async Task PublishToEmptyQueueAsync(MessageQueue queue)
    {
        Assert.Equal(0UL, (await queue.StatsAsync(Stop)).Accepted);
        var results = new PublishResult[2];

        await queue.PublishBatchAsync(Batch, results, cancellationToken: Stop);

        Assert.Equal([0UL, 1UL], results.Select(static result => result.Offset));
        var stored = await queue.ScanAsync(cancellationToken: Stop).ToListAsync(Stop);
        Assert.Equal(["first", "second"], stored.Select(static message => Encoding.UTF8.GetString(message.Payload.Span)));
    }

    [JsonSerializable(typeof(string))]
    private sealed partial class RunJson : JsonSerializerContext;
}
