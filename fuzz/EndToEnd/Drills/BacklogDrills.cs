using System.Buffers;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.EndToEnd.Drills;

/// <summary>Consumers work off a backlog under an alarm, while producers are refused. Each message has only one attempt.</summary>
internal static class BacklogDrills
{
    private const int Messages = 12;
    private const int MessageBytes = 2_000;

    public static Task ConsumersOnFullDisksAsync(Drill drill) => RunAsync(drill, drill.Pick(1, 3), async () =>
        {
            drill.Nodes.ForEach(static node => node.Host.FreeDiskBytes = 100 << 20);
            await Task.Delay(2_000);
            drill.Nodes.ForEach(static node => node.Host.FreeDiskBytes = 0);
            await Task.WhenAll(drill.Nodes.Select(static node => node.ShowsAsync(ConditionKind.DiskFull)));
        });

    public static Task ConsumersWithFullMemoryAsync(Drill drill)
    {
        drill.Options = drill.Options with { MemoryBudgetBytes = 128 << 20 };
        return RunAsync(drill, nodes: 1, async () =>
        {
            for (var batch = 0; !await drill.Leader.HasAsync(ConditionKind.MemoryFull); batch++)
            {
                var keys = Enumerable.Range(0, 1_000).Select(i => $"{batch}/{i}".PadLeft(1_000));
                await Expect.FailureOfAsync(
                    keys.Aggregate(drill.Session.Queues.Transaction(), static (all, key) => all.Put(key, default)).CommitAsync().AsTask()
                );
            }
        });
    }

    /// <summary>Handlers call a cluster that is away, for longer than their client's patience, their timeout or their lease.</summary>
    public static async Task ConsumersInOutageAsync(Drill drill)
    {
        await drill.StartAsync(1);
        var node = drill.Nodes[0];
        await using var client = await drill.ConnectAsync(node, outageSeconds: 3);
        var results = await client.Session.Queues.OpenAsync("results");
        var common = new HandlerOptions { Concurrency = drill.Pick(1, 4), OnError = failure => drill.Cluster.Log(failure.Message) };
        HandlerOptions[] kinds =
        [
            common,
            common with
            {
                Timeout = TimeSpan.FromSeconds(2),
            },
            common with
            {
                Visibility = TimeSpan.FromSeconds(4),
            },
        ];
        var queues = await Task.WhenAll(kinds.Select((_, index) => OpenBacklogAsync(client.Session, $"backlog{index}")));
        using var stopping = new CancellationTokenSource();
        var consumers = Task.WhenAll(queues.Zip(kinds, (queue, options) => queue.ProcessAsync(HandleAsync, options, stopping.Token)));
        await Task.Delay(drill.Random.Between(300, 800));
        node.Host.Kill();
        await Task.Delay(drill.Pick(10_000, 45_000));
        node.Host.Start();
        await drill.SettleAsync();
        await Task.Delay(3_000);
        await Task.WhenAll(queues.Select(AwaitAcksAsync));
        await stopping.CancelAsync();
        await consumers;

        async ValueTask HandleAsync(QueueMessage message, CancellationToken stop)
        {
            await Task.Delay(300, stop);
            await results.PublishAsync(new byte[100], default, stop);
        }
    }

    private static async Task RunAsync(Drill drill, int nodes, Func<Task> fill)
    {
        drill.HasTrouble = true;
        drill.Options = drill.Options with { Machines = [new(Tally.Name, static () => new Counter())] };
        await drill.StartAsync(nodes);
        drill.Traffic.CallsMachine = false;
        var session = drill.Session;
        var results = await session.Queues.OpenAsync("results");
        var machine = session.Machines.Get(Tally.Name);
        Func<QueueMessage, CancellationToken, ValueTask>[] handlers =
        [
            async (message, stop) =>
                await session.Queues.Transaction().Ack(message.Lease).Publish(results, new byte[100]).CommitAsync(stop),
            async (_, stop) => await results.PublishAsync(new byte[100], default, stop),
            async (message, stop) => await results.PublishAsync(new byte[100], new() { IdempotencyKey = $"{message.Offset}" }, stop),
            async (message, stop) =>
                await session.Keys.PutAsync($"done/{message.Offset}", new byte[100].AsMemory(), cancellationToken: stop),
            async (message, stop) => await machine.ExecuteAsync("done"u8, idempotencyKey: $"{message.Offset}", stop),
            async (_, stop) => await results.PublishAsync(new byte[2 * MessageBytes], default, stop),
        ];
        var queues = await Task.WhenAll(handlers.Select((_, index) => OpenBacklogAsync(session, $"backlog{index}")));
        var (looped, failing) = (await OpenBacklogAsync(session, "looped"), await OpenBacklogAsync(session, "failing"));
        await fill();

        using var stopping = new CancellationTokenSource();
        var options = new HandlerOptions { Concurrency = 4, OnError = failure => drill.Cluster.Log(failure.Message) };
        var consumers = Task.WhenAll([
            .. queues.Zip(handlers, (queue, handler) => queue.ProcessAsync(handler, options, stopping.Token)),
            failing.ProcessAsync(static (_, _) => throw new FormatException("the message's own fault"), options, stopping.Token),
        ]);
        await Expect.FailsAsync(FailureReason.Exhausted, results.PublishAsync("new"u8).AsTask());
        await Expect.FailsAsync(FailureReason.Exhausted, machine.ExecuteAsync("new"u8).AsTask());
        if (await drill.Leader.HasAsync(ConditionKind.DiskFull))
        {
            await Expect.FailsAsync(FailureReason.Exhausted, ForwardAsync(count: 1, MessageBytes + 1));
        }

        await ForwardAsync(Messages, MessageBytes);
        await Task.WhenAll(queues[..^1].Select(AwaitAcksAsync));

        // The client knows of the alarm, so its acks do not wait, and do not ride on a publish that is refused.
        Expect.That(results.Binding.Sender.HasAlarm);
        await Expect.UntilAsync(30, async () => (await failing.StatsAsync()).Dead == Messages);
        Expect.Equal(Messages, BitConverter.ToInt64(await machine.QueryAsync([])));

        // The last handler adds more than it frees, so it waits for room.
        Expect.That(await queues[^1].StatsAsync() is { Acked: 0, Dead: 0 });
        await stopping.CancelAsync();
        await consumers;
        foreach (var node in drill.Nodes)
        {
            node.Host.FreeDiskBytes = long.MaxValue;
            await node.RestartAsync(node.Options with { MemoryBudgetBytes = 512 << 20 });
        }

        await drill.SettleAsync(seconds: 60);
        Expect.Equal((ulong)Messages, (await queues[^1].StatsAsync()).Ready);

        async Task ForwardAsync(int count, int bytes)
        {
            await foreach (var lease in looped.ConsumeAsync().Take(count))
            {
                await using (lease)
                {
                    await session.Queues.Transaction().Ack(lease).Publish(results, new byte[bytes]).CommitAsync();
                }
            }
        }
    }

    private static Task AwaitAcksAsync(MessageQueue queue) =>
        Expect.PassesAsync(60, async () => Expect.Equal((queue.Name, (ulong)Messages), (queue.Name, (await queue.StatsAsync()).Acked)));

    private static async Task<MessageQueue> OpenBacklogAsync(WetwareSession session, string name)
    {
        var queue = await session.Queues.OpenAsync(name, new QueueOptions { AttemptsMax = 1 });
        await Task.WhenAll(Enumerable.Range(0, Messages).Select(_ => queue.PublishAsync(new byte[MessageBytes]).AsTask()));
        return queue;
    }

    private sealed class Counter : IReplicatedMachine
    {
        private long _count;

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            _count += command.SequenceEqual("done"u8) ? 1 : 0;
            reply.Write(BitConverter.GetBytes(1L));
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write(BitConverter.GetBytes(_count));

        public void Save(Stream output, int version) => output.Write(BitConverter.GetBytes(_count));

        public void Load(Stream input, int version)
        {
            using var reader = new BinaryReader(input);
            _count = reader.ReadInt64();
        }
    }
}
