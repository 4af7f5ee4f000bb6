using Wetware.Client;
using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Host.Tests.Admission;

[Long]
public sealed class OutboxQuotaTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_tenant_pays_for_the_messages_that_wait_for_its_queue()
    {
        await using var cluster = new TestCluster();
        var policy = Path.Combine(cluster.Folder, "policy.toml");
        await File.WriteAllTextAsync(policy, "[role.shop]\nqueues = { publish = 'shop/*', bytes-max = '10KiB' }", Limit);
        await using var node = await cluster.StartClosedAsync("one", policy);
        var queues = node.Session.Queues;
        await queues.OpenAsync("shop/near", default, Limit);
        await node.Session.Groups.GrowAsync(2, 3, TimeSpan.FromMinutes(1), Limit);
        foreach (var name in new[] { "shop/far", "other" })
        {
            var full = await queues.Placed(QueuePlacement.In(new(2))).OpenAsync(name, new(MessagesMax: 1), Limit);
            await full.PublishAsync(default, default, Limit);
            await queues.Transaction().Put("sent", default).Publish(full, new byte[6_000]).CommitAsync(Limit);
        }

        await using var client = await ClosedNodes.ConnectAsync(node, cluster.Identity("tenant", "shop").File);
        var near = await client.Session.Queues.FindAsync("shop/near", Limit);

        var refusal = await Assert.ThrowsAnyAsync<WetwareException>(async () => await near.PublishAsync(new byte[6_000], default, Limit));
        Assert.Equal(FailureReason.Exhausted, refusal.Reason);
        await near.PublishAsync(new byte[3_000], default, Limit);
    }
}
