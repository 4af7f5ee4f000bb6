using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Host.Tests.Queues;

public partial class TypedBatchTests(QueueNode fixture) : IClassFixture<QueueNode>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_interface_publishes_all_values_or_none()
    {
        var queue = await ((IQueueClient)fixture.Node.Session.Queues).OpenAsync(
            "words",
            new JsonPayloadSerializer<string>(Json.Default.String),
            cancellationToken: Stop
        );
        await Assert.ThrowsAnyAsync<WetwareException>(async () =>
            await queue.PublishBatchAsync([.. Enumerable.Repeat("a", 10_000)], cancellationToken: Stop)
        );
        var results = new PublishResult[2];
        await queue.PublishBatchAsync(["b", "c"], results, cancellationToken: Stop);
        Assert.Equal([0UL, 1UL], results.Select(static result => result.Offset));
        await using var first = await queue.ConsumeAsync(cancellationToken: Stop).FirstAsync(Stop);
        Assert.Equal("b", first.Value);
    }

    [JsonSerializable(typeof(string))]
    private sealed partial class Json : JsonSerializerContext;
}
