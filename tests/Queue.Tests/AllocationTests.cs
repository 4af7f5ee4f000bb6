using System.Buffers;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>In steady state, the <c>QueueMachine</c> must not allocate.</summary>
public class AllocationTests
{
    [Theory]
    [InlineData(256)]
    [InlineData(1000)]
    public void A_put_allocates_nothing(int valueBytes)
    {
        // The history of changes and the chunks are small, so that they are in their steady state soon.
        using var machine = new QueueMachine(PayloadOptions.InMemory with { HistoryBytes = 0, ChunkBytes = 1 << 16 });
        var reply = new ArrayBufferWriter<byte>(1 << 16);
        var parts = new long[9];
        var put = Replica.Encode(QueueCommand.Transact(QueueOperation.Put("key"u8.ToArray(), new byte[valueBytes])));
        for (var part = 0; part < parts.Length; part++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < 2000; i++)
            {
                reply.ResetWrittenCount();
                machine.Apply(machine.Applied.Next, 2, put, reply);
            }

            parts[part] = GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Assert.Equal((0, 18_000UL), (parts.Order().ElementAt(parts.Length / 2), machine.Revision));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Enqueue_lease_and_ack_allocate_nothing(bool inSession)
    {
        using var machine = new QueueMachine();
        var reply = new ArrayBufferWriter<byte>(1 << 16);
        var index = 0UL;
        Apply(Replica.Encode(QueueCommand.CreateQueue("t", default)));
        var queue = QueueCodec.DecodeReply(reply.WrittenMemory).Queue;
        Apply(Replica.Encode(QueueCommand.OpenSession));
        var session = inSession ? QueueCodec.DecodeReply(reply.WrittenMemory).Session : 0;

        // The offsets of each round are known in advance, so that nothing must be decoded during the measurement.
        const int Rounds = 4500;
        var commands = new byte[Rounds * 3][];
        for (var round = 0; round < Rounds; round++)
        {
            var payload = new byte[40 + (round % 3 * 100)];
            var token = new LeaseToken((ulong)round, 1);
            var sequence = ((ulong)round * 3) + 1;
            commands[round * 3] = Replica.Encode(QueueCommand.Transact(QueueOperation.Enqueue(queue, payload)), session, sequence);
            commands[(round * 3) + 1] = Replica.Encode(QueueCommand.Lease(queue, 1, 1000), session, sequence + 1);
            commands[(round * 3) + 2] = Replica.Encode(QueueCommand.Transact(QueueOperation.Ack(queue, token)), session, sequence + 2);
        }

        // A collection of garbage, which another test can cause, empties the pool of buffers. So the median of several parts counts.
        const int Parts = 9;
        var parts = new long[Parts];
        for (var part = 0; part < Parts; part++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < commands.Length / Parts; i++)
            {
                Apply(commands[(part * commands.Length / Parts) + i]);
            }

            parts[part] = GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Assert.Equal(0, parts.Order().ElementAt(Parts / 2));
        Assert.Equal((ulong)Rounds, machine.Stats(queue)!.Value.Acked);

        void Apply(byte[] command)
        {
            reply.ResetWrittenCount();
            machine.Apply(new LogIndex(++index), 2, command, reply);
        }
    }
}
