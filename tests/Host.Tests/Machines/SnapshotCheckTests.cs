using Wetware.Protocol.Health;

namespace Wetware.Host.Tests.Machines;

/// <summary>A machine whose <c>Load</c> does not restore what its <c>Save</c> has written.</summary>
[Simulated]
public sealed class SnapshotCheckTests : ShopCluster
{
    [Fact]
    public async Task A_snapshot_that_does_not_load_never_replaces_the_log()
    {
        var broken = new Shop { HasDigest = true, ForgetsFlush = true };
        await DeployAsync(broken);
        await SellAsync(120);
        await UntilAsync(0, static one => one.Condition == ConditionKind.MachineSnapshotInvalid);

        // The check at the node's start finds the invalid snapshot too, without any command.
        await DeployAsync(broken);
        Assert.Equal(ConditionKind.MachineSnapshotInvalid, (await CheckedAsync()).Condition);
        Assert.Equal(120, await SoldAsync());
        await Session.BackUpAsync(BackupFile);
        Assert.Equal(120, Testing.BackupReplay.Run(BackupFile, new Shop().Registration).Replayed);
    }

    [Fact]
    public async Task A_build_that_loads_another_state_stops_and_every_instance_is_disposed_of()
    {
        var instances = 0;
        var sound = new Shop { HasDigest = true, Counted = change => Interlocked.Add(ref instances, change) };
        await DeployAsync(sound);
        await SellIntoSnapshotAsync();
        await DeployAsync(sound with { ForgetsLoad = true });
        Assert.Matches("cannot load its snapshot: .* was saved with digest", (await CheckedAsync()).Trouble);

        await DeployAsync(sound);
        Assert.Equal(120, await SoldAsync());
        await Nodes.StopAsync(0);
        await Eventually.TrueAsync(() => Volatile.Read(ref instances) == 0);
    }

    [Theory]
    [InlineData(true, "no conversion")]
    [InlineData(false, "was saved with digest")]
    public async Task A_build_that_fails_only_at_its_own_version_causes_no_switch(bool throws, string reason)
    {
        await DeployAsync(new Shop());
        await SellAsync(3);
        await DeployAsync(
            new Shop(2)
            {
                HasDigest = true,
                FailsSwitch = throws,
                SavesNothingFromSwitch = true,
            }
        );
        Assert.Matches($"failed a trial of the switch to version 2: .*{reason}", (await CheckedAsync()).Trouble);
        await FailsAsync(Core.FailureReason.Conflict, reason, () => Session.Machines.UpgradeAsync("sum", Limit));

        await DeployAsync(new Shop());
        Assert.Equal(3, await SoldAsync());
    }

    [Fact]
    [Long]
    public async Task A_snapshot_above_the_limit_is_stored_with_a_warning()
    {
        await DeployAsync(new Shop().Registration with { VerifiedSnapshotBytesMax = 10 });
        await SellIntoSnapshotAsync();
        var replica = await UntilAsync(0, static one => one.Condition == ConditionKind.MachineSnapshotInvalid);
        Assert.Equal(ConditionSeverity.Warning, replica.Severity);
    }
}
