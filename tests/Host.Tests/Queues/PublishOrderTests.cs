using System.Buffers;
using Wetware.Core;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Testing;

namespace Wetware.Host.Tests.Queues;

/// <summary>Publishes that nobody awaits one by one, through a cluster that loses commands and answers. All times are virtual.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class PublishOrderTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    [InlineData(200)]
    public async Task Each_group_keeps_the_order_of_the_calls(int groups)
    {
        var random = new Random((int)Property.Seed());
        using var machine = new QueueMachine();
        var sender = ScriptedTarget.Sender(ProposeAsync);
        await sender.ExecuteAsync(QueueCommand.RaiseLevel(ClusterLevel.Max), Stop);
        var queue = (await sender.ExecuteAsync(QueueCommand.CreateQueue("q", default), Stop)).Queue;
        List<(ulong Group, Task<QueueReply> Reply)> calls = [];
        for (var i = 0; i < 600; i++)
        {
            var publish = QueueOperation.Enqueue(queue, new byte[random.Next(40) == 0 ? 300 << 10 : 1]) with
            {
                Group = (ulong)random.Next(groups) + 1,
            };
            calls.Add((publish.Group, sender.ExecuteAsync(QueueCommand.Transact(publish), Stop).AsTask()));
            await Task.Delay(random.Next(4) == 0 ? 15 : 0, Stop);
        }

        foreach (var group in calls.GroupBy(static call => call.Group, static call => call.Reply))
        {
            var offsets = (await Task.WhenAll(group)).Select(static reply => reply.Outcomes[0].Offset).ToArray();
            Assert.Equal(offsets.Order(), offsets);
        }

        async Task<Outcome> ProposeAsync(ReadOnlyMemory<byte> command)
        {
            var (fate, reply) = (random.Next(6), new ArrayBufferWriter<byte>());
            if (fate != 0)
            {
                machine.Apply(machine.Applied.Next, time: 1, command.Span, reply);
            }

            await Task.Delay(random.Next(1, 30), Stop);
            return fate <= 1 ? Outcome.Unknown("the leader has changed") : Outcome.Committed(LogIndex.Zero, reply.WrittenMemory);
        }
    }
}
