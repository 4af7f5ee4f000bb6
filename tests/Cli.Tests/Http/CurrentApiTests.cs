using Wetware.Core;

namespace Wetware.Cli.Tests.Http;

[Long]
public sealed class CurrentApiTests(ApiCluster cluster) : ApiTests(cluster), IClassFixture<ApiCluster>
{
    [Fact]
    public async Task The_accepted_limit_refuses_a_whole_batch_and_is_not_remembered()
    {
        var queue = await Session.Queues.OpenAsync("capped", new(AcceptedMax: 1));
        await A.ExpectAsync(429, """POST /queues/capped/batch {"messages":[{"text":"a"},{"text":"b"}]}""");
        foreach (var key in (string?[])[null, "batch"])
        {
            var batch = queue.PublishBatchAsync(new ReadOnlyMemory<byte>[2], options: new() { IdempotencyKey = key }).AsTask();
            Assert.Equal(FailureReason.Exhausted, (await Assert.ThrowsAsync<WetwareException>(() => batch)).Reason);
        }

        await A.ExpectAsync(201, "POST /queues/capped/messages a");
        await A.ExpectAsync(429, "POST /queues/capped/messages b", "Idempotency-Key: capped");
        await A.ExpectAsync(200, """PATCH /queues/capped {"accepted":2}""");
        await B.ExpectAsync(201, "POST /queues/capped/messages b", "Idempotency-Key: capped");
    }
}
