using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

[Long]
[Simulated]
public sealed class DeadLetterQuotaTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_tenant_pays_for_its_own_letters_in_a_shared_queue()
    {
        await using var cluster = new TestCluster();
        var policy = Path.Combine(cluster.Folder, "policy.toml");
        await File.WriteAllTextAsync(policy, "[role.shop]\nqueues = { publish = 'shop', bytes-max = '10KiB' }", Limit);
        await using var node = await cluster.StartClosedAsync("one", policy);
        var queues = node.Session.Queues;
        var dead = await queues.OpenAsync("dead", default, Limit);
        foreach (var name in new[] { "shop", "other" })
        {
            var queue = await queues.OpenAsync(name, new QueueOptions(AttemptsMax: 1) { DeadLetters = "dead" }, Limit);
            await queue.PublishAsync(new byte[6_000], default, Limit);
            var lease = (await queues.Commands.ExecuteAsync(QueueCommand.Lease(queue.Id, 1, 60_000), Limit)).Messages[0];
            await queues.Commands.ExecuteAsync(QueueCommand.Transact(QueueOperation.Nack(queue.Id, lease.Token, 0)), Limit);
        }

        await using var client = await ClosedNodes.ConnectAsync(node, cluster.Identity("tenant", "shop").File);
        var shop = await client.Session.Queues.FindAsync("shop", Limit);

        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(async () => await shop.PublishAsync(new byte[6_000], default, Limit));
        Assert.Equal((FailureReason.Exhausted, 2UL), (refusal.Reason, (await dead.StatsAsync(Limit)).Ready));
        await dead.RemoveAsync(0, Limit);
        await shop.PublishAsync(new byte[6_000], default, Limit);
    }
}
