using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Tests.Machines;

/// <summary>One of three replicas runs another build.</summary>
[Long]
[Simulated]
public sealed class MixedBuildTests : ShopCluster
{
    [Fact]
    public async Task An_older_replica_is_not_given_a_newer_command_even_if_no_version_is_declared()
    {
        await FoundThreeAsync(new Shop().Registration);
        await SellAsync(3);
        await DeployAsync(new Shop(2), 2);
        await CheckedAsync(2);
        var newer = new Shop(2).At(Nodes[2].Session);
        await FailsAsync(FailureReason.Unavailable, "has not switched", () => newer.ExecuteAsync(new Refund(), Limit));
        await FailsAsync(FailureReason.Conflict, "it has version 1", () => Session.Machines.UpgradeAsync("sum", Limit));
        Assert.Equal(4, await newer.ExecuteAsync(new Buy(9), Limit));
        foreach (var node in new[] { 0, 1 })
        {
            Assert.Null(
                (await UntilAsync(node, static one => one.Commands == 4 && one.Condition != ConditionKind.MachineBehind)).Condition
            );
            await DeployAsync(new Shop(2), node);
            await CheckedAsync(node);
        }

        await Session.UntilAsync(static machine => machine.Version == 2);
        Assert.Equal(3, await newer.ExecuteAsync(new Refund(), Limit));
    }

    [Fact]
    public async Task An_older_replica_is_not_given_a_newer_command_even_if_the_machine_keeps_its_version()
    {
        await FoundThreeAsync(new Shop().Registration);
        await SellAsync(3);
        await DeployAsync(new Shop(2).Registration with { Version = 1 }, 2);
        await CheckedAsync(2);
        await FailsAsync(FailureReason.Unavailable, "has not switched", () =>
            new Shop(2).At(Nodes[2].Session).ExecuteAsync(new Refund(), Limit)
        );
        Assert.Equal(3, await SoldAsync());
    }

    [Fact]
    public async Task Accepting_gives_a_replica_that_differs_the_state_of_the_majority()
    {
        await FoundThreeAsync(new Shop { HasDigest = true }.Registration);
        await SellAsync(5);
        await DeployAsync(new Shop { HasDigest = true, DoubledSeat = 3 });
        Assert.StartsWith("checksum mismatch", (await CheckedAsync()).Trouble, StringComparison.Ordinal);
        await Session.Machines.AcceptAsync("sum", Limit);
        Assert.Equal(5, await SoldAsync());
        Assert.Null((await CheckedAsync()).Condition);
        await new Shop().At(Session).ExecuteAsync(new Buy(9), Limit);
        await Nodes.StopAsync(2);
        Assert.Equal(6, await SoldAsync());
    }

    [Fact]
    public async Task Without_a_digest_only_the_replica_that_differs_is_blamed_and_a_rollback_heals_it()
    {
        await FoundThreeAsync(new Shop().Registration);
        await SellAsync(5);
        await DeployAsync(new Shop { DoubledSeat = 3 });
        Assert.Equal(ConditionKind.MachineDiverged, (await CheckedAsync()).Condition);

        // The diverged node forwards calls to the other replicas, and its snapshots keep the log entries.
        await SellAsync(150);
        Assert.Equal(155, await SoldAsync());
        Assert.Null((await CheckedAsync(1)).Condition);
        Assert.Null((await CheckedAsync(2)).Condition);

        await DeployAsync(new Shop());
        Assert.Null((await CheckedAsync()).Condition);
        Assert.Equal(155, await SoldAsync());
    }

    [Fact]
    public async Task A_second_copy_that_differs_from_the_only_other_one_is_blamed()
    {
        await DeployAsync(new Shop());
        await SellAsync(5);
        await DeployAsync(new Shop(), 1);
        await Eventually.TrueAsync(async () => await Session.Groups.ListAsync(Limit) is [_, { Voters.Length: 2, IsMoving: false }]);
        await CheckedAsync(1);
        await new Shop().At(Session).ExecuteAsync(new Buy(77), Limit);
        await DeployAsync(new Shop { DoubledSeat = 77 }, 1);
        Assert.Equal(ConditionSeverity.Error, (await CheckedAsync(1)).Severity);
        Assert.Null((await CheckedAsync()).Condition);
        Assert.Equal(6, await SoldAsync(1));
    }

    [Fact]
    public async Task A_copy_with_an_empty_disk_replays_the_commands_of_a_quiet_machine()
    {
        await DeployAsync(new Shop());
        await SellAsync(8);
        await DeployAsync(new Shop(), 1);
        Assert.Null((await CheckedAsync(1)).Condition);
        await DeployAsync(new Shop { DoubledSeat = 3 }, 2);
        var replica = await CheckedAsync(2);
        Assert.Equal((ConditionKind.MachineDiverged, ConditionSeverity.Error), (replica.Condition, replica.Severity));
    }

    [Fact]
    public async Task A_build_that_hangs_at_an_entry_in_its_snapshot_is_reported()
    {
        using var gate = new ManualResetEventSlim();
        await DeployAsync(new MachineRegistration("sum", static () => new ScriptedMachine()));
        await Session.DoAsync("wait");
        await Session.BackUpAsync(BackupFile);
        await DeployAsync(new MachineRegistration("sum", () => new ScriptedMachine { Wait = () => gate.Wait(Limit) }));
        Assert.Equal(ConditionKind.MachineHung, (await CheckedAsync()).Condition);
        gate.Set();
        await UntilAsync(0, static one => one.Condition is null);
    }

    [Fact]
    public async Task Calls_through_a_hung_replica_reach_the_others_also_beyond_its_backlog()
    {
        using var gate = new ManualResetEventSlim();
        await FoundThreeAsync(new("sum", static () => new ScriptedMachine()));
        await DeployAsync(new MachineRegistration("sum", () => new ScriptedMachine { Wait = () => gate.Wait(Limit) }));
        await CheckedAsync();
        await Session.DoAsync("wait");
        for (var i = 0; i < 12; i++)
        {
            await FailsAsync(FailureReason.Invalid, "no such word", () => Session.DoAsync(new('x', MachineLimits.CommandBytesMax)));
        }

        await UntilAsync(0, static one => one.Condition == ConditionKind.MachineHung);
        Assert.Equal("1", await Session.DoAsync("add 1"));
        Assert.Equal("1", await Session.SumAsync());
        gate.Set();
        await UntilAsync(0, static one => one is { Condition: null, Commands: 14 });
    }
}
