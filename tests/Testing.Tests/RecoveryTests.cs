using Wetware.Core;
using static Wetware.Testing.Tests.Simulated;

namespace Wetware.Testing.Tests;

/// <summary>Faults at moments that only the cluster simulator can hit.</summary>
[Long]
public class RecoveryTests
{
    [Fact]
    public Task A_member_catches_up_after_its_answers_to_a_snapshot_were_lost() =>
        RunAsync(static async cluster =>
        {
            await cluster.StartNodesAsync(1);
            cluster.Latency = TimeSpan.FromMilliseconds(20);
            var scaled = cluster.ScaleAsync(2);
            var joiner = cluster.Nodes[1];
            while (!await HasStateAsync(joiner))
            {
                await Task.Delay(1);
            }

            cluster.Cut(joiner, cluster.Nodes[0]);
            await Task.Delay(40_000);
            cluster.Heal();
            await scaled;
            await using var client = await cluster.ConnectAsync();
            await client.Session.Keys.PutAsync("key", "value"u8);
            Assert.NotNull(await joiner.RunAsync(static node => node.Session.Keys.GetAsync("key")));
        });

    private static async Task<bool> HasStateAsync(SimulatedHost host)
    {
        try
        {
            return await host.RunAsync(static node => Task.FromResult(node.Groups[0].Commit.Value > 0));
        }
        catch (WetwareException failure) when (failure.IsTransient)
        {
            return false;
        }
    }
}
