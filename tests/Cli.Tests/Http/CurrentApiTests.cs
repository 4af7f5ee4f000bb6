using Wetware.Core;

namespace Wetware.Cli.Tests.Http;

[Long]
public sealed class CurrentApiTests(ApiCluster cluster) : ApiTests(cluster), IClassFixture<ApiCluster>
{
    [Fact]
    public async Task Limits_on_leases_hold_for_consumers_at_different_nodes()
    {
        await A.ExpectAsync(400, """PUT /queues/limited {"ratePeriod":"1h"}""");
        await A.ExpectAsync(200, """PUT /queues/limited {"rate":1,"ratePeriod":"1h"}""");
        for (var i = 0; i < 3; i++)
        {
            await A.ExpectAsync(201, "POST /queues/limited/messages x");
        }

        Assert.Equal(1, await ReceiveAsync(A));
        Assert.Equal(0, await ReceiveAsync(B));
        await A.ExpectAsync(200, """PATCH /queues/limited {"rate":null,"concurrency":2}""", "Idempotency-Key: limited");
        Assert.Equal(1, await ReceiveAsync(B));
        Assert.Equal(0, await ReceiveAsync(A));

        static async Task<int> ReceiveAsync(ApiApp user) =>
            (await user.ExpectAsync(200, "POST /queues/limited/receive?wait=100ms"))["messages"].AsArray().Count;
    }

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

    [Fact]
    public async Task A_queue_is_paused_and_some_or_all_of_its_dead_letters_are_retried_or_dropped()
    {
        await Session.Queues.OpenAsync("unpaid");
        var bills = await Session.Queues.OpenAsync("bills", new(AttemptsMax: 1) { DeadLetters = "unpaid" });
        await bills.PublishBatchAsync(new ReadOnlyMemory<byte>[8]);
        var held = await bills.ConsumeAsync(new() { Prefetch = 8 }).Take(8).ToArrayAsync();
        foreach (var lease in held[..7])
        {
            await lease.FailAsync("declined");
        }

        await A.ExpectAsync(204, "POST /queues/bills/pause", "Idempotency-Key: pause bills");
        await held[7].FailAsync("spared");
        var summary = await B.ExpectAsync(200, "GET /queues/bills");
        Assert.Equal((true, 7, 1), ((bool)summary["paused"], (int)summary["dead"], (int)summary["retrying"]));
        Assert.Equal("spared", (string?)(await A.ExpectAsync(200, "GET /queues/bills/retries"))["messages"][0]!["retry"]!["error"]);
        Assert.Equal(5, (int)(await A.ExpectAsync(200, "GET /queues/bills/dead?skip=5&limit=1"))["messages"][0]!["offset"]!);

        await A.ExpectAsync(404, "POST /queues/bills/dead/retry?offsets=0,99", "Idempotency-Key: wrong offset");
        await A.ExpectAsync(400, "POST /queues/bills/dead/drop");
        await A.ExpectAsync(400, "POST /queues/bills/dead/drop?offsets=");
        Assert.Equal(2, (int)(await OnceAsync(200, "POST /queues/bills/dead/retry?offsets=0,2"))["retried"]);
        Assert.Equal(2, (int)(await A.ExpectAsync(200, "POST /queues/bills/dead/drop?offsets=1,3"))["removed"]);
        Assert.Equal(3, (int)(await A.ExpectAsync(200, "POST /queues/bills/dead/drop?all", "Idempotency-Key: all"))["removed"]);
        Assert.Equal(3, (int)(await B.ExpectAsync(200, "POST /queues/bills/dead/drop?all", "Idempotency-Key: all"))["removed"]);

        await A.ExpectAsync(204, "POST /queues/bills/resume");
        await B.ExpectAsync(204, "POST /queues/bills/pause", "Idempotency-Key: pause bills");
        Assert.False((await Session.Queues.DescribeAsync("bills")).IsPaused);
    }

    [Fact]
    public async Task Pending_retries_of_a_partition_are_run_now_or_given_up_once()
    {
        var queue = (await Session.Queues.OpenPartitionedAsync("pending", 2)).Partitions[1];
        await queue.PublishBatchAsync(new ReadOnlyMemory<byte>[3]);
        foreach (var lease in await queue.ConsumeAsync(new() { Prefetch = 3 }).Take(3).ToArrayAsync())
        {
            await lease.FailAsync("declined", TimeSpan.FromHours(1));
        }

        await A.ExpectAsync(400, "POST /queues/pending/retries/run?partition=2");
        await A.ExpectAsync(400, "POST /queues/pending/retries/run?offsets=0");
        var refusal = await A.ExpectAsync(404, "POST /queues/pending/retries/give-up?partition=2&offsets=0,9", "Idempotency-Key: nine");
        Assert.StartsWith("message 9 of queue 'pending#2of2' awaits no retry", (string?)refusal["detail"], StringComparison.Ordinal);
        Assert.Equal(3UL, (await queue.StatsAsync()).Delayed);

        await A.ExpectAsync(204, "POST /queues/pending/retries/run?partition=2&offsets=0");
        await OnceAsync(204, "POST /queues/pending/retries/give-up?partition=2&offsets=1,2");
        await B.ExpectAsync(404, "POST /queues/pending/retries/give-up?partition=2&offsets=1");
        Assert.True(await queue.StatsAsync() is { Ready: 1, Delayed: 0, Dead: 2 });
    }

    [Fact]
    public async Task A_consumer_postpones_a_message_without_an_attempt_and_then_rejects_it()
    {
        var queue = await Session.Queues.OpenAsync("judged", new(AttemptsMax: 5));
        await queue.PublishAsync(new byte[1]);
        await OnceAsync(204, $"POST /receipts/{await ReceiveAsync()}/postpone?delay=1h");
        var retry = (await Session.Queues.DeadLettersOf(queue).ListPendingRetriesAsync().SingleAsync()).Retry!;
        Assert.Equal("postponed by its consumer", retry.Error);
        Assert.InRange(retry.Due!.Value - retry.Time, TimeSpan.FromMinutes(59), TimeSpan.FromMinutes(61));
        await A.ExpectAsync(204, "POST /queues/judged/retries/run?offsets=0");

        // The clocks in the replies are the cluster's, so a slow test cannot shorten the difference.
        var receipt = await ReceiveAsync();
        var before = await ClockAsync();
        await A.ExpectAsync(204, $"POST /receipts/{receipt}/postpone?delay=0s");
        receipt = await ReceiveAsync();
        Assert.InRange(await ClockAsync() - before, 1_000UL, ulong.MaxValue);

        await OnceAsync(204, $"POST /receipts/{receipt}/reject?error=gone");
        await B.ExpectAsync(409, $"POST /receipts/{receipt}/reject");
        Assert.True((await Session.Queues.DeadLettersOf(queue).ListAsync().SingleAsync()).DeadLetter is { Attempts: 1, Error: "gone" });

        async Task<string> ReceiveAsync() =>
            (string)(await B.ExpectAsync(200, "POST /queues/judged/receive?wait=20s&visibility=1h"))["messages"][0]!["receipt"]!;

        async Task<ulong> ClockAsync() => (await Session.Queues.Commands.QueryAsync(Protocol.Queues.QueueQuery.Stats(queue.Id))).Clock;
    }

    [Fact]
    public async Task A_recurring_publish_is_set_paused_and_triggered_once()
    {
        var queue = await Session.Queues.OpenAsync("yearly");
        var refusal = await A.ExpectAsync(400, """PUT /recurring/a%2Fb {"queue":"yearly","cron":"0 0 1 13 *","text":"x"}""");
        Assert.Contains("position 7", (string?)refusal["detail"], StringComparison.Ordinal);
        const string Set = """PUT /recurring/a%2Fb {"queue":"yearly","cron":"@yearly","missed":"skip","text":"x"}""";
        Assert.EndsWith("-01-01T00:00:00.000Z", (string?)(await A.ExpectAsync(200, Set))["next"], StringComparison.Ordinal);
        await B.ExpectAsync(200, "POST /recurring/a%2Fb/pause", "Idempotency-Key: pause");
        Assert.True((bool)(await A.ExpectAsync(200, "GET /recurring"))["recurring"][0]!["paused"]!);
        await A.ExpectAsync(200, "POST /recurring/a%2Fb/resume");
        await A.ExpectAsync(200, "POST /recurring/a%2Fb/pause", "Idempotency-Key: pause");
        Assert.False((bool)(await B.ExpectAsync(200, "GET /recurring/a%2Fb"))["paused"]);

        await A.ExpectAsync(200, "POST /recurring/a%2Fb/trigger", "Idempotency-Key: trigger");
        await B.ExpectAsync(200, "POST /recurring/a%2Fb/trigger", "Idempotency-Key: trigger");
        Assert.Equal(1UL, (await queue.StatsAsync()).Ready);
        await A.ExpectAsync(204, "DELETE /recurring/a%2Fb");
        await B.ExpectAsync(404, "POST /recurring/a%2Fb/trigger");
    }

    [Theory]
    [InlineData("stay", "")]
    [InlineData("move", ",\"deadLetters\":\"letters\"")]
    public async Task A_request_that_manages_a_queue_is_one_commit_with_its_key(string name, string settings)
    {
        // No leases of other tests expire in this cluster.
        await using var own = new ApiCluster();
        await own.InitializeAsync();
        await own.A.ExpectAsync(200, "POST /machines/length/commands x");
        await own.A.ExpectAsync(200, "PUT /queues/letters");
        var (path, answers, commits) = ($"/queues/{name}", new List<(string Line, Answer First)>(), new List<ulong>());
        var create = $$"""PUT {{path}} {"attempts":2{{settings}}}""";
        Assert.Equal((await CommitAsync(200, create)).Text, (await own.A.ExpectAsync(200, create)).Text);
        Assert.Equal(
            (await CommitAsync(200, $$"""PATCH {{path}} {"attempts":1}""")).Text,
            (await own.A.ExpectAsync(200, $"GET {path}")).Text
        );
        for (var i = 0; i < 4; i++)
        {
            await own.A.ExpectAsync(201, $"POST {path}/messages x");
            await own.A.ExpectAsync(
                204,
                $"POST /receipts/{(await own.A.ExpectAsync(200, $"POST {path}/receive"))["messages"][0]!["receipt"]}/nack"
            );
        }

        await CommitAsync(204, $"DELETE {path}/dead/0");
        await CommitAsync(404, $"DELETE {path}/dead/9");
        Assert.Equal(1, (int)(await CommitAsync(200, $"POST {path}/dead/retry?offset=2"))["retried"]);
        Assert.Equal(2, (int)(await CommitAsync(200, $"POST {path}/dead/retry"))["retried"]);
        Assert.Equal(3, (int)(await CommitAsync(200, $"POST {path}/purge"))["removed"]);
        await CommitAsync(204, $"DELETE {path}");
        Assert.All(commits, static count => Assert.Equal(1UL, count));

        await own.A.ExpectAsync(200, $"PUT {path}");
        await own.A.ExpectAsync(201, $"POST {path}/messages later");
        foreach (var (i, (line, first)) in answers.Index())
        {
            var repeat = await own.B.ExpectAsync(first.Status, line, $"Idempotency-Key: {i}");
            Assert.Equal((first.Text, true), (repeat.Text, repeat.Headers.Contains("Idempotent-Replayed")));
            await own.B.ExpectAsync(422, "POST /queues/q/purge", $"Idempotency-Key: {i}");
        }

        Assert.Equal(1, (int)(await own.A.ExpectAsync(200, $"GET {path}"))["ready"]);

        async Task<Answer> CommitAsync(int status, string line)
        {
            var before = await AppliedAsync();
            answers.Add((line, await own.A.ExpectAsync(status, line, $"Idempotency-Key: {answers.Count}")));
            commits.Add(await AppliedAsync() - before);
            return answers[^1].First;
        }

        Task<LogIndex> AppliedAsync() => own.Nodes.Nodes[0].Consensus.Loop.ReadAsync(new(1), Programs.Patience.Limit, null);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 40)]
    [InlineData(3, 4)]
    public async Task Copies_of_a_purge_and_a_deletion_take_effect_once(int partitions, int thousands)
    {
        var name = $"copies{partitions}-{thousands}";
        await OnceAsync(200, $$"""PUT /queues/{{name}} {"partitions":{{partitions}}}""");
        var parts = (await Session.Queues.FindPartitionedAsync(name)).Partitions;
        for (var i = 0; i < thousands; i++)
        {
            await parts[i % partitions].PublishBatchAsync(new ReadOnlyMemory<byte>[1_000]);
        }

        Assert.Equal(1_000 * thousands, (int)(await OnceAsync(200, $"POST /queues/{name}/purge"))["removed"]);
        await A.ExpectAsync(201, $"POST /queues/{name}/messages x");
        await A.ExpectAsync(200, $"POST /queues/{name}/purge", $"Idempotency-Key: {name}");
        await OnceAsync(204, $"DELETE /queues/{name}");
        await A.ExpectAsync(404, $"GET /queues/{name}");
        Assert.Equal(1, (int)(await B.ExpectAsync(200, $"POST /queues/{name}/purge", $"Idempotency-Key: {name}"))["removed"]);
    }
}
