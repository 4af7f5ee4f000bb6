using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Fuzz.Processes;
using Wetware.Protocol;

namespace Wetware.Host.Tests;

/// <summary>Nodes in the process of a test, which stop and start again with their folders. Numbered nodes keep their addresses.</summary>
internal sealed class LocalCluster(WetwareOptions? common = null, int count = 3) : IAsyncDisposable
{
    private readonly WetwareNode?[] _nodes = new WetwareNode?[count];
    private readonly List<WetwareNode> _named = [];
    private readonly Dictionary<int, IHost> _hosts = [];
    private readonly ConcurrentDictionary<int, string> _addresses = new();
    private readonly Lazy<PeerKey> _authority = new(static () => PeerKey.Create());

    /// <summary>The base of the options of the nodes that start next.</summary>
    public WetwareOptions Common { get; set; } = common ?? WetwareOptions.Default;

    /// <summary>The key that signs certificates, if the cluster is closed.</summary>
    public PeerKey Authority => _authority.Value;

    /// <summary>The running .NET hosts, by the numbers of their nodes.</summary>
    public IReadOnlyDictionary<int, IHost> Hosts => _hosts;

    public Warnings HostWarnings { get; } = new();

    public string Folder { get; } = Directory.CreateTempSubdirectory("ww-test-").FullName;

    public IReadOnlyList<WetwareNode> Nodes => _nodes!;

    public WetwareNode this[int node] => _nodes[node]!;

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    /// <summary>Starts nodes, and waits until they know each other.</summary>
    public static async Task<LocalCluster> MeetAsync(int count, WetwareOptions? options = null, bool othersVote = true)
    {
        var cluster = new LocalCluster(options, count);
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

    public string Address(int node) => _addresses.GetOrAdd(node, static _ => $"/ip4/127.0.0.1/tcp/{Ports.Take()}");

    public WetwareOptions Options(int node) =>
        Common with
        {
            DataFolder = Data(node),
            Listen = [Address(node)],
            FoundAfter = TimeSpan.Zero,
            Join = node == 0 ? [] : [Address(0)],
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

    public Task StartInHostAsync(int node, IHost host)
    {
        _hosts.Add(node, host);
        _nodes[node] = host.Services.GetRequiredService<WetwareNode>();
        return host.StartAsync(Limit);
    }

    /// <summary>Starts a node in the folder with this name. It has no number and no reserved address.</summary>
    public async Task<WetwareNode> StartNamedAsync(string name, WetwareOptions own)
    {
        var node = await WetwareNode.StartAsync(own with { DataFolder = Path.Combine(Folder, name) }, cancellationToken: Limit);
        _named.Add(node);
        return node;
    }

    /// <summary>Stops nodes gracefully, all at once.</summary>
    public Task StopAsync(params int[] nodes) => Task.WhenAll(nodes.Select(node => StopWithinAsync(node, Limit)));

    public async Task StopWithinAsync(int node, CancellationToken timeout)
    {
        using var host = _hosts.Remove(node, out var removed) ? removed : null;
        await (host?.StopAsync(timeout) ?? _nodes[node]?.StopAsync(timeout) ?? Task.CompletedTask);
    }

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
        foreach (var node in _hosts.Keys.ToArray())
        {
            // No node remains that could take over, so skip the handover.
            await this[node].StopAsync(new CancellationToken(canceled: true));
            await StopWithinAsync(node, CancellationToken.None);
        }

        await StopAsync([.. Enumerable.Range(0, count)]);
        await Task.WhenAll(_named.Select(static node => node.StopAsync(Limit)));
        Directory.Delete(Folder, recursive: true);
        if (_authority.IsValueCreated)
        {
            Authority.Dispose();
        }
    }
}
