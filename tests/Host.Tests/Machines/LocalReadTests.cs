using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Machines;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>Reads of the instance of a node's own replica.</summary>
public sealed class LocalReadTests
{
    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    [Simulated]
    public async Task Each_voter_and_spare_sees_what_was_acknowledged_and_a_stale_read_needs_no_quorum()
    {
        await using var cluster = await TestCluster.StartAsync(4, static (options, _) => options.Hosting(), null, Limit);
        for (var sum = 1; sum <= 8; sum++)
        {
            await cluster.Nodes[0].Session.DoAsync("add 1");
            Assert.Equal(sum, await SumAsync(cluster.Nodes[sum % 4]));
        }

        await Task.WhenAll(cluster.Nodes.Skip(1).ToArray().Select(cluster.KillAsync));
        Assert.Equal(8, await cluster.Nodes[0].ReadMachineStaleAsync("sum", static (ScriptedMachine machine) => machine.Sum, Limit));
    }

    [Fact]
    public async Task A_wrong_name_or_class_and_an_exception_fail_only_the_read()
    {
        await using var cluster = await TestCluster.StartAsync(1, static (options, _) => options.Hosting(), null, Limit);
        var node = cluster.Nodes[0];

        var unknown = await Assert.ThrowsAsync<WetwareException>(() =>
            node.ReadMachineAsync("other", static (IReplicatedMachine _) => 0, Limit)
        );
        var mistyped = await Assert.ThrowsAsync<WetwareException>(() =>
            node.ReadMachineAsync("sum", static (ReplicatedMachine<int, int, int> _) => 0, Limit)
        );
        await Assert.ThrowsAsync<DivideByZeroException>(() =>
            node.ReadMachineAsync("sum", static (ScriptedMachine machine) => 1 / machine.Sum, Limit)
        );

        Assert.Equal((FailureReason.NotFound, FailureReason.Invalid), (unknown.Reason, mistyped.Reason));
        Assert.Equal("1", await node.Session.DoAsync("add 1"));
    }

    private static async Task<long> SumAsync(WetwareRuntime node)
    {
        var sum = await node.ReadMachineAsync("sum", (ScriptedMachine machine) => machine.Sum);
        return sum;
    }
}
