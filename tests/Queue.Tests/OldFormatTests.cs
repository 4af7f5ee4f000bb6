using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>Snapshots of earlier versions are still read, so that their data folders stay usable.</summary>
public class OldFormatTests
{
    [Fact]
    public void Queues_of_the_first_format_keep_their_numbers_and_counts()
    {
        using var machine = new QueueMachine();
        machine.Restore(new BytesInMemory(Snapshot("one", "two")));
        Assert.Equal(new QueueId(2), machine.Find("two"));
        Assert.Equal(7UL, machine.Stats(new QueueId(1))!.Value.Accepted);
        Assert.Equal(new LogIndex(5), machine.Applied);

        // It is written in the current format.
        var again = new ArrayBufferWriter<byte>();
        machine.Snapshot(again);
        using var next = new QueueMachine();
        next.Restore(new BytesInMemory(again.WrittenMemory));
        Assert.Equal(machine.Digest, next.Digest);
        again.ResetWrittenCount();
        next.Apply(new LogIndex(6), 1_000, Replica.Encode(QueueCommand.Lease(new QueueId(2), 1, 1_000)), again);
        Assert.Equal("two"u8, QueueCodec.DecodeReply(again.WrittenMemory).Messages.Single().Payload.Span);
    }

    /// <summary>Such a snapshot contains a digest, so the digest of queues without newer options must not change either.</summary>
    [Fact]
    public void A_snapshot_of_the_fourth_format_has_the_same_digest_still()
    {
        using var stream = typeof(OldFormatTests).Assembly.GetManifestResourceStream("fourth-format")!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        var replica = new Replica();
        replica.Machine.Restore(new BytesInMemory(bytes));
        Assert.Equal((14_605_314_828_638_101_653, 2), (replica.Machine.Digest, replica.Machine.KeyCount));
        var jobs = replica.Machine.Find("jobs");
        Assert.Equal(
            (2UL, 1UL, 2UL, 2UL),
            replica.Stats(jobs) is var stats ? (stats.Ready, stats.Delayed, stats.Leased, stats.Dead) : default
        );
        replica.Reincarnate();
        Assert.Equal(14_605_314_828_638_101_653, replica.Machine.Digest);

        // The leases end, and messages of higher priority come first now.
        replica.Now = replica.Machine.Clock + 100_000;
        replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(jobs, new byte[1]) with { Priority = 1 }));
        Assert.Equal([7UL, 4UL, 5UL], replica.Lease(jobs, 3).Select(message => message.Token.Offset));
    }

    [Fact]
    public void Large_values_of_the_sixth_format_leave_memory_and_keep_the_digest()
    {
        using var stream = typeof(OldFormatTests).Assembly.GetManifestResourceStream("sixth-format")!;
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        var replica = new Replica();
        replica.Machine.Restore(new BytesInMemory(bytes));
        for (var round = 0; round < 2; round++, replica.Reincarnate())
        {
            Assert.Equal(7_771_042_594_617_441_772UL, replica.Machine.Digest);
            Assert.Equal(1434UL, replica.Ask(QueueQuery.Queues with { KeyPatterns = ["*"] }).KeyBytes);
            Assert.Equal(
                [new('a', 600), new('b', 5), new string('c', 700)],
                replica.Ask(QueueQuery.List(default)).Keys.Select(static key => ModelKeys.Text(key.Value))
            );
        }
    }

    private static byte[] Snapshot(params string[] queues)
    {
        using var stream = new MemoryStream();
        using var writer = new BinaryWriter(stream);
        writer.Write("WWQ1"u8);
        writer.Write(5UL);
        writer.Write(1_000UL);
        writer.Write(queues.Length);
        foreach (var queue in queues)
        {
            writer.Write(queue.Length);
            writer.Write(Encoding.UTF8.GetBytes(queue));

            // No keys, no limits; all but one of seven messages were acked.
            writer.Write((byte)0);
            writer.Write(0);
            foreach (var field in new ulong[] { 0, 0, 7, 8, 6, 0, 0, 0, 0, 0 })
            {
                writer.Write(field);
            }

            writer.Write(0);
            writer.Write(1);
            writer.Write(6UL);
            writer.Write((byte)MessageState.Ready);
            writer.Write(7UL);
            writer.Write(0UL);
            writer.Write(0UL);
            writer.Write(queue.Length);
            writer.Write(Encoding.UTF8.GetBytes(queue));
        }

        // The next command session, no sessions, and a digest of another kind.
        writer.Write(1UL);
        writer.Write(0);
        writer.Write(123UL);
        var crc = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(crc, Crc32C.Of(stream.ToArray()));
        return [.. stream.ToArray(), .. crc];
    }
}
