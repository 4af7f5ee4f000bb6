using System.Buffers;
using FsCheck;
using FsCheck.Fluent;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Queues;
using Wetware.Queue.Tests.Programs;
using Wetware.Testing;
using Property = Wetware.Testing.Property;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Tests;

/// <summary>Malformed commands and snapshots.</summary>
public class HostileTests
{
    private static Gen<byte[]> Garbage => Gen.ArrayOf(Gen.Choose(0, 255).Select(value => (byte)value));

    [Fact]
    public void Garbage_gets_a_reply_and_changes_nothing() =>
        Property.Check(
            Garbage,
            bytes =>
            {
                using var machine = new QueueMachine();
                var before = machine.Digest;
                var reply = new ArrayBufferWriter<byte>();
                machine.Apply(new LogIndex(1), 1, bytes, reply);
                Assert.Equal(QueueStatus.Malformed, QueueCodec.DecodeReply(reply.WrittenMemory).Status);
                Assert.Equal(before, machine.Digest);
                machine.Query(bytes, new ArrayBufferWriter<byte>());
            },
            cases: 1000
        );

    [Fact]
    [Long]
    public void A_damaged_command_gets_some_reply_and_leaves_a_sound_machine()
    {
        // The truncation, and the overwritten bytes with their values.
        var damage =
            from length in Gen.Frequency((1, Gen.Choose(0, 200)), (9, Gen.Constant(int.MaxValue)))
            from hits in Gen.Choose(0, 3)
            from places in Gen.Choose(0, int.MaxValue).ArrayOf(hits)
            from values in Gen.OneOf(Gen.Choose(0, 255), Gen.Constant(255)).ArrayOf(hits)
            select (length, places, values);
        var programs =
            from commands in QueuePrograms.Commands
            from damages in damage.ArrayOf(commands.Length)
            select commands
                .Zip(damages, (sent, how) => (sent.Time, Bytes: Damage(sent.Bytes, how.length, how.places, how.values)))
                .ToArray();
        Property.Check(Arb.From(programs, commands => Shrinking.List(commands)), commands =>
        {
            var one = new Replica();
            var other = new Replica();
            var level = Replica.Encode(QueueCommand.RaiseLevel(1 + (commands.Length % 2)));
            foreach (var (time, command) in commands.Prepend((1UL, level)))
            {
                one.Apply(time, command);
                other.Apply(time, command);
                Assert.Equal(one.LastReply, other.LastReply);
                other.Reincarnate();
                Assert.Equal(one.Machine.Digest, other.Machine.Digest);
            }
        });

        static byte[] Damage(byte[] command, int length, int[] places, int[] values)
        {
            byte[] bytes = [.. command.Take(length)];
            for (var i = 0; bytes.Length > 0 && i < places.Length; i++)
            {
                bytes[places[i] % bytes.Length] = (byte)values[i];
            }

            return bytes;
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_damaged_snapshot_is_refused_and_the_machine_stays_as_it_was(int level)
    {
        var replica = QueuePrograms.Busy(seed: 3, level);

        var snapshot = replica.Snapshot();
        var digest = replica.Machine.Digest;
        var prng = new Prng(Property.Seed());
        for (var i = 0; i < 2000; i++)
        {
            var bytes = snapshot.ToArray();
            var length = prng.Chance(0.2) ? (int)prng.Below((ulong)bytes.Length) : bytes.Length;
            if (length == bytes.Length)
            {
                bytes[prng.Below((ulong)bytes.Length)] ^= (byte)(1 << prng.Between(0, 7));
            }

            if (prng.Chance(0.8) && length > 12 && BitConverter.ToUInt64(bytes, length - 12) is var start && start < (ulong)length - 4)
            {
                // Damage that the checksum does not detect. The remaining content must be consistent.
                var fields = bytes.AsSpan((int)start, length - 4 - (int)start);
                System.Buffers.Binary.BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(length - 4), Crc32C.Of(fields));
            }

            if (bytes.AsSpan(0, length).SequenceEqual(snapshot))
            {
                continue;
            }

            try
            {
                replica.Machine.Restore(new BytesInMemory(bytes.AsMemory(0, length)));

                // If the snapshot loads, the damage can only have changed its applied log index, which nothing can verify.
                Assert.Equal(digest, replica.Machine.Digest);
            }
            catch (QueueSnapshotException)
            {
                Assert.Equal(digest, replica.Machine.Digest);
            }
        }
    }

    [Fact]
    public void More_operations_than_the_bytes_hold_are_malformed()
    {
        var replica = new Replica();
        using var message = new MessageBuilder();
        var root = message.Root.InitStruct(new StructSize(5, 1));
        root.SetUInt16(8, 4);
        root.GetPointer(0).InitStructList(new StructSize(0, 0), 10_000_000);
        Assert.Equal(QueueStatus.Malformed, replica.Apply(message.ToArray()).Status);
    }

    [Theory]
    [InlineData(200, QueueStatus.Ok)]
    [InlineData(8000, QueueStatus.Malformed)]
    internal void Operations_that_share_one_large_payload_are_atomic(int count, QueueStatus status)
    {
        var replica = new Replica();
        var queue = replica.Queue("t");
        using var message = new MessageBuilder(firstSegmentWords: 1 << 19);
        var command = message.InitRoot<Wire.Command.Builder>();
        var operations = command.InitTransact(count);
        for (var i = 0; i < count; i++)
        {
            var operation = operations[i];
            operation.Queue = queue.Value;
            var enqueue = operation.InitEnqueue();
            if (i == 0)
            {
                enqueue.SetPayload(new byte[QueueLimits.InlineBytesMax]);
            }
        }

        var bytes = message.ToArray();

        // Frame: table, root pointer, command (6 words of data, 2 pointers), list tag, operations.
        var words = System.Runtime.InteropServices.MemoryMarshal.Cast<byte, ulong>(bytes.AsSpan());
        Assert.Equal(0UL, words[0] & 0xffff_ffff);
        const int First = 1 + 1 + 6 + 2 + 1;
        var dataWords = (int)((words[First - 1] >> 32) & 0xffff);
        var stride = dataWords + 3;
        var shared = First + dataWords + 1;
        for (var i = 1; i < count; i++)
        {
            var back = (long)i * stride;
            var offset = ((long)(int)words[shared] >> 2) - back;
            words[shared + (i * stride)] = (words[shared] & 0xffff_ffff_0000_0003) | ((ulong)(uint)(int)(offset << 2) & 0xffff_fffc);
        }

        Assert.Equal(status, replica.Apply(bytes).Status);
        Assert.Equal(status == QueueStatus.Ok ? (ulong)count : 0, replica.Stats(queue).Accepted);
        replica.Reincarnate();
    }

    [Fact]
    public void An_oversized_command_and_an_absurd_time_are_malformed()
    {
        var replica = new Replica();
        Assert.Equal(QueueStatus.Malformed, replica.Apply(new byte[QueueLimits.CommandBytesMax + 8]).Status);
        var tick = Replica.Encode(QueueCommand.Tick);
        Assert.Equal(QueueStatus.Malformed, replica.Apply(QueueLimits.TimeMillisecondsMax + 1, tick).Status);
        Assert.Equal(0UL, replica.Machine.Clock);
    }
}
