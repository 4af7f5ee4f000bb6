using System.Buffers;
using System.Buffers.Binary;
using Wetware.Core;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>Commands whose input the machine passes to its context, which refuses it.</summary>
public sealed class BadEffectTests
{
    private static readonly MachineRegistration s_sum = new("sum", static () => new ScriptedMachine { Throws = true });

    [Fact]
    public async Task Only_the_call_fails()
    {
        var limit = TestContext.Current.CancellationToken;
        await using var cluster = await TestCluster.StartAsync(1, static (options, _) => options with { Machines = [s_sum] }, null, limit);
        var session = cluster.Nodes[0].Session;
        (string Command, string Rule)[] cases =
        [
            ("timer " + new string('a', 256), "the name of a timer"),
            ("timer ", "the name of a timer"),
            ("publish  a", "the name of a queue"),
            ("publish ww/a a", "the name of a queue"),
            ("inflate", "a published message"),
        ];
        foreach (var (command, rule) in cases)
        {
            var failure = await Assert.ThrowsAnyAsync<WetwareException>(() => session.DoAsync(command));
            Assert.Contains(rule, failure.Message, StringComparison.Ordinal);
        }

        Assert.Equal("1", await session.DoAsync("add 1"));
    }

    [Theory]
    [InlineData("timer ", false)]
    [InlineData("poison", true)]
    public void An_entry_from_before_level_8_or_an_own_exception_stops_the_machine(string command, bool isEighth)
    {
        var (core, body) = (new MachineCore(s_sum), new ArrayBufferWriter<byte>());
        core.Apply(new(1), 1, new MachineRequest(MachineRequestKind.Switch, Number: 1).Encode());
        var opened = core.Apply(new(2), 1, new MachineRequest(MachineRequestKind.OpenSession, Number: 7).Encode());
        var request = new MachineRequest(MachineRequestKind.Admitted, BinaryPrimitives.ReadUInt64LittleEndian(opened[1..]), 1);
        (CommandTag.Plain with { RejectsBadEffects = isEighth }).Write(body, System.Text.Encoding.UTF8.GetBytes(command));

        Assert.Throws<MachineStoppedException>(() => core.Apply(new(3), 1, request.Encode(body.WrittenSpan)).ToArray());
    }
}
