using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Testing;

namespace Wetware.Host.Tests;

/// <summary>The steps of tests that start and stop the nodes of a <see cref="TestCluster"/> one at a time.</summary>
internal static class ClusterSteps
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    /// <summary>Starts nodes, and waits until they know each other.</summary>
    public static async Task<TestCluster> MeetAsync(int count, WetwareOptions? options = null, bool othersVote = true)
    {
        var cluster = new TestCluster(options);
        try
        {
            for (var node = 0; node < count; node++)
            {
                await cluster.StartNodeAsync(node, cluster.Options(node) with { Votes = node == 0 || othersVote });
            }

            foreach (var node in cluster.Nodes)
            {
                await Eventually.TrueAsync(async () => (await node.Session.Anchors.ListAsync(cancellationToken: Limit)).Count == count);
            }

            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    extension(TestCluster cluster)
    {
        public string Log(int node) => Path.Combine(cluster.Data(node), "log");

        /// <summary>Starts three voters.</summary>
        public async Task FoundAsync()
        {
            await cluster.StartNodesAsync(0, 1, 2);
            await cluster.WholeAsync();
        }

        /// <summary>Waits until all know that they are the voters, and that no change is in progress.</summary>
        public async Task WholeAsync()
        {
            var ids = cluster.Nodes.Select(static node => node.Groups[0].Node).ToHashSet();
            for (var node = 0; node < cluster.Nodes.Count; node++)
            {
                await cluster.UntilAsync(node, status => status.IsReady && ids.SetEquals(status.Voters));
            }

            await cluster.PutAsync(0, "whole");
            for (var node = 0; node < cluster.Nodes.Count; node++)
            {
                Assert.True(await cluster.HasAsync(node, "whole"));
            }
        }

        public async Task StartNodesAsync(params int[] nodes)
        {
            foreach (var node in nodes)
            {
                await cluster.StartNodeAsync(node, cluster.Options(node));
            }
        }

        public async Task StartNodeAsync(int node, WetwareOptions own) =>
            cluster[node] = await WetwareNode.StartAsync(own, cancellationToken: Limit);

        /// <summary>Stops nodes gracefully, all at once. Skips those that have never started.</summary>
        public Task StopAsync(params int[] nodes) =>
            Task.WhenAll(nodes.Where(cluster.HasStarted).Select(node => cluster[node].StopAsync(Limit)));

        public Task PutAsync(int node, string key) =>
            cluster[node].Session.Keys.PutAsync(key, Encoding.UTF8.GetBytes(key), cancellationToken: Limit);

        public async Task<bool> HasAsync(int node, string key) => await cluster[node].Session.Keys.GetAsync(key, Limit) is not null;

        /// <summary>Polls, because the note (the text about problems in a node's status) changes without a signal.</summary>
        public Task UntilAsync(int node, Predicate<GroupStatus> holds) =>
            Eventually.TrueAsync(
                () => holds(cluster[node].Groups[0] with { Note = cluster[node].Note }),
                () => $"node {node}: {cluster[node].Groups[0]} {cluster[node].Note}"
            );

        /// <summary>Waits until a node that is starting refuses logins for a reason.</summary>
        public Task UntilRefusedAsync(int node, string reason, Task start) =>
            Eventually.TrueAsync(async () =>
            {
                Assert.False(start.IsCompleted);
                var refused = await Assert.ThrowsAnyAsync<WetwareException>(() =>
                    WetwareClient.ConnectAsync(cluster.Options(node).Listen, WetwareClientOptions.Default)
                );
                return refused.Message.Contains(reason, StringComparison.Ordinal);
            });
    }
}
