using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Protocol;

namespace Wetware.Host.Tests.Stories;

/// <summary>Nodes in the process of a test, which stop and start again with their folders and addresses.</summary>
internal sealed class LocalCluster(WetwareOptions options, int count = 3) : IAsyncDisposable
{
    private readonly WetwareNode?[] _nodes = new WetwareNode?[count];
    private readonly string[] _addresses = [.. Enumerable.Range(0, count).Select(static _ => $"/ip4/127.0.0.1/tcp/{Ports.Take()}")];

    public string Folder { get; } = Directory.CreateTempSubdirectory("ww-test-").FullName;

    public IReadOnlyList<WetwareNode> Nodes => _nodes!;

    public WetwareNode this[int node] => _nodes[node]!;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    /// <summary>Starts nodes, and waits until they know each other.</summary>
    public static async Task<LocalCluster> MeetAsync(int count, WetwareOptions? options = null, bool othersVote = true)
    {
        var cluster = new LocalCluster(options ?? WetwareOptions.Default, count);
        try
        {
            for (var node = 0; node < count; node++)
            {
                await cluster.StartAsync(node, cluster.Options(node) with { Votes = node == 0 || othersVote });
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

    public string Data(int node) => Path.Combine(Folder, $"{node}");

    public string Log(int node) => Path.Combine(Data(node), "log");

    public WetwareOptions Options(int node) =>
        options with
        {
            DataFolder = Data(node),
            Listen = [_addresses[node]],
            FoundAfter = TimeSpan.Zero,
            Join = node == 0 ? [] : [_addresses[0]],
        };

    public async Task FoundAsync()
    {
        await StartAsync([.. Enumerable.Range(0, count)]);
        await WholeAsync();
    }

    /// <summary>Waits until all know that they are the voters, and that no change is in progress.</summary>
    public async Task WholeAsync()
    {
        var ids = _nodes.Select(static node => node!.Groups[0].Node).ToHashSet();
        for (var node = 0; node < _nodes.Length; node++)
        {
            await UntilAsync(node, status => status.IsReady && ids.SetEquals(status.Voters));
        }

        await PutAsync(0, "whole");
        for (var node = 0; node < _nodes.Length; node++)
        {
            Assert.True(await HasAsync(node, "whole"));
        }
    }

    public async Task StartAsync(params int[] nodes)
    {
        foreach (var node in nodes)
        {
            await StartAsync(node, Options(node));
        }
    }

    public async Task StartAsync(int node, WetwareOptions own) =>
        _nodes[node] = await WetwareNode.StartAsync(own, cancellationToken: Limit);

    public Task StopAsync(params int[] nodes) => Task.WhenAll(nodes.Select(node => _nodes[node]?.StopAsync(Limit) ?? Task.CompletedTask));

    public Task PutAsync(int node, string key) =>
        this[node].Session.Keys.PutAsync(key, Encoding.UTF8.GetBytes(key), cancellationToken: Limit);

    public async Task<bool> HasAsync(int node, string key) => await this[node].Session.Keys.GetAsync(key, Limit) is not null;

    /// <summary>Polls, because a note changes without a signal.</summary>
    public Task UntilAsync(int node, Predicate<GroupStatus> holds) =>
        Eventually.TrueAsync(
            () => holds(this[node].Groups[0] with { Note = this[node].Note }),
            () => $"node {node}: {this[node].Groups[0]} {this[node].Note}"
        );

    /// <summary>Waits until a node that is starting refuses logins for a reason.</summary>
    public Task UntilRefusedAsync(int node, string reason, Task start) =>
        Eventually.TrueAsync(async () =>
        {
            Assert.False(start.IsCompleted);
            var refused = await Assert.ThrowsAnyAsync<WetwareException>(() =>
                WetwareClient.ConnectAsync(Options(node).Listen, WetwareClientOptions.Default)
            );
            return refused.Message.Contains(reason, StringComparison.Ordinal);
        });

    public async ValueTask DisposeAsync()
    {
        await StopAsync([.. Enumerable.Range(0, count)]);
        Directory.Delete(Folder, recursive: true);
    }
}
