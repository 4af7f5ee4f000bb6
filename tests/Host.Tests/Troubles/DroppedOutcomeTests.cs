using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Testing;

namespace Wetware.Host.Tests.Troubles;

/// <summary>No call reports success for a message that it has not stored.</summary>
[Long]
[Simulated]
public sealed class DroppedOutcomeTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task At_the_accepted_limit_only_a_plain_publish_succeeds()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        var queues = cluster.Session.Queues;
        var jobs = await queues.OpenAsync("jobs", default, Limit);
        var results = await queues.OpenAsync("results", new(Dedupe: true, AcceptedMax: 1), Limit);
        var (a, b) = (PublishOptions.Keyed("a"), PublishOptions.Keyed("b"));
        await FailsAsync(
            FailureReason.Exhausted,
            CommitAsync(queues.Transaction().Publish(results, default, a).Publish(results, default, b))
        );
        await CommitAsync(queues.Transaction().Publish(results, default, a).Publish(results, default, a).Publish(jobs, default));
        await using var lease = await jobs.ConsumeAsync(null, Limit).FirstAsync(Limit);
        await FailsAsync(FailureReason.Exhausted, CommitAsync(queues.Transaction().Ack(lease).Publish(results, default, b)));
        Assert.Equal(0UL, (await jobs.StatsAsync(Limit)).Acked);
        Assert.Equal(PublishOutcome.LimitReached, (await results.PublishAsync(default, b, Limit)).Outcome);
        await CommitAsync(queues.Transaction().Ack(lease).Publish(results, default, a));

        var log = await queues.OpenLogAsync("log", new(AcceptedMax: 1), Limit);
        await FailsAsync(FailureReason.Exhausted, log.AppendBatchAsync([default, default], null, Limit));
        Assert.Equal(0UL, await log.GetEndAsync(Limit));
    }

    [Fact]
    public async Task An_outbox_waits_at_the_limit_and_takes_nothing_for_a_deleted_queue()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        var queues = cluster.Session.Queues;
        await cluster.Session.Groups.GrowAsync(2, 3, TimeSpan.FromMinutes(1), Limit);
        var far = await queues.Placed(QueuePlacement.In(new(2))).OpenAsync("far", new(AcceptedMax: 1), Limit);
        await CommitAsync(queues.Transaction().Put("k", default).Publish(far, default).Publish(far, default));
        await Eventually.TrueAsync(() => cluster.Nodes[0].Conditions.Any(static one => one.Kind == ConditionKind.OutboxBlocked));
        await queues.UpdateAsync("far", static options => options with { AcceptedMax = 2 }, Limit);
        await Eventually.TrueAsync(async () => (await far.StatsAsync(Limit)).Ready == 2 && !cluster.Nodes[0].CheckHealth().Notices.Any());
        await queues.DeleteAsync("far", Limit);
        await FailsAsync(FailureReason.NotFound, CommitAsync(queues.Transaction().Delete("k").Publish(far, default)));
    }

    [Fact]
    public async Task A_split_leaves_queues_whose_leases_share_transactions()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        var both = cluster.Session.Queues.Transaction();
        foreach (var name in (string[])["a", "b"])
        {
            var queue = await cluster.Session.Queues.OpenAsync(name, default, Limit);
            await queue.PublishAsync(default, default, Limit);
            both.Ack(await queue.ConsumeAsync(null, Limit).FirstAsync(Limit));
        }

        await CommitAsync(both);
        await cluster.Session.Queues.OpenAsync("free", default, Limit);
        Assert.Equal(
            ["free"],
            (await cluster.Session.Groups.SplitAsync(new(1), new() { IsDryRun = true }, TimeSpan.FromMinutes(1), Limit)).Queues
        );
    }

    private static async Task CommitAsync(QueueTransaction transaction) => await transaction.CommitAsync(Limit);

    private static async Task FailsAsync(FailureReason reason, Task call) =>
        Assert.Equal(reason, (await Assert.ThrowsAnyAsync<WetwareException>(() => call)).Reason);
}
