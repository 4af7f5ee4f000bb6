using static Wetware.Testing.Tests.Simulated;

namespace Wetware.Testing.Tests;

[Long]
public class DeploymentTests
{
    [Fact]
    public Task A_client_finds_the_cluster_after_all_nodes_were_replaced_in_its_absence() =>
        RunAsync(
            static async cluster =>
            {
                await cluster.StartNodesAsync(3);
                var connected = new TaskCompletionSource();
                var replaced = new TaskCompletionSource();
                var ready = new TaskCompletionSource<ulong>();
                var host = cluster.StartHost("client", async (_, stop) =>
                {
                    await using var client = await cluster.ConnectAsync();
                    var queue = await client.Session.Queues.OpenAsync("mail", default, stop);
                    await queue.PublishAsync("before"u8.ToArray(), default, stop);
                    connected.SetResult();
                    await replaced.Task;
                    ready.SetResult((await queue.StatsAsync(stop)).Ready);
                });

                await connected.Task;
                host.Pause();
                await cluster.DeployAsync(Rollout.Surge);
                host.Resume();
                replaced.SetResult();
                Assert.Equal(1UL, await ready.Task);
            },
            Once
        );
}
