using System.Buffers;
using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Tests.Machines;

/// <summary>The replicas of a machine have different results.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class DisputeTests : ShopCluster
{
    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 0)]
    [InlineData(true, 1_500_000)]
    [Long]
    public async Task None_answers_until_all_have_taken_the_state_of_the_chosen_one(bool differsInReplies, int paddingBytes)
    {
        var draws = 0L;
        var machine = new MachineRegistration("sum", () =>
            new Lottery(() => Interlocked.Increment(ref draws), differsInReplies, paddingBytes)
        );
        await FoundThreeAsync(machine);
        await Session.Machines.Get("sum").ExecuteAsync([1], Limit);
        var chosen = await QueryAsync(1);
        await Session.UntilAsync(static found => found.Replicas.All(static one => one.Condition == ConditionKind.MachineDiverged));
        for (var node = 0; node < 3; node++)
        {
            var refusal = await Assert.ThrowsAnyAsync<WetwareException>(() => QueryAsync(node));
            Assert.Contains("run 'ww machine accept sum'", refusal.Message, StringComparison.Ordinal);
        }

        await Nodes[1].Session.Machines.AcceptAsync("sum", Limit);
        Assert.Equal([chosen, chosen, chosen], await Task.WhenAll(QueryAsync(0), QueryAsync(1), QueryAsync(2)));

        // A replay draws another number, and then comes to the adopted state in the log.
        await DeployAsync(machine, 2);
        await UntilAsync(2, static one => one is { Version: > 0, Condition: null });
        Assert.Equal(chosen, await QueryAsync(2));
    }

    [Fact]
    public async Task Later_messages_arrive_although_a_dropped_state_has_published_more()
    {
        // Only the leader publishes for the first command, because no other replica has a message to pass on.
        var talkative = -1;
        var instances = Enumerable.Range(0, 3).Select(node => new MachineRegistration("sum", () => new Crier(() => node == talkative)));
        await FoundWithBuildsAsync([.. instances]);
        talkative = Enumerable.Range(0, 3).Single(node => Nodes[node].Groups[1].IsLeader);
        var queue = await Session.Queues.OpenAsync("cries", default, Limit);
        var machine = Session.Machines.Get("sum");
        await machine.ExecuteAsync([0], Limit);
        await UntilAsync(talkative, static one => one.Condition == ConditionKind.MachineDiverged);
        await machine.ExecuteAsync([1], Limit);
        await Session.Machines.AcceptAsync("sum", Limit);
        await machine.ExecuteAsync([2], Limit);
        await machine.ExecuteAsync([3], Limit);

        await Eventually.TrueAsync(async () => await queue.ScanAsync(cancellationToken: Limit).CountAsync(Limit) >= 8);
        var cries = await queue.ScanAsync(cancellationToken: Limit).Select(static one => one.Payload.Span[0]).ToArrayAsync(Limit);
        Assert.Equal([0, 0, 0, 0, 0, 1, 2, 3], cries);
    }

    private async Task<long> QueryAsync(int node) =>
        BitConverter.ToInt64(await Nodes[node].Session.Machines.Get("sum").QueryAsync([], Limit));

    /// <summary>Publishes each command. For the command 0, a talkative instance publishes five messages, and any other none.</summary>
    private sealed class Crier(Func<bool> isTalkative) : IReplicatedMachine
    {
        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            var extra = isTalkative() ? 5 : 0;
            for (var left = command[0] == 0 ? extra : 1; left > 0; left--)
            {
                context.Publish("cries", command);
            }
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) { }

        public void Save(Stream output, int version) { }

        public void Load(Stream input, int version) { }
    }

    private sealed class Lottery(Func<long> draw, bool tells, int paddingBytes) : IReplicatedMachine
    {
        private long _number;

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            _number = draw();
            reply.Write(tells ? BitConverter.GetBytes(_number) : []);
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write(BitConverter.GetBytes(_number));

        public ulong? Digest() => tells ? null : (ulong)_number;

        public void Save(Stream output, int version) => output.Write([.. new byte[paddingBytes], .. BitConverter.GetBytes(_number)]);

        public void Load(Stream input, int version)
        {
            input.ReadExactly(new byte[paddingBytes]);
            _number = new BinaryReader(input).ReadInt64();
        }
    }
}
