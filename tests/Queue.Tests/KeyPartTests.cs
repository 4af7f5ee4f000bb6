using System.Buffers.Binary;
using System.Text;
using FsCheck.Fluent;
using Wetware.Fuzz.Raft;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Property = Wetware.Testing.Property;

namespace Wetware.Queue.Tests;

/// <summary>Snapshots refer to the keys that have not changed, and a replica that does so cannot be told from one that does not.</summary>
public sealed class KeyPartTests
{
    private const int ChunkBytes = 64 << 10;
    private const int IdleKeys = 10_000;

    private enum Verb
    {
        Put,
        PutLarge,
        PutExpiring,
        PutReserved,
        Delete,
        Wait,
        Store,
        StoreLate,
        StoreOnFullDisk,
        Damage,
        Restart,
        Receive,
    }

    [Theory]
    [InlineData(512, 60, 0)]
    [InlineData(2 << 10, 200, 8 << 10)]
    [InlineData(32 << 10, 1_500, 32 << 10)]
    [Medium]
    public void Snapshots_and_restores_at_any_point_change_no_key_digest_or_reply(int chunkBytes, int keys, int copiedBytesMax)
    {
        var steps =
            from verb in Gen.Elements([.. Enum.GetValues<Verb>(), Verb.Store, Verb.Store])
            from first in Gen.Choose(0, 2 * keys)
            from count in Gen.Elements(1, 1, 3, keys / 10, keys / 2)
            from bytes in Gen.Choose(0, 400)
            select new Step(verb, first, count, bytes);
        Property.Check(steps, program => Run(program, chunkBytes, keys, copiedBytesMax), cases: 20, steps: 60);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_snapshot_beside_idle_keys_writes_what_has_changed(bool restarts)
    {
        var replica = WithIdleKeys(out var stored);
        if (restarts)
        {
            replica.Machine.Restore(stored);
        }

        Assert.InRange(Store(replica).WrittenBytes, 0, stored.Length / 100);
        Put(replica, IdleKeys / 2, count: 1, bytes: 100);
        Assert.InRange(Store(replica).WrittenBytes, 1, ChunkBytes + (stored.Length / 100));
        Assert.InRange(stored.Length, 15 * ChunkBytes, long.MaxValue);
    }

    [Fact]
    public void The_first_snapshot_after_a_received_one_makes_parts()
    {
        var replica = WithIdleKeys(out var stored);
        replica.Machine.Restore(new BytesInMemory(stored.ToArray()));

        Assert.InRange(Store(replica).NewParts, stored.Parts.Count - 1, stored.Parts.Count + 1);
        Assert.All(stored.Parts.Values, static part => Assert.Equal(0, part.Holders));
    }

    [Fact]
    public void Keys_that_change_all_over_get_no_parts()
    {
        var replica = WithIdleKeys(out var stored);
        for (var round = 0; round < 2; round++)
        {
            for (var key = round; key < IdleKeys; key += 20)
            {
                Put(replica, key, count: 1, bytes: 100);
            }

            Assert.Equal(replica.Snapshot(), Store(replica).ToArray());
        }

        Assert.All(stored.Parts.Values, static part => Assert.Equal(0, part.Holders));
    }

    [Fact]
    public void A_snapshot_below_level_8_has_no_parts_with_keys()
    {
        var replica = WithIdleKeys(out var stored, ClusterLevel.Seventh);

        Assert.Empty(stored.Parts);
        Assert.Equal(replica.Snapshot(), stored.ToArray());
    }

    [Fact]
    public void The_disk_keeps_room_for_all_keys_except_those_that_a_snapshot_has_just_written()
    {
        var replica = Create(ChunkBytes, ChunkBytes);
        Put(replica, 0, IdleKeys, bytes: 100);
        Store(replica);
        var stored = new PartedSnapshot();
        var capture = replica.Machine.Capture();

        capture.Write(stored);
        Assert.InRange(replica.Machine.SharedBytes, stored.Length * 9 / 10, replica.Machine.SnapshotBytes);
        capture.Release();
        Assert.Equal(0, replica.Machine.SharedBytes);
    }

    [Fact]
    public void A_snapshot_that_fills_the_disk_gives_its_new_parts_back()
    {
        var replica = Create(ChunkBytes, ChunkBytes);
        Put(replica, 0, IdleKeys, bytes: 100);
        Store(replica);
        var stored = new PartedSnapshot { PartsMax = 3 };
        var capture = replica.Machine.Capture();

        Assert.Throws<IOException>(() => capture.Write(stored));
        capture.Release();

        Assert.Equal([0, 0, 0], stored.Parts.Values.Select(static part => part.Holders));
    }

    [Fact]
    public void Parts_refer_to_large_values_only_while_snapshots_have_whole_chunks()
    {
        var replica = Create(ChunkBytes, 4 * ChunkBytes);
        Put(replica, 0, IdleKeys, bytes: 100);
        Put(replica, 0, count: 1, bytes: 1_000);
        Put(replica, IdleKeys, count: 500, bytes: 1_000);
        Store(replica);
        Assert.Contains(Store(replica).Parts.Values, IsFirst);

        replica.Do(QueueCommand.Transact([.. Enumerable.Range(IdleKeys, 500).Select(static key => QueueOperation.Delete(Name(key)))]));
        var stored = Store(replica);

        Assert.DoesNotContain(stored.Parts.Values, IsFirst);
        replica.Machine.Restore(stored);
        Assert.Equal(new byte[1_000], replica.Ask(QueueQuery.Get(Name(0))).Keys.Single().Value.ToArray());

        static bool IsFirst(PartedSnapshot.Part part) => part.Bytes.AsSpan(2 * sizeof(int)).StartsWith(Name(0));
    }

    [Fact]
    public void One_flipped_bit_in_a_part_is_corrected_and_more_damage_is_refused()
    {
        var replica = WithIdleKeys(out var stored);
        var bytes = stored.ToArray();
        var position = stored.Parts.Keys.ElementAt(2) + 1_000;
        using var machine = new QueueMachine();

        bytes[position] ^= 1;
        machine.Restore(new BytesInMemory(bytes));
        Assert.Equal(replica.Machine.Digest, machine.Digest);

        bytes[position] ^= 2;
        Assert.Equal("the snapshot's checksum does not match", Refusal(machine, bytes));
        Assert.Equal(replica.Machine.Digest, machine.Digest);
    }

    [Theory]
    [InlineData(0, 0, "the snapshot is shorter than its counts say")]
    [InlineData(0, IdleKeys + 1, "the snapshot is shorter than its counts say")]
    [InlineData(0, 1, "the snapshot contains extra bytes")]
    [InlineData(0, IdleKeys, "the snapshot is truncated")]
    [InlineData(1, 0, "the snapshot lacks a part of its index")]
    [InlineData(1, 9 << 20, "the snapshot lacks a part of its index")]
    [InlineData(1, -1, "the snapshot lacks a part of its index")]
    public void A_reference_with_a_wrong_count_or_length_is_refused(int field, int value, string error)
    {
        WithIdleKeys(out var stored);
        var bytes = stored.ToArray();
        byte[] start = [.. BitConverter.GetBytes(IdleKeys), 0, 0, 0, 0];
        var reference = bytes.AsSpan().LastIndexOf(start) + start.Length;
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(reference + (field * sizeof(int))), value);
        using var machine = new QueueMachine();

        Assert.Equal(error, Refusal(machine, bytes));
    }

    [Fact]
    public void A_sound_part_in_the_place_of_another_is_refused()
    {
        WithIdleKeys(out var stored);
        var bytes = stored.ToArray();
        stored.Parts.Values.First().Bytes.CopyTo(bytes, stored.Parts.Keys.ElementAt(1));
        using var machine = new QueueMachine();

        Assert.Equal("the snapshot's keys are out of order", Refusal(machine, bytes));
    }

    private static string Refusal(QueueMachine machine, byte[] snapshot) =>
        Assert.Throws<QueueSnapshotException>(() => machine.Restore(new BytesInMemory(snapshot))).Message;

    private static Replica Create(int chunkBytes, int copiedBytesMax, int level = ClusterLevel.Eighth)
    {
        var options = MemoryPayloadFiles.Tiny with { ChunkBytes = chunkBytes, CopiedBytesMax = copiedBytesMax };
        var replica = new Replica(new QueueMachine(options));
        replica.Do(QueueCommand.RaiseLevel(level));
        return replica;
    }

    /// <summary>
    /// Only the second snapshot stores the keys as parts (separate files), because the first one finds them recently changed.
    /// </summary>
    private static Replica WithIdleKeys(out PartedSnapshot stored, int level = ClusterLevel.Eighth)
    {
        var replica = Create(ChunkBytes, ChunkBytes, level);
        Put(replica, 0, IdleKeys, bytes: 100);
        Assert.Empty(Store(replica).Parts);
        stored = Store(replica);
        return replica;
    }

    private static byte[] Name(int number, string prefix = "") => Encoding.UTF8.GetBytes($"{prefix}{number:00000}");

    private static void Put(Replica replica, int first, int count, int bytes)
    {
        foreach (var batch in Enumerable.Range(first, count).Chunk(1_000))
        {
            var reply = replica.Do(QueueCommand.Transact([.. batch.Select(key => QueueOperation.Put(Name(key), new byte[bytes]))]));
            Assert.Equal(QueueStatus.Ok, reply.Status);
        }
    }

    private static PartedSnapshot Store(Replica replica)
    {
        var stored = new PartedSnapshot();
        replica.Machine.Snapshot(stored);
        return stored;
    }

    private static void Run(Step[] program, int chunkBytes, int keys, int copiedBytesMax)
    {
        var plain = new Replica(new QueueMachine(PayloadOptions.InMemory with { ChunkBytes = 4096 }));
        var sharing = Create(chunkBytes, copiedBytesMax);
        var parts = new HashSet<PartedSnapshot.Part>();
        plain.Do(QueueCommand.RaiseLevel(ClusterLevel.Eighth));

        // Every other name is left free, and the names after the reserved keys have leaves too.
        Change(Enumerable.Range(0, keys).Select(static key => QueueOperation.Put(Name(2 * key), new byte[key % 200])));
        Change(Enumerable.Range(0, keys / 4).Select(static key => QueueOperation.Put(Name(key, "x"), new byte[100])));
        Check(new(), static () => { });
        var last = Check(new(), static () => { });
        Assert.NotEmpty(last.Parts);
        foreach (var step in program)
        {
            switch (step.Verb)
            {
                case Verb.Store:
                    last = Check(new(), static () => { });
                    break;
                case Verb.StoreLate:
                    last = Check(new(), () => Change(OperationsOf(step with { Verb = step.Bytes % 2 == 0 ? Verb.Put : Verb.Delete })));
                    break;
                case Verb.StoreOnFullDisk:
                    var failure = Record.Exception(() => last = Check(new() { PartsMax = step.Bytes % 3 }, static () => { }));
                    Assert.True(failure is null or IOException { Message: "the disk is full" }, $"{failure}");
                    break;
                case Verb.Damage:
                    last.Parts.Values.Where(HasKeys).ElementAtOrDefault(step.Bytes % 8)?.IsDamaged = true;
                    break;
                case Verb.Restart or Verb.Receive:
                    last = Check(new(), static () => { });
                    sharing.Machine.Restore(step.Verb == Verb.Restart ? last : new BytesInMemory(last.ToArray()));
                    break;
                case Verb.Wait:
                    plain.Now = sharing.Now += 1_000;
                    Change([]);
                    break;
                default:
                    Change(OperationsOf(step));
                    break;
            }
        }

        Check(new(), static () => { });
        sharing.Machine.Dispose();
        Assert.All(parts, static part => Assert.Equal(0, part.Holders));
        Assert.DoesNotContain(parts, static part => part.Bytes.AsSpan().IndexOf("ww/"u8) >= 0 && HasKeys(part));

        void Change(IEnumerable<QueueOperation> operations)
        {
            var command = operations.ToArray() is [_, ..] all ? QueueCommand.Transact(all) : QueueCommand.Tick;
            Assert.Equal(QueueStatus.Ok, plain.Do(command).Status);
            sharing.Do(command);
            Assert.Equal(plain.LastReply, sharing.LastReply);
            Assert.Equal(plain.Machine.Digest, sharing.Machine.Digest);
        }

        // A new QueueMachine loads the snapshot, and must then have the bytes that the other replica had at the capture.
        PartedSnapshot Check(PartedSnapshot stored, Action meanwhile)
        {
            var expected = plain.Snapshot();
            var capture = sharing.Machine.Capture();
            try
            {
                meanwhile();
                capture.Write(stored);
            }
            finally
            {
                capture.Release();
                parts.UnionWith(stored.Parts.Values);
            }

            using var machine = new QueueMachine(PayloadOptions.InMemory with { ChunkBytes = 4096 });
            machine.Restore(stored);
            Assert.True(new Replica(machine).Snapshot().AsSpan().SequenceEqual(expected));
            return stored;
        }
    }

    /// <summary>Whether a part starts with the length of a key's name, followed by such a name.</summary>
    private static bool HasKeys(PartedSnapshot.Part part) => part.Bytes is [_, _, _, _, 5 or 6, 0, 0, 0, (byte)'0' or (byte)'x', ..];

    private static IEnumerable<QueueOperation> OperationsOf(Step step) =>
        Enumerable
            .Range(step.First, step.Verb == Verb.PutLarge ? Math.Min(step.Count, 150) : step.Count)
            .Select(key =>
                step.Verb switch
                {
                    Verb.Put => QueueOperation.Put(Name(key), new byte[step.Bytes]),
                    Verb.PutLarge => QueueOperation.Put(Name(key), new byte[600 + step.Bytes]),
                    Verb.PutExpiring => QueueOperation.Put(Name(key), new byte[step.Bytes], 1_500),
                    Verb.PutReserved => QueueOperation.Put(Name(key, "ww/"), new byte[step.Bytes]),
                    _ => QueueOperation.Delete(Name(key)),
                }
            );

    private sealed record Step(Verb Verb, int First, int Count, int Bytes);
}
