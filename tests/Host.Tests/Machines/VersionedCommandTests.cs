using System.Buffers;
using Microsoft.Extensions.DependencyInjection;
using Wetware.Client;
using Wetware.Host.Hosting;
using Wetware.Protocol.Machines;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>The examples of docs/guides/machine-changes.md.</summary>
[Simulated]
public sealed class VersionedCommandTests : ShopCluster
{
    [Fact]
    public async Task Each_command_is_read_in_its_own_format_also_after_the_switch_and_in_a_replay()
    {
        var services = new ServiceCollection();
        var wetware = new WetwareBuilder(services);
        wetware.AddMachine<Counter>("sum", machine => machine with { Version = 2, HoldUpgrade = true });
        await using var provider = services.BuildServiceProvider();
        await DeployAsync(WetwareOptions.Default.WithMachinesOf(provider).Machines[0]);

        var counter = Session.Machines.Get(NewContract());
        Assert.Equal(new(5), await counter.ExecuteAsync(new(5), Limit));
        Assert.Equal(new(11), await counter.ExecuteAsync(new(2, Times: 3), Limit));
        Assert.Equal([12], await Session.Machines.Get("sum").ExecuteAsync([1], Limit));

        var backup = BackupFile;
        await Session.BackUpAsync(backup);
        var summary = BackupReplay.Run(backup, new MachineRegistration("sum", () => new Counter()) { Version = 2 });
        Assert.Equal(new(Loaded: 0, Replayed: 3, Compared: 3), summary);
    }

    private static MachineContract<Add, Add, Add> NewContract()
    {
        var (firstFormat, secondFormat) = (new Format(hasTimes: false), new Format(hasTimes: true));
        var commands = new VersionedSerializer<Add>(add => add.Times == 1 ? 1 : 2, firstFormat, secondFormat);
        return new("sum", commands, firstFormat, firstFormat);
    }

    private sealed record Add(byte Amount, byte Times = 1);

    private sealed class Format(bool hasTimes) : IPayloadSerializer<Add>
    {
        public void Serialize(Add value, IBufferWriter<byte> output) =>
            output.Write<byte>(hasTimes ? [value.Times, value.Amount] : [value.Amount]);

        public Add Deserialize(ReadOnlySpan<byte> payload) => hasTimes ? new(payload[1], payload[0]) : new(payload[0]);
    }

    private sealed class Counter() : ReplicatedMachine<Add, Add, Add>(NewContract())
    {
        private byte _sum;

        public override Add Apply(MachineContext context, Add command) => new(_sum += (byte)(command.Amount * command.Times));

        public override Add Query(Add query) => new(_sum);

        public override void Save(Stream output, int version) => output.WriteByte(_sum);

        public override void Load(Stream input, int version) => _sum = (byte)input.ReadByte();
    }
}
