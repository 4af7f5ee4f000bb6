using System.Text;
using Wetware.Core;
using Wetware.Protocol.Health;

namespace Wetware.Host.Tests.Machines;

/// <summary>A single node gets another build of its machine.</summary>
[Simulated]
public sealed class CodeChangeTests : ShopCluster
{
    [Fact]
    public async Task Garbage_fails_only_its_call_and_stays_rejected_under_a_build_that_could_read_it()
    {
        await DeployAsync(new Shop());
        foreach (var garbage in new[] { "{}", "", "null", "[", """{"Seat":4}""", """{"$type":"refund"}""" })
        {
            await FailsAsync(FailureReason.Invalid, "its serializer cannot read it: ", () =>
                Session.Machines.Get("sum").ExecuteAsync(Encoding.UTF8.GetBytes(garbage), Limit).AsTask()
            );
        }

        await SellAsync(2);
        await DeployAsync(new Shop(2));
        Assert.Null((await CheckedAsync()).Condition);
        Assert.Equal(2, await SoldAsync());
    }

    [Fact]
    public async Task A_build_that_cannot_read_an_accepted_command_stops_at_it_and_can_be_rolled_back()
    {
        await DeployAsync(new Shop());
        await SellAsync(20);
        await DeployAsync(new Shop(2) { RequiresCount = true });
        var replica = await CheckedAsync();
        Assert.Equal(ConditionKind.MachineStopped, replica.Condition);
        Assert.Matches("stopped at entry [0-9]+: .*cannot read the accepted command 1 of version 1: .*Count", replica.Trouble);

        await DeployAsync(new Shop());
        Assert.Equal(20, await SoldAsync());
    }

    [Fact]
    public async Task A_held_version_can_be_rolled_back_and_its_commands_wait_for_the_upgrade()
    {
        var second = new Shop(2) { Holds = true, DeclaresVersions = true };
        await DeployAsync(new Shop());
        await SellAsync(2);
        await DeployAsync(second);
        Assert.Equal(ConditionKind.MachineUpgradeHeld, (await CheckedAsync()).Condition);
        await FailsAsync(FailureReason.Unavailable, "has not switched", () => second.At(Session).ExecuteAsync(new Refund(), "r", Limit));
        await FailsAsync(FailureReason.Unavailable, "has not switched", () => new Shop(2).At(Session).ExecuteAsync(new Refund(), Limit));

        await DeployAsync(new Shop());
        Assert.Equal(2, await SoldAsync());
        await DeployAsync(second);
        await CheckedAsync();
        await Session.Machines.UpgradeAsync("sum", Limit);
        Assert.Equal(1, await second.At(Session).ExecuteAsync(new Refund(), "r", Limit));

        await DeployAsync(new Shop());
        Assert.Equal(ConditionKind.MachineOutdated, (await CheckedAsync()).Condition);
    }

    [Fact]
    public async Task A_build_that_replays_to_other_replies_does_not_answer_until_an_operator_accepts_it()
    {
        await DeployAsync(new Shop());
        await SellAsync(5);
        await Session.BackUpAsync(BackupFile);
        await DeployAsync(new Shop { DoubledSeat = 3 });
        var replica = await CheckedAsync();
        Assert.Equal((ConditionKind.MachineDiverged, ConditionSeverity.Error), (replica.Condition, replica.Severity));
        await FailsAsync(FailureReason.Unavailable, $"its runtime (now .NET {Environment.Version}) has changed", () => SoldAsync());
        await FailsAsync(FailureReason.Unavailable, "ww machine accept sum", () => SellAsync(1));

        await Session.Machines.AcceptAsync("sum", Limit);
        await UntilAsync(0, static one => one.Condition is null);
        Assert.Equal(6, await SoldAsync());
    }

    [Fact]
    public async Task A_command_with_a_key_takes_effect_once_through_a_snapshot_and_a_restart()
    {
        await DeployAsync(new Shop());
        var replies = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => BuyAsync(7, "order-1")));
        Assert.All(replies, static reply => Assert.Equal(1, reply));
        await SellIntoSnapshotAsync();
        await DeployAsync(new Shop());
        Assert.Equal(1, await BuyAsync(7, "order-1"));
        await FailsAsync(FailureReason.Conflict, "used for another command", () => BuyAsync(8, "order-1"));
        await FailsAsync(FailureReason.Invalid, "1 to 255 characters", () => BuyAsync(8, ""));
        Assert.Equal(122, await BuyAsync(7, "order-2"));

        Task<long> BuyAsync(int seat, string key) => new Shop().At(Session).ExecuteAsync(new Buy(seat), key, Limit);
    }
}
