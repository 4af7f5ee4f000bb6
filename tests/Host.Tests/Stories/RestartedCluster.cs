using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Fuzz.Processes;
using Wetware.Protocol;

namespace Wetware.Host.Tests.Stories;

/// <summary>Three voters in this process, which stop and start again with their folders and addresses.</summary>
internal sealed class RestartedCluster(WetwareOptions options) : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ww-test-").FullName;
    private readonly WetwareNode?[] _nodes = new WetwareNode?[3];
    private readonly string[] _addresses = [.. Enumerable.Range(0, 3).Select(static _ => $"/ip4/127.0.0.1/tcp/{Ports.Take()}")];

    public WetwareNode this[int node] => _nodes[node]!;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public string Data(int node) => Path.Combine(_folder, $"{node}");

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
        await StartAsync(0, 1, 2);
        await WholeAsync();
    }

    /// <summary>Waits until all three know that they are the voters, and that no change is in progress.</summary>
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
        await StopAsync(0, 1, 2);
        Directory.Delete(_folder, recursive: true);
    }
}
