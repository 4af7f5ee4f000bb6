using System.Buffers;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>One node gets a bad build of a state machine, reports the matching health condition, and then gets a good build.</summary>
internal static class BuildDrills
{
    public static Task ThrowingBuildAsync(Drill drill) => RollBackAsync(drill, ConditionKind.MachineStopped);

    public static Task HangingBuildAsync(Drill drill) => RollBackAsync(drill, ConditionKind.MachineHung);

    public static Task MiscountingBuildAsync(Drill drill) => RollBackAsync(drill, ConditionKind.MachineDiverged);

    public static Task BuildWithoutSaveAsync(Drill drill) => RollBackAsync(drill, ConditionKind.MachineSaveFailed);

    public static Task BuildWithoutLoadAsync(Drill drill) => RollBackAsync(drill, ConditionKind.MachineSnapshotInvalid);

    public static async Task SlowBuildAsync(Drill drill)
    {
        await DeployFlawAsync(drill, ConditionKind.MachineBehind);
        await drill.SettleAsync(seconds: 40);
    }

    public static async Task BuildWithoutMachineAsync(Drill drill)
    {
        drill.AddMachine();
        await drill.StartAsync(3);
        var node = drill.PickVoter();
        await node.RestartAsync(node.Options with { Machines = [] });
        await node.ShowsAsync(ConditionKind.MachineUnregistered);
        await node.ShowsAsync(ConditionKind.MachineUnderReplicated, seconds: 60);

        await node.RestartAsync(node.Options with { Machines = drill.Options.Machines });
        await drill.SettleAsync(seconds: 40);
    }

    public static async Task HeldVersionAsync(Drill drill)
    {
        drill.AddMachine();
        await drill.StartAsync(3);
        MachineRegistration[] next = [drill.Options.Machines[0] with { Version = 2, HoldUpgrade = true }];
        foreach (var each in drill.Nodes)
        {
            await each.RestartAsync(each.Options with { Machines = next });
            await each.ShowsAsync(ConditionKind.MachineUpgradeHeld);
        }

        await drill.SettleAsync();
        await drill.Session.Machines.UpgradeAsync(Tally.Name);
        await Expect.UntilAsync(10, async () => (await drill.Session.Machines.ListAsync())[0].Version == 2);

        var node = drill.PickVoter();
        await node.RestartAsync(node.Options with { Machines = drill.Options.Machines });
        await node.ShowsAsync(ConditionKind.MachineOutdated);
        await node.RestartAsync(node.Options with { Machines = next });
        await drill.SettleAsync();
    }

    private static async Task RollBackAsync(Drill drill, ConditionKind flaw)
    {
        var node = await DeployFlawAsync(drill, flaw);
        await node.RestartAsync(node.Options with { Machines = drill.Options.Machines });

        // If a snapshot was taken between the wrong result and the next comparison of the replicas' states, it contains the wrong state.
        // Replaying the log with the good build cannot repair that, so the node takes the state of the others.
        await Task.Delay(10_000);
        if (flaw == ConditionKind.MachineDiverged && (await node.GetConditionsAsync()).FirstOrDefault(one => one.Kind == flaw) is { } left)
        {
            Expect.Says($"ww machine accept {Tally.Name}", left.Remedy);
            await drill.Session.Machines.AcceptAsync(Tally.Name);
        }

        await drill.SettleAsync(seconds: 40);
    }

    private static async Task<DrillNode> DeployFlawAsync(Drill drill, ConditionKind flaw)
    {
        drill.AddMachine();
        await drill.StartAsync(3);
        var node = drill.PickVoter();
        await drill.ReconnectAsync(drill.Besides(node)[0]);
        drill.Client.KeepNode();
        await node.RestartAsync(node.Options with { Machines = [new(Tally.Name, () => new FlawedTally(flaw))] });
        await drill.ServeAsync(Drill.Failover, () => node.ShowsAsync(flaw, seconds: 40));
        return node;
    }

    /// <summary>A <see cref="Tally"/> with a bug that causes the health condition <c>flaw</c>.</summary>
    private sealed class FlawedTally(ConditionKind flaw) : IReplicatedMachine
    {
        private readonly Tally _tally = new(new(0, default, false));

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            switch (flaw)
            {
                case ConditionKind.MachineStopped:
                    throw new InvalidOperationException("the build has a bug");
                case ConditionKind.MachineHung:
                    Thread.Sleep(Timeout.Infinite);
                    break;
                case ConditionKind.MachineDiverged:
                    _tally.Apply(context, command, new ArrayBufferWriter<byte>());
                    break;
            }

            _tally.Apply(context, command, reply);
        }

        public void OnTimer(MachineContext context, string timer) => _tally.OnTimer(context, timer);

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => _tally.Query(query, answer);

        public ulong? Digest() => _tally.Digest();

        public void Save(Stream output, int version)
        {
            if (flaw == ConditionKind.MachineSaveFailed)
            {
                throw new InvalidOperationException("the build has a bug");
            }

            _tally.Save(flaw == ConditionKind.MachineSnapshotInvalid ? Stream.Null : output, version);
        }

        public void Load(Stream input, int version)
        {
            if (flaw == ConditionKind.MachineBehind)
            {
                Thread.Sleep(1_500);
            }

            _tally.Load(input, version);
        }
    }
}
