using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>Up to three nodes, to which builds of a <see cref="Shop"/> are deployed.</summary>
public abstract class ShopCluster : IAsyncDisposable
{
    private protected static CancellationToken Limit => TestContext.Current.CancellationToken;

    private protected TestCluster Nodes { get; } = new(WetwareOptions.Default with { SnapshotEntries = 100 });

    private protected WetwareSession Session => Nodes[0].Session;

    private protected string BackupFile => Nodes.Data(0) + ".backup";

    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return Nodes.DisposeAsync();
    }

    private protected Task DeployAsync(Shop? build, int node = 0) => DeployAsync(build?.Registration, node);

    private protected async Task DeployAsync(MachineRegistration? machine, int node = 0)
    {
        await Nodes.StopAsync(node);
        await Nodes.StartNodeAsync(node, Nodes.Options(node) with { Machines = machine is null ? [] : [machine] });
        await Nodes.UntilAsync(node, static status => status.IsReady);
    }

    private protected Task FoundThreeAsync(MachineRegistration machine) => FoundWithBuildsAsync([machine, machine, machine]);

    private protected async Task FoundWithBuildsAsync(MachineRegistration[] builds)
    {
        for (var node = 0; node < 3; node++)
        {
            await DeployAsync(builds[node], node);
        }

        await Nodes.WholeAsync();
        await Eventually.TrueAsync(async () => await Session.Groups.ListAsync(Limit) is [_, { Voters.Length: 3, IsMoving: false }]);
        await Session.UntilAsync(static machine => machine.Replicas.All(static one => one is { Version: > 0, Condition: null }));
    }

    private protected async Task SellAsync(int seats)
    {
        var shop = new Shop().At(Session);
        for (var seat = 0; seat < seats; seat++)
        {
            await shop.ExecuteAsync(new Buy(seat), Limit);
        }
    }

    private protected Task<long> SoldAsync(int node = 0, string name = "sum") =>
        new Shop { Name = name }
            .At(Nodes[node].Session)
            .QueryAsync(0, Limit);

    /// <summary>Waits for the end of the checks of a replica, and returns their result.</summary>
    private protected Task<MachineReplicaInfo> CheckedAsync(int node = 0) =>
        UntilAsync(node, static one => one is { Version: > 0, Condition: not ConditionKind.MachineBehind });

    private protected async Task<MachineReplicaInfo> UntilAsync(int node, Func<MachineReplicaInfo, bool> holds)
    {
        var id = Nodes[node].Groups[0].Node;
        var machine = await Nodes[node].Session.UntilAsync(machine => machine.Replicas.Any(one => one.Node == id && holds(one)));
        return machine.Replicas.Single(one => one.Node == id);
    }

    /// <summary>Sells until a snapshot has replaced the start of the log.</summary>
    private protected async Task SellIntoSnapshotAsync()
    {
        await CheckedAsync();
        await SellAsync(120);
        await Nodes[0].UntilSnapshotAsync();
    }

    private protected static async Task FailsAsync(FailureReason reason, string text, Func<Task> call)
    {
        var failure = await Assert.ThrowsAnyAsync<WetwareException>(call);
        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        Assert.Equal(reason, failure.Reason);
    }
}
