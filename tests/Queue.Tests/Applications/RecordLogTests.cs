using System.Buffers;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;
using Wetware.Queue.Applications.Records;
using Wetware.Testing;

namespace Wetware.Queue.Tests.Applications;

/// <summary>The idempotency records of a machine.</summary>
public sealed class RecordLogTests
{
    private static readonly MachineRegistration s_counter = new("counter", static () => new Counter());

    [Fact]
    [Medium]
    public void The_log_answers_like_the_table_through_expiry_aliases_mixed_levels_and_snapshots() =>
        Property.Check(Gen.Choose(0, int.MaxValue - 1), steps => Compare(steps, forgets: false), cases: 20, steps: 80);

    [Fact]
    public void The_property_finds_a_snapshot_without_records() =>
        Assert.ThrowsAny<Xunit.Sdk.XunitException>(() => Compare([.. Enumerable.Range(0, 200)], forgets: true));

    [Fact]
    public void A_key_takes_few_bytes_of_memory_and_expiry_frees_them_with_its_file()
    {
        const uint Count = 300_000;
        var store = new Store();
        var log = Fill(store, Count);
        Assert.InRange(log.BytesHeld - RecordChunk.BytesMax, 8 * Count, 14 * Count);
        Assert.Equal(36 * Count, log.Bytes);

        log.Expire(Count / 3 * 2);
        log.CheckInvariants();
        Assert.InRange(log.BytesHeld - RecordChunk.BytesMax, 0, 6 * Count);
        for (var key = 1u; key < Count + 1_000; key += 37)
        {
            Assert.Equal(key is > Count / 3 * 2 and <= Count ? key : 0, log.Find(key, Count / 3 * 2).Command);
        }

        log.Expire(Count);
        Assert.InRange(log.BytesHeld, 0, 8 << 10);
        Assert.All(store.Chunks, static chunk => Assert.True(chunk.File.IsDisposed));
    }

    [Fact]
    public void A_damaged_key_is_not_taken_for_a_new_one()
    {
        var store = new Store();
        var log = Fill(store, 30_000);
        store.Chunks[0].Bytes[0] ^= 4;
        Assert.Throws<IOException>(() => log.Find(1, 0).Exists);
        Assert.True(log.Find(1_000, 0).Exists);
    }

    [Fact]
    [Long]
    public void A_full_table_refuses_only_the_commands_of_its_own_levels()
    {
        var core = Start();
        var command = BitConverter.GetBytes(MachineLimits.ReplyBytesMax);
        var tag = CommandTag.Plain with { Key = 1, KeySeconds = 60 };
        while ((MachineStatus)Execute(core, 1, tag, command)[1] != MachineStatus.KeysFull)
        {
            tag = tag with { Key = tag.Key + 1 };
            Assert.True(tag.Key <= 1_025);
        }

        Assert.Equal(MachineStatus.Ok, (MachineStatus)Execute(core, 1, tag with { UsesRecordLog = true }, command)[1]);
    }

    private static RecordLog Fill(Store store, uint count)
    {
        var log = new RecordLog(store, Property.Seed());
        for (var key = 1u; key <= count; key++)
        {
            log.Add(
                new()
                {
                    Key = key,
                    Command = key,
                    Expiry = key,
                }
            );
        }

        return log;
    }

    private static void Compare(int[] steps, bool forgets)
    {
        var model = Start();
        var core = Start();
        var time = 1UL;
        foreach (var step in steps)
        {
            var random = new Prng((ulong)step);
            time += random.Chance(0.2) ? 1_000UL : 0;
            var key = random.Between(1, 30);
            var tag = CommandTag.Plain with
            {
                Key = (uint)key,
                Alias = random.Chance(0.2) ? (uint)random.Between(1, 30) : 0,
                KeySeconds = (uint)random.Between(1, 8),
                MarksReplay = true,
            };
            var command = BitConverter.GetBytes(key % 2 == 0 ? MachineLimits.ReplyBytesMax : random.Between(8, 9));
            var expected = Execute(model, time, tag, command);
            Assert.True(expected.SequenceEqual(Execute(core, time, tag with { UsesRecordLog = random.Chance(0.9) }, command)));
            if (random.Chance(0.1))
            {
                using var snapshot = new MemoryStream();
                (forgets ? core.Capture().Write : core.Capture(out _))(snapshot);
                snapshot.Position = 0;
                core = MachineCore.Load(s_counter, snapshot);
            }

            core.Records.CheckInvariants();
        }
    }

    private static MachineCore Start()
    {
        var core = new MachineCore(s_counter);
        _ = core.Apply(new(1), 1, MachineRequests.Switch(1).Encode());
        _ = core.Apply(new(2), 1, MachineRequests.OpenSession(0).Encode());
        return core;
    }

    private static ReadOnlySpan<byte> Execute(MachineCore core, ulong time, CommandTag tag, byte[] command)
    {
        var body = new ArrayBufferWriter<byte>();
        tag.Write(body, command);
        var reply = core.Apply(
            core.Applied.Next,
            time,
            new MachineRequest(MachineRequestKind.Admitted, 1, core.Applied.Value).Encode(body.WrittenSpan)
        );
        Assert.Equal(MachineStatus.Ok, (MachineStatus)reply[0]);
        return reply;
    }

    private sealed class Store : IRecordStore
    {
        public List<(byte[] Bytes, BytesInMemory File)> Chunks { get; } = [];

        public IStoredBytes Add(ReadOnlyMemory<byte> chunk)
        {
            var bytes = chunk.ToArray();
            Chunks.Add((bytes, new(bytes)));
            return Chunks[^1].File;
        }
    }

    /// <summary>Replies with the number of the command, in as many bytes as the command says.</summary>
    private sealed class Counter : IReplicatedMachine
    {
        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            reply.Write(BitConverter.GetBytes(context.CommandNumber));
            reply.Write(new byte[BitConverter.ToInt32(command) - sizeof(ulong)]);
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => throw new NotSupportedException();

        public void Save(Stream output, int version) { }

        public void Load(Stream input, int version) { }
    }
}
