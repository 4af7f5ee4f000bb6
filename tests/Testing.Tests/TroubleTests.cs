using Wetware.Core;
using Wetware.Protocol.Health;
using static Wetware.Testing.Tests.Simulated;

namespace Wetware.Testing.Tests;

/// <summary>Wrong clocks, a lost group and a disk that fills, among other faults.</summary>
[Long]
public class TroubleTests
{
    private const SimulatedFaults Crashes = SimulatedFaults.Kill | SimulatedFaults.PowerLoss | SimulatedFaults.Partition;

    private static TimeSpan Patience => TimeSpan.FromMinutes(3);

    private static GroupId Second => new(2);

    [Theory]
    [InlineData("corrected")]
    [InlineData("kept")]
    public Task A_gap_deletes_only_if_the_clocks_keep_it_for_the_grace_period(string clocks) =>
        RunAsync(
            static async cluster =>
            {
                var (gap, isKept) = (TimeSpan.FromDays(30), cluster.Argument == "kept");
                await cluster.StartNodesAsync(3, configure: static options => options with { ClockGrace = Patience });
                await using var client = await cluster.ConnectAsync();
                var queue = await client.Session.Queues.OpenAsync("mail", new() { RetentionMilliseconds = 14 * 86_400_000 });
                await queue.PublishAsync("old"u8.ToArray());

                var nodes = cluster.Nodes.ToList();
                nodes.ForEach(static host => host.PowerOff());
                nodes.ForEach(host => host.StepClock(gap));
                nodes.ForEach(static host => host.Start());
                await cluster.InjectFaultsAsync(TimeSpan.FromSeconds(15), Crashes);
                Assert.Equal(1UL, (await queue.StatsAsync()).Ready);
                nodes.ForEach(host => host.StepClock(isKept ? default : -gap));
                await cluster.InjectFaultsAsync(TimeSpan.FromSeconds(15), Crashes);
                await Task.Delay(Patience);

                cluster.Self.StepClock(isKept ? gap : default);
                var left = isKept ? 0UL : 1;
                await queue.PublishAsync("new"u8.ToArray(), new() { At = DateTimeOffset.UtcNow.AddSeconds(10) });
                await Task.Delay(7_000);
                Assert.Equal(left, (await queue.StatsAsync()).Ready);
                await Task.Delay(6_000);
                Assert.Equal(left + 1, (await queue.StatsAsync()).Ready);
                Assert.Equal(!isKept, await ShowsAsync(nodes[0], ConditionKind.ClockAhead));
            },
            Once with
            {
                Argument = clocks,
            }
        );

    [Fact]
    public Task A_recovered_group_keeps_its_writes_when_its_old_majority_returns() =>
        RunAsync(
            static async cluster =>
            {
                await cluster.StartNodesAsync(5);
                await using var client = await cluster.ConnectAsync();
                var (groups, keys) = (client.Session.Groups, client.Session.Keys.In(Second));
                var members = await Task.WhenAll(cluster.Nodes.Select(IdOfAsync));
                await groups.GrowAsync(2, 3, Patience);
                await groups.MoveAsync(Second, [.. members[2..]], Patience);
                await keys.PutAsync("before", "1"u8);
                await Task.Delay(1_000);

                cluster.Partition(cluster.Nodes[3], cluster.Nodes[4]);
                await Task.Delay(30_000);
                await cluster
                    .Nodes[0]
                    .RunAsync(static async node =>
                    {
                        await node.Session.Groups.RecoverAsync(Second, Patience);
                        return await node.Session.Keys.In(Second).PutAsync("after", "2"u8);
                    });
                cluster.Heal();
                await cluster.InjectFaultsAsync(TimeSpan.FromSeconds(20), Crashes);
                await Task.Delay(20_000);

                await groups.MoveAsync(Second, [.. members[2..]], Patience);
                foreach (var host in cluster.Nodes)
                {
                    Assert.Equal(2, await host.RunAsync(static node => node.Session.Keys.In(Second).ListAsync("").CountAsync().AsTask()));
                }
            },
            Once with
            {
                Runs = 3,
            }
        );

    [Fact]
    public Task A_replica_leaves_a_disk_that_fills() =>
        RunAsync(static async cluster =>
        {
            await cluster.StartNodesAsync(4);
            await using var client = await cluster.ConnectAsync();
            var (groups, members) = (client.Session.Groups, await Task.WhenAll(cluster.Nodes.Select(IdOfAsync)));
            await groups.GrowAsync(2, 3, Patience);
            await Task.Delay(20_000);
            var filling = (await groups.ListAsync())[1].Voters[0];

            cluster.Nodes[Array.IndexOf(members, filling)].FreeDiskBytes = 100 << 20;
            await Task.Delay(120_000);

            Assert.Equivalent(members.Except([filling]).ToArray(), (await groups.ListAsync())[1].Voters.ToArray(), strict: true);
        });

    [Fact]
    public Task A_queue_drains_through_power_losses_while_all_disks_are_full() =>
        RunAsync(static async cluster =>
        {
            const int Jobs = 1_500;
            await cluster.StartNodesAsync(3);
            await using var client = await cluster.ConnectAsync();
            var queue = await client.Session.Queues.OpenAsync("jobs");
            await queue.PublishBatchAsync([.. Enumerable.Repeat<ReadOnlyMemory<byte>>(new byte[1_000], Jobs)]);
            await Task.Delay(5_000);
            cluster.Nodes.ToList().ForEach(static host => host.FreeDiskBytes = 0);
            await Task.Delay(5_000);

            await foreach (var (done, lease) in queue.ConsumeAsync(new() { Prefetch = 1 }).Take(Jobs).Index())
            {
                await lease.AckAsync();
                if (done % 500 == 250)
                {
                    cluster.Nodes[done / 500].PowerOff();
                    cluster.Nodes[done / 500].Start();
                }
            }

            Assert.Equal((ulong)Jobs, (await queue.StatsAsync()).Acked);
        });

    private static Task<NodeId> IdOfAsync(SimulatedHost host) => host.RunAsync(static node => Task.FromResult(node.Groups[0].Node));

    private static Task<bool> ShowsAsync(SimulatedHost host, ConditionKind kind) =>
        host.RunAsync(node => Task.FromResult(node.Conditions.Any(one => one.Kind == kind)));
}
