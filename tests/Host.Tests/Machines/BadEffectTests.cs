using System.Buffers;
using System.Buffers.Binary;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>Commands whose input the machine passes to its context, which refuses it.</summary>
[Medium]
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

    [Fact]
    public async Task A_refusal_in_a_timer_or_a_switch_ends_only_that_method()
    {
        var limit = TestContext.Current.CancellationToken;
        await using var cluster = await TestCluster.StartAsync(
            1,
            static (options, _) => options.Hosting(static () => new Careless()),
            null,
            limit
        );
        var session = cluster.Nodes[0].Session;
        await session.DoAsync("");

        Assert.Equal(["switch", "timer"], await session.MessagesAsync("before", 2));
        Assert.Equal("", await session.DoAsync(""));
    }

    [Theory]
    [InlineData(7u)]
    [InlineData(8u)]
    public void A_refusal_in_a_timer_stops_the_machine_only_below_level_8_also_after_a_snapshot(uint level)
    {
        var build = new MachineRegistration("sum", static () => new Careless { FailsSwitch = false });
        var core = new MachineCore(build);
        core.Apply(new(1), 1, new MachineRequest(MachineRequestKind.Switch, Number: 1, Account: level).Encode());
        using var snapshot = new MemoryStream();
        core.Capture(out _)(snapshot);
        snapshot.Position = 0;
        core = MachineCore.Load(build, snapshot);

        var failure = Record.Exception(() =>
            core.Apply(new(2), 2 * Careless.DayMilliseconds, new MachineRequest(MachineRequestKind.Tick).Encode()).ToArray()
        );

        Assert.Equal(level < 8, failure is MachineStoppedException);
    }

    [Fact]
    public async Task A_refusal_in_the_trial_of_a_version_prevents_the_switch_and_the_machine_serves()
    {
        var limit = TestContext.Current.CancellationToken;
        await using var cluster = await TestCluster.StartAsync(
            1,
            static (options, _) => options.Hosting(static () => new Careless()),
            null,
            limit
        );
        await cluster.Nodes[0].Session.DoAsync("");
        await cluster.Nodes[0].StopAsync(limit);
        await using var node = await WetwareNode.StartAsync(
            cluster.Nodes[0].Options.Hosting(static () => new Careless(), version: 2),
            null,
            limit
        );

        var machine = await node.Session.UntilAsync(static one =>
            one.Replicas is [var only]
            && only.Trouble.Contains("trial of the switch to version 2: OnVersion has ended early", StringComparison.Ordinal)
        );

        Assert.Equal(1, machine.Version);
        Assert.Equal("", await node.Session.DoAsync(""));
    }

    [Fact]
    public async Task A_reply_that_cannot_be_serialized_fails_only_its_call()
    {
        var limit = TestContext.Current.CancellationToken;
        await using var cluster = await TestCluster.StartAsync(
            1,
            static (options, _) => options.Hosting(static () => new Divider()),
            null,
            limit
        );
        var divider = cluster.Nodes[0].Session.Machines.Get(Divider.Contract);

        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() => divider.ExecuteAsync(0, limit));

        Assert.Contains("it took effect, but its reply cannot be serialized", failure.Message, StringComparison.Ordinal);
        Assert.Equal(0.5, await divider.ExecuteAsync(2, limit));
    }

    private sealed class Careless : IReplicatedMachine
    {
        public const ulong DayMilliseconds = 24 * 60 * 60 * 1_000;

        public bool FailsSwitch { get; init; } = true;

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) =>
            context.SetTimer("soon", context.CommandNumber == 1 ? context.Time : context.Time.AddDays(1));

        public void OnTimer(MachineContext context, string timer)
        {
            context.Publish("before", "timer"u8);
            context.Publish("", []);
        }

        public void OnVersion(MachineContext context, int former)
        {
            context.Publish("before", "switch"u8);
            context.SetTimer(FailsSwitch ? "" : "late", context.Time.AddDays(1));
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) { }

        public void Save(Stream output, int version) { }

        public void Load(Stream input, int version) { }
    }

    private sealed class Divider() : ReplicatedMachine<double, double, double>(Contract)
    {
        private static readonly JsonPayloadSerializer<double> s_number = new(NumberJson.Default.Double);

        public static MachineContract<double, double, double> Contract { get; } = new("sum", s_number, s_number, s_number);

        public override double Apply(MachineContext context, double command) => 1 / command;

        public override double Query(double query) => query;

        public override void Save(Stream output, int version) { }

        public override void Load(Stream input, int version) { }
    }
}

[JsonSerializable(typeof(double))]
internal sealed partial class NumberJson : JsonSerializerContext;
