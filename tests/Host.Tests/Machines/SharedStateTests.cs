using System.Buffers;
using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Protocol.Machines;
using Wetware.Testing;

namespace Wetware.Host.Tests.Machines;

/// <summary>A machine that keeps its state in an object from outside, such as an injected singleton.</summary>
public sealed class SharedStateTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Instances_that_share_their_state_acknowledge_no_change(bool hasDigest)
    {
        var shared = new StrongBox<byte>();
        MachineRegistration[] machines =
        [
            new("sum", () => new Counter(shared, hasDigest)),
            new("own", () => new Counter(new(), hasDigest)),
        ];
        await using var cluster = await TestCluster.StartAsync(
            1,
            (options, _) => options with { Machines = machines },
            null,
            TestContext.Current.CancellationToken
        );
        var session = cluster.Nodes[0].Session;
        using var stop = new CancellationTokenSource();
        var first = session.Machines.Get("sum").ExecuteAsync(new byte[1], stop.Token);

        await session.UntilAsync(static machine =>
            machine.Replicas.Any(static one => one.Trouble.Contains("must own all of its state", StringComparison.Ordinal))
        );
        await stop.CancelAsync();
        Assert.True(await Record.ExceptionAsync(async () => await first) is WetwareException or OperationCanceledException);
        Assert.Equal("", await session.DoAsync("add", "own"));
    }

    private sealed class Counter(StrongBox<byte> count, bool hasDigest) : IReplicatedMachine
    {
        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply) => count.Value++;

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write([count.Value]);

        public void Save(Stream output, int version) => output.WriteByte(count.Value);

        public void Load(Stream input, int version) => count.Value = (byte)input.ReadByte();

        public ulong? Digest() => hasDigest ? count.Value : null;
    }
}
