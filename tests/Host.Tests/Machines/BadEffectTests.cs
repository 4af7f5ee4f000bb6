using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;
using Wetware.Queue.Applications;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>Commands whose input the machine passes to its context, which refuses it.</summary>
[Medium]
public sealed class BadEffectTests
{
    private static readonly MachineRegistration s_sum = new("sum", static () => new ScriptedMachine { Throws = true });

    [Theory]
    [InlineData("timer ", "the name of a timer")]
    [InlineData("publish  a", "the name of a queue")]
    [InlineData("publish ww/a a", "the name of a queue")]
    [InlineData("inflate 8388609", "a published message")]
    public void An_invalid_effect_stops_the_machine_and_fails_only_the_call_of_an_earlier_level(string command, string rule)
    {
        Assert.Contains(rule, Encoding.UTF8.GetString(Apply(new(s_sum), command, ClusterLevel.Tenth)), StringComparison.Ordinal);
        Assert.Throws<MachineStoppedException>(() => Apply(new(s_sum), command, ClusterLevel.Eleventh));
    }

    [Theory]
    [InlineData(ClusterLevel.Tenth, 0)]
    [InlineData(ClusterLevel.Eleventh, QueueLimits.PayloadBytesMax)]
    public void A_message_can_be_as_large_as_any_also_in_a_snapshot(int level, int kept)
    {
        var core = new MachineCore(s_sum);
        Apply(core, $"inflate {QueueLimits.PayloadBytesMax}", level);

        Assert.Equal(kept, Reloaded(s_sum, core).Unpublished.Sum(static message => message.Payload.Length));
    }

    [Theory]
    [InlineData(0u, 0ul, false, "")]
    [InlineData(1_000u, 1ul, false, "")]
    [InlineData(1_000u, 1ul, false, "failed")]
    [InlineData(1_000u, 1ul, true, "")]
    public async Task A_message_reaches_its_queue_or_becomes_a_dead_letter(uint bytesMax, ulong dead, bool isInItsGroup, string letters)
    {
        var limit = TestContext.Current.CancellationToken;
        await using var cluster = await TestCluster.StartAsync(1, static (options, _) => options with { Machines = [s_sum] }, null, limit);
        var session = cluster.Nodes[0].Session;
        await session.DoAsync("add 1");
        await session.Queues.OpenAsync("failed", default, limit);
        var queue = await session
            .Queues.Placed(QueuePlacement.In(new(isInItsGroup ? 2u : 1u)))
            .OpenAsync("large", new() { BytesMax = bytesMax, DeadLetters = letters }, limit);

        foreach (var bytes in new[] { 10, QueueLimits.PayloadBytesMax, 10 })
        {
            await session.DoAsync($"inflate {bytes}");
        }

        await Eventually.TrueAsync(async () =>
            await session.Queues.DescribeAsync(queue.Name, limit) is var info
            && (info.Stats.Ready, info.DeadLetterCount) == (3 - dead, dead)
        );
        await Eventually.TrueAsync(() =>
            cluster.Nodes[0].Conditions.Count(static one => one.Kind == ConditionKind.MessageUndeliverable) == (int)dead
        );

        await session.Queues.DeadLettersOf(queue).DropAllAsync(limit);
        await Eventually.TrueAsync(() => !cluster.Nodes[0].Conditions.Any(static one => one.Kind == ConditionKind.MessageUndeliverable));
    }

    [Fact]
    public async Task A_message_group_has_the_same_partition_for_a_machine_and_a_client()
    {
        var limit = TestContext.Current.CancellationToken;
        await using var cluster = await TestCluster.StartAsync(1, static (options, _) => options with { Machines = [s_sum] }, null, limit);
        var session = cluster.Nodes[0].Session;
        var queue = await session.Queues.OpenPartitionedAsync("wide", 4, default, limit);
        string[] groups = ["a", "b", "c", "x", "y", "z"];
        foreach (var group in groups)
        {
            await session.DoAsync($"group wide {group}");
        }

        foreach (var same in groups.GroupBy(group => queue.Choose(new() { Group = group })))
        {
            await Eventually.TrueAsync(async () => (await same.Key.StatsAsync(limit)).Accepted == (ulong)same.Count());
        }
    }

    [Theory]
    [InlineData("timer ", ClusterLevel.Seventh)]
    [InlineData("poison", ClusterLevel.Tenth)]
    public void An_entry_from_before_level_8_or_an_own_exception_stops_the_machine(string command, int level) =>
        Assert.Throws<MachineStoppedException>(() => Apply(new(s_sum), command, level));

    [Theory]
    [InlineData(7u)]
    [InlineData(8u)]
    [InlineData(10u)]
    [InlineData(11u)]
    public void A_refusal_in_a_timer_stops_the_machine_except_from_level_8_to_10_also_after_a_snapshot(uint level)
    {
        var build = new MachineRegistration("sum", static () => new Careless());
        var core = new MachineCore(build);
        core.Apply(new(1), 1, new MachineRequest(MachineRequestKind.Switch, Number: 1, Account: level).Encode());
        core = Reloaded(build, core);

        var failure = Record.Exception(() =>
            core.Apply(new(2), 2 * Careless.DayMilliseconds, new MachineRequest(MachineRequestKind.Tick).Encode()).ToArray()
        );

        Assert.Equal(level is < 8 or > 10, failure is MachineStoppedException);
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
            one.Replicas is [var only] && only.Trouble.Contains("trial of the switch to version 2", StringComparison.Ordinal)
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

    private static byte[] Apply(MachineCore core, string command, int level)
    {
        core.Apply(new(1), 1, new MachineRequest(MachineRequestKind.Switch, Number: 1).Encode());
        var opened = core.Apply(new(2), 1, new MachineRequest(MachineRequestKind.OpenSession, Number: 7).Encode());
        var request = new MachineRequest(MachineRequestKind.Admitted, BinaryPrimitives.ReadUInt64LittleEndian(opened[1..]), 1);
        var body = new ArrayBufferWriter<byte>();
        (CommandTag.Plain with { RejectsBadEffects = level >= ClusterLevel.Eighth }).Write(body, Encoding.UTF8.GetBytes(command));
        return core.Apply(new(3), 1, MachineRequests.Admitted(request, level).Encode(body.WrittenSpan)).ToArray();
    }

    private static MachineCore Reloaded(MachineRegistration build, MachineCore core)
    {
        using var snapshot = new MemoryStream();
        core.Capture(out _)(snapshot);
        return MachineCore.Load(build, new MemoryStream(snapshot.ToArray()));
    }

    private sealed class Careless : IReplicatedMachine
    {
        public const ulong DayMilliseconds = 24 * 60 * 60 * 1_000;

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) =>
            context.SetTimer("soon", context.Time.AddDays(1));

        public void OnTimer(MachineContext context, string timer)
        {
            context.Publish("before", "timer"u8);
            context.Publish("", []);
        }

        public void OnVersion(MachineContext context, int former)
        {
            context.Publish("before", "switch"u8);
            context.SetTimer(context.Version > 1 ? "" : "late", context.Time.AddDays(1));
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
