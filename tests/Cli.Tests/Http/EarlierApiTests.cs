using Microsoft.Extensions.DependencyInjection;
using Wetware.AspNetCore;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;
using Wetware.Host;
using Wetware.Host.Hosting;
using Wetware.Host.Services.Queues;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Cli.Tests.Http;

/// <summary>A cluster of release 0.3 whose upgrade is not finalized.</summary>
public sealed class EarlierApiCluster : ApiCluster
{
    internal static Release Earlier { get; } = new("0.3.9", "", 1, 3);

    private protected override Release Release => Earlier;
}

[Long]
public sealed class EarlierApiTests(EarlierApiCluster cluster) : ApiTests(cluster), IClassFixture<EarlierApiCluster>
{
    [Fact]
    public async Task Limits_on_leases_are_refused()
    {
        await A.ExpectAsync(501, """PUT /queues/unlimited {"rate":1}""");
        await A.ExpectAsync(200, "PUT /queues/unlimited");
        await A.ExpectAsync(501, """PATCH /queues/unlimited {"concurrency":1}""", "Idempotency-Key: unlimited");
    }

    [Fact]
    public async Task A_deletion_whose_response_was_never_stored_spares_the_next_queue_with_its_name()
    {
        var (router, stop) = (Node.Running!.Services.Router, TestContext.Current.CancellationToken);
        await A.ExpectAsync(200, "PUT /queues/spared");
        var deleted = (await Session.Queues.FindAsync("spared", stop)).Id;
        await A.ExpectAsync(204, "DELETE /queues/spared", "Idempotency-Key: spared");

        var record = await LoseResponseAsync(BitConverter.GetBytes((deleted.Group.Value << 32) | deleted.Value));
        await A.ExpectAsync(200, "PUT /queues/spared");
        await B.ExpectAsync(204, "DELETE /queues/spared", "Idempotency-Key: spared");
        await B.ExpectAsync(200, "GET /queues/spared");
        Assert.Equal(record.Value.ToArray(), (await router.AskAsync(QueueQuery.Get(record.Key), stop)).Keys[0].Value.ToArray());
    }

    [Fact]
    public async Task An_acquisition_whose_response_was_never_stored_gets_its_own_lock()
    {
        var first = await A.ExpectAsync(201, "POST /locks/resumed?ttl=1h", "Idempotency-Key: resumed");
        await LoseResponseAsync(Convert.FromHexString((string)first["id"]!));
        Assert.Equal(first.Text, (await B.ExpectAsync(201, "POST /locks/resumed?ttl=1h", "Idempotency-Key: resumed")).Text);
    }

    [Fact]
    public async Task A_receive_whose_response_was_never_stored_gets_its_own_messages()
    {
        var (queues, stop) = (Session.Queues, TestContext.Current.CancellationToken);
        var queue = (await queues.OpenAsync("unanswered", cancellationToken: stop)).Id;
        await A.ExpectAsync(200, """POST /queues/unanswered/batch {"messages":[{"text":"lost"},{"text":"b"},{"text":"c"}]}""");
        var session = await queues.Commands.Current.OpenSessionAsync(queue.Group, 7, stop);
        await queues.Commands.Current.TryLeaseAtAsync(QueueCommand.Lease(queue, 1, 3_600_000), new(session, 1), 0, stop);

        await A.ExpectAsync(200, "POST /queues/unanswered/receive?visibility=1h", "Idempotency-Key: unanswered");
        await LoseResponseAsync([.. new[] { queue.Group.Value, queue.Value, session, 1UL }.SelectMany(BitConverter.GetBytes)]);
        var repeat = await B.ExpectAsync(200, "POST /queues/unanswered/receive?visibility=1h", "Idempotency-Key: unanswered");
        Assert.Equal("lost", (string?)repeat["messages"][0]!["text"]);
        await A.ExpectAsync(204, $"POST /receipts/{repeat["messages"][0]!["receipt"]}/ack");
    }

    [Fact]
    public async Task Verdicts_are_refused_by_name_and_the_lease_holds()
    {
        await A.ExpectAsync(200, "PUT /queues/judged");
        await A.ExpectAsync(201, "POST /queues/judged/messages x");
        var receipt = $"/receipts/{(await A.ExpectAsync(200, "POST /queues/judged/receive?visibility=1h"))["messages"][0]!["receipt"]}";
        foreach (
            var (path, name) in new[]
            {
                ($"{receipt}/reject", "'reject'"),
                ($"{receipt}/postpone", "'postpone'"),
                ("/queues/judged/retries/run?offsets=0", "running a retry now"),
                ("/queues/judged/retries/give-up?offsets=0", "giving up a retry"),
            }
        )
        {
            var refusal = await B.SendAsync($"POST {path}");
            Assert.StartsWith($"{name} needs cluster level 10", (string?)refusal["detail"], StringComparison.Ordinal);
        }

        await A.ExpectAsync(204, $"POST {receipt}/ack");
    }

    [Fact]
    public async Task A_key_from_csharp_is_refused_and_not_ignored()
    {
        var refusal = await Assert.ThrowsAsync<WetwareException>(() =>
            Session.Keys.PutAsync("early", default, new() { IdempotencyKey = "early" })
        );
        Assert.Equal(FailureReason.Unsupported, refusal.Reason);
        Assert.Null(await Session.Keys.GetAsync("early"));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(6)]
    public async Task A_repeat_after_the_upgrade_gets_the_response_from_before(int level)
    {
        using var folder = new Folder();
        var options = WetwareOptions.Default with
        {
            DataFolder = folder.File("data"),
            Listen = ["/ip4/127.0.0.1/tcp/0"],
            FoundAfter = TimeSpan.Zero,
            Machines = [ApiCluster.Machine],
        };
        string[] lines =
        [
            "PUT /queues/q",
            "POST /queues/q/purge",
            "POST /queues/q/messages x",
            "POST /queues/q/receive?visibility=1h",
            "PUT /keys/a x",
            "POST /locks/a?ttl=1h",
            "POST /machines/length/commands x",
        ];
        Assert.Equal(await RunAsync(EarlierApiCluster.Earlier with { LevelMax = level }), await RunAsync(Release.Current));

        async Task<List<string>> RunAsync(Release release)
        {
            await using var web = await ApiApp.StartAsync(
                services => services.AddWetware(_ => options with { Release = release }),
                static app => app.MapWetware(new() { AllowAnonymous = true })
            );
            var (node, texts) = (web.Host.Services.GetRequiredService<WetwareNode>(), new List<string>());
            await node.WhenReadyAsync();
            await Patience.Until(
                () => web.SendAsync("POST /machines/length/queries"),
                static answer => answer.Status == 200,
                "the machine"
            );
            Assert.Equal(release.LevelMax, (await node.Session.Upgrade.FinalizeAsync()).Level);
            foreach (var line in lines)
            {
                var answer = await web.SendAsync(line, "Idempotency-Key: " + line);
                Assert.True(answer.Status < 300, answer.Text);
                texts.Add(answer.Text);
            }

            return texts;
        }
    }

    /// <summary>
    /// Returns the newest idempotency record, and replaces it with what a node leaves if it dies during a request: the request's hash,
    /// status 0 and an intent.
    /// </summary>
    private async Task<KeyValue> LoseResponseAsync(byte[] intent)
    {
        var (router, stop) = (Node.Running!.Services.Router, TestContext.Current.CancellationToken);
        var records = await router.AskAsync(QueueQuery.List("ww/http/"u8.ToArray(), isReserved: true), stop);
        var record = records.Keys.MaxBy(static key => key.Revision);
        byte[] claim = [.. record.Value.Span[..16], 0, 0, .. intent];
        await router.ExecuteAsync(QueueCommand.Transact(QueueOperation.Put(record.Key, claim)), stop);
        return record;
    }
}
