using System.Globalization;
using Wetware.Client;
using Wetware.Protocol.Machines;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>A state machine of the application on several nodes.</summary>
[Long]
[Simulated]
public sealed class MachineClusterTests : IAsyncDisposable
{
    private readonly TestCluster _cluster = new(WetwareOptions.Default with { SnapshotEntries = 100 });

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_rolling_deployment_under_load_loses_and_repeats_nothing_and_switches_after_the_last_member()
    {
        await _cluster.StartNodeAsync(0, _cluster.Options(0).Hosting(Sound));
        await _cluster.StartNodeAsync(1, _cluster.Options(1).Hosting(Sound));
        await _cluster.StartNodesAsync(2);
        await _cluster.WholeAsync();

        // A node without the machine can call it, and gets no replica.
        await _cluster[2].Session.DoAsync("pad 600000");
        var two = await _cluster[2].Session.UntilAsync(static machine => IsWhole(machine, 2));
        Assert.DoesNotContain(_cluster[2].Groups[0].Node, two.Replicas.Select(static replica => replica.Node));
        await _cluster.StopAsync(2);
        await _cluster.StartNodeAsync(2, _cluster.Options(2).Hosting(Sound));
        await _cluster[0].Session.UntilAsync(static machine => IsWhole(machine, 3));

        // A new replica is a learner at first. Until all three vote, the group cannot lose one.
        foreach (var node in Enumerable.Range(0, 3))
        {
            await _cluster.UntilAsync(node, _ => _cluster[node].Groups is [_, { IsReady: true, Voters.Length: 3 }]);
        }

        await using var client = await WetwareClient.ConnectAsync(_cluster.Options(0).Listen, WetwareClientOptions.Default, Limit);
        var (added, published) = (0, new List<string>());
        for (var node = 0; node < 3; node++)
        {
            await _cluster[(node + 1) % 3].Session.DoAsync("add 0");
            var adding = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => AddAsync(client.Session, 25)));
            published.Add($"{node}");
            await client.Session.DoAsync($"publish events {node}");
            await _cluster.StopAsync(node);
            await adding;
            added += 100;

            // The build with version 2 still behaves like version 1.
            Assert.Equal(added.ToString(CultureInfo.InvariantCulture), await _cluster[(node + 1) % 3].Session.SumAsync());
            Assert.Equal(1, (await client.Session.UntilAsync(static _ => true)).Version);
            await _cluster.StartNodeAsync(node, _cluster.Options(node).Hosting(Sound, version: 2));
            await client.Session.UntilAsync(static machine => IsWhole(machine, 3));
        }

        await client.Session.UntilAsync(static machine => machine.Version == 2);
        Assert.Equal("302", await _cluster[2].Session.DoAsync("add 1"));
        Assert.Equal(published, await client.Session.MessagesAsync("events", published.Count));

        // Which check detects the wrong digest depends on whether the node's snapshot contains the machine's state or only log entries.
        await _cluster.StopAsync(2);
        await _cluster.StartNodeAsync(2, _cluster.Options(2).Hosting(Drifting, version: 2));
        await client.Session.UntilAsync(static machine =>
            machine.Replicas.Any(static one => one.Trouble.Contains("digest", StringComparison.Ordinal))
        );
        Assert.Equal("302", await _cluster[2].Session.SumAsync());
    }

    private static ScriptedMachine Sound() => new() { DigestOffset = 0 };

    private static ScriptedMachine Drifting() => new() { DigestOffset = 1 };

    private static bool IsWhole(MachineInfo machine, int replicas) =>
        machine.Replicas.Count == replicas && machine.Replicas.All(static replica => replica is { Version: > 0, Commands: > 0 });

    private static async Task AddAsync(WetwareSession session, int count)
    {
        for (var i = 0; i < count; i++)
        {
            await session.DoAsync("add 1");
        }
    }
}
