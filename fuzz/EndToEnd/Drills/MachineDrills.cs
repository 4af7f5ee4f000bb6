using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>The code of a machine changes, or is missing on some nodes.</summary>
internal static class MachineDrills
{
    public static async Task FewHostsAsync(Drill drill)
    {
        drill.AddMachine();
        drill.Options = drill.Options with { ReplaceDeadAfter = TimeSpan.FromSeconds(5), LeaveOnStop = drill.Coin() };
        await drill.StartAsync(3);
        var keeper = await drill.AddAsync(drill.Options with { Machines = [] });
        await drill.SettleAsync();
        var gone = drill.Pick(drill.Besides(keeper));
        drill.Nodes.Remove(gone);
        if (drill.Options.LeaveOnStop)
        {
            await gone.Host.StopAsync();
        }

        gone.Host.Kill();
        await drill.ServeAsync(Drill.Failover, () =>
            Expect.UntilAsync(20, async () => (await drill.GroupAsync(2)).Voters.Contains(keeper.Id))
        );
        await keeper.Host.RunAsync(node => drill.Traffic.SendAsync(node.Session));
        await drill.AddAsync();
        await drill.SettleAsync();
    }

    public static async Task VersionsAsync(Drill drill)
    {
        drill.AddMachine();
        await drill.StartAsync(3);
        var machines = drill.Session.Machines;
        var next = drill.Options.Machines[0] with { Version = 2, HoldUpgrade = true };
        await DeployAsync([next]);
        Expect.Equal(1, (await machines.ListAsync())[0].Version);
        await Expect.UntilAsync(10, async () => await Expect.FailureOfAsync(machines.UpgradeAsync(Tally.Name)) is null);
        await Expect.UntilAsync(10, async () => (await machines.ListAsync())[0].Version == 2);
        await machines.RenameAsync(Tally.Name, "renamed");
        await Expect.FailsAsync(FailureReason.Conflict, machines.RemoveAsync("renamed"));
        await drill.Traffic.SendAsync(drill.Session);
        Expect.Same(await machines.Get(Tally.Name).QueryAsync([]), await machines.Get("renamed").QueryAsync([]));
        await DeployAsync([]);
        drill.Traffic.CallsMachine = false;
        await Expect.UntilAsync(10, async () => await Expect.FailureOfAsync(machines.RemoveAsync("renamed")) is null);
        await Expect.FailsAsync(FailureReason.NotFound, machines.Get("renamed").QueryStaleAsync([]));
        await drill.SettleAsync();

        async Task DeployAsync(MachineRegistration[] code)
        {
            foreach (var node in drill.Nodes)
            {
                await node.RestartAsync(node.Options with { Machines = code });
                await Expect.UntilAsync(20, () => node.Groups is [{ IsReady: true }, { IsReady: true }]);
            }
        }
    }

    /// <summary>One replica's state differs from that of the others.</summary>
    public static async Task DivergenceAsync(Drill drill)
    {
        drill.AddMachine();
        await drill.StartAsync(3);
        var odd = drill.PickVoter();
        List<Tally> instances = [];
        await odd.RestartAsync(odd.Options with { Machines = [new(Tally.Name, Create)] });
        await drill.SettleAsync();
        instances.ForEach(static tally => tally.Load(new MemoryStream(BitConverter.GetBytes(1_000L)), 1));
        await drill.Session.Machines.Get(Tally.Name).ExecuteAsync(new byte[8]);
        drill.Traffic.CallsMachine = false;
        await Expect.UntilAsync(30, () => odd.HasAsync(ConditionKind.MachineDiverged));
        await Expect.UntilAsync(10, () => drill.Besides(odd)[0].HasAsync(ConditionKind.MachineDiverged));
        Expect.Equal(2, BitConverter.ToInt64(await odd.Host.RunAsync(static node => node.Session.Machines.Get(Tally.Name).QueryAsync([]))));
        odd.LoseDisk();
        odd.Host.Start();
        await drill.SettleAsync(seconds: 40);

        Tally Create()
        {
            instances.Add(new(new(0, default, false)));
            return instances[^1];
        }
    }
}
