using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Host.Tests.Machines;

[Simulated]
public sealed class MachineAdminTests : ShopCluster
{
    [Fact]
    public async Task An_unregistered_machine_is_backed_up_until_it_is_removed_and_then_its_name_is_free()
    {
        await DeployAsync(new Shop());
        await SellAsync(3);
        await FailsAsync(FailureReason.Conflict, "is registered on", () => Session.Machines.RemoveAsync("sum", Limit));
        await FailsAsync(FailureReason.NotFound, "there is no machine", () => Session.Machines.RemoveAsync("none", Limit));

        await DeployAsync(build: null);
        await UntilAsync(0, static one => one.Condition == ConditionKind.MachineUnregistered);
        await Session.BackUpAsync(BackupFile);
        Assert.Equal(3, Testing.BackupReplay.Run(BackupFile, new Shop().Registration).Replayed);

        await Session.Machines.RemoveAsync("sum", Limit);
        Assert.Empty(await Session.Machines.ListAsync(Limit));
        await FailsAsync(FailureReason.NotFound, "there is no machine", () => SoldAsync());
        await Session.BackUpAsync(BackupFile);
        Assert.Throws<WetwareException>(() => Testing.BackupReplay.Run(BackupFile, new Shop().Registration));

        await DeployAsync(new Shop());
        Assert.Equal(0, await SoldAsync());
    }

    [Fact]
    public async Task Builds_with_either_name_run_a_renamed_machine_until_the_former_name_is_removed()
    {
        var renamed = new Shop { Name = "shop" };
        await DeployAsync(new Shop());
        await SellIntoSnapshotAsync();
        await FailsAsync(FailureReason.Invalid, "the name of a machine", () => Session.Machines.RenameAsync("sum", "no name", Limit));
        await Session.Machines.RenameAsync("sum", "shop", Limit);
        await SellAsync(1);
        await FailsAsync(FailureReason.Conflict, "still has its former name", () => Session.Machines.RenameAsync("shop", "third", Limit));

        // The first start finds the rename in the log, and the later ones in a snapshot.
        foreach (var build in new[] { renamed, new Shop(), renamed })
        {
            await DeployAsync(build);
            Assert.Equal((121, 121), (await SoldAsync(), await SoldAsync(name: "shop")));
            await Session.BackUpAsync(BackupFile);
        }

        await Session.Machines.RemoveAsync("sum", Limit);
        Assert.Equal([("shop", null)], (await Session.Machines.ListAsync(Limit)).Select(static one => (one.Name, one.FormerName)));
        Assert.Equal(121, await SoldAsync(name: "shop"));
    }
}
