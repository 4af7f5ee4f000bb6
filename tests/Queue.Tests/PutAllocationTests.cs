using System.Buffers;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>
/// What a put allocates while the history for watchers still grows. A median of calls would miss that, so this is the mean.
/// </summary>
public sealed class PutAllocationTests
{
    private const int Puts = 3_000;

    [Theory]
    [InlineData(200)]
    [InlineData(500)]
    public void A_put_on_a_new_replica_does_not_allocate_its_value(int valueBytes)
    {
        using var machine = new QueueMachine();
        var command = new ArrayBufferWriter<byte>();
        var reply = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(
            QueueCommand.Transact([QueueOperation.Put("key"u8.ToArray(), new byte[valueBytes], 0)]),
            session: 0,
            sequence: 0,
            command
        );
        _ = Measure();
        for (var round = 0; round < 4; round++)
        {
            Assert.InRange(Measure(), 0, 64);
        }

        Assert.Equal(5UL * Puts, machine.Revision);

        long Measure()
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < Puts; i++)
            {
                reply.ResetWrittenCount();
                machine.Apply(machine.Applied.Next, 1, command.WrittenSpan, reply);
            }

            return (GC.GetAllocatedBytesForCurrentThread() - before) / Puts;
        }
    }
}
