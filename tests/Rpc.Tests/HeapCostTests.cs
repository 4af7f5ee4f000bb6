using System.Buffers.Binary;
using Wetware.Rpc.Tests.Generated;
using Wetware.Rpc.Vat.Generated;

namespace Wetware.Rpc.Tests;

using Bench = Wetware.Bench.Rpc.Generated.Bench;

/// <summary>
/// What a peer makes a connection hold is charged at its cost: the charge is compared with the heap. The tests run alone, because the heap
/// belongs to the whole process.
/// </summary>
[Collection(nameof(Listening))]
public sealed class HeapCostTests(ITestOutputHelper output)
{
    private const int Count = 20_000;

    /// <summary>What floods send, by name. The question ids start at 1.</summary>
    private static readonly Dictionary<string, Action<Message.Builder, uint>> s_floods = new()
    {
        ["bootstrap"] = static (message, i) => message.InitBootstrap().QuestionId = i,
        ["calls that wait"] = static (message, i) => Fills.FillCall(message, i, 0, Worker.TypeId, Fills.Hang),
        ["calls that fail"] = static (message, i) => Fills.FillCall(message, i, 0, Worker.TypeId, 999),
        ["capabilities that the peer lends"] = static (message, i) =>
        {
            Fills.FillCall(message, i, 0, Worker.TypeId, Fills.Hang);
            var table = message.Call.Params.InitCapTable(10);
            for (var j = 0; j < table.Count; j++)
            {
                var lent = table[j];
                lent.SenderHosted = (i * 10) + (uint)j;
            }
        },
        ["results that are kept"] = static (message, i) =>
        {
            Fills.FillCall(message, i, 0, Worker.TypeId, Fills.EchoCap);
            Fills.FillCap(message.Call.Params, 5);
        },
    };

    public static TheoryData<string> Floods => [.. s_floods.Keys];

    [Theory]
    [MemberData(nameof(Floods))]
    [Long]
    public async Task The_charge_of_a_flood_is_its_cost(string flood)
    {
        await using var peer = await FloodPeer.StartAsync(new WorkerServer(), Roomy());
        await MeasureAsync(flood, peer, () => peer.SendAsync(1, Count, s_floods[flood]), expectedAnswers: Count);
    }

    [Fact]
    public async Task The_charge_of_capabilities_that_a_peer_never_releases_is_their_cost()
    {
        const ushort NextMethod = 1;
        await using var peer = await FloodPeer.StartAsync(new BenchServer(), Roomy());
        await MeasureAsync(
            "exports",
            peer,
            () => peer.SendAsync(1, Count, static (message, i) => Fills.FillCall(message, i, 0, Bench.TypeId, NextMethod)),
            Count
        );
    }

    [Fact]
    public async Task A_frame_takes_memory_as_it_arrives()
    {
        await using var peer = await FloodPeer.StartAsync(new WorkerServer());
        var header = new byte[8];
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(4), (Limits.FrameBytesMax / 8) - 1);
        await peer.SendBytesAsync(header);
        await peer.SendBytesAsync(new byte[1 << 20]);
        await UntilAsync(peer, () => peer.Connection.HeapBytes >= 1 << 20);
        Assert.InRange(peer.Connection.HeapBytes, 1 << 20, 4 << 20);
    }

    private async Task MeasureAsync(string name, FloodPeer peer, Func<Task> flood, int expectedAnswers)
    {
        await peer.SendAsync(0, 1, s_floods["bootstrap"]);
        _ = peer.DropAnswersAsync();
        await UntilAsync(peer, () => peer.Connection.AnswerCount == 1);
        var (heap, charge) = (GC.GetTotalMemory(true), peer.Connection.HeapBytes);
        await flood();
        await UntilAsync(peer, () => peer.Connection.AnswerCount == expectedAnswers + 1);
        heap = GC.GetTotalMemory(true) - heap;
        charge = peer.Connection.HeapBytes - charge;
        output.WriteLine($"{name}: {heap / Count} bytes each, charged {charge / Count}");
        Assert.Null(peer.Connection.CloseReason);
        Assert.InRange(heap, charge * 0.5, charge * 1.1);
    }

    private static RpcOptions Roomy() =>
        RpcOptions.Default with
        {
            InboundCallBytesMax = 1 << 30,
            HeldResultBytesMax = 1 << 30,
            Memory = new MemoryQuota(1L << 32),
        };

    private static async Task UntilAsync(FloodPeer peer, Func<bool> holds)
    {
        var isReached = false;
        await Eventually.TrueAsync(() => (isReached = holds()) || peer.Connection.CloseReason is not null);
        Assert.True(isReached, $"the connection has closed: {peer.Connection.CloseReason}");
    }
}
