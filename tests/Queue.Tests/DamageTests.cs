using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>A replica whose files are damaged is compared with one whose payloads are in memory.</summary>
public sealed class DamageTests : IDisposable
{
    private const int Messages = 100;
    private const ulong Victim = 7;

    private readonly Disk _disk = new();
    private readonly Replica _sound = new(new QueueMachine());
    private readonly Replica _damaged;
    private readonly QueueId _dead;
    private readonly QueueId _jobs;

    public DamageTests()
    {
        _damaged = new(new QueueMachine(new PayloadOptions(0, () => new Files(_disk)) { ChunkBytes = 4096 }));
        _dead = Do(QueueCommand.CreateQueue("dead", default)).Queue;
        _jobs = Do(QueueCommand.CreateQueue("jobs", new(AttemptsMax: 1) { DeadLetters = "dead" })).Queue;
        Do(
            QueueCommand.Transact(
                QueueOperation.Put("key"u8.ToArray(), Payload(1000)),
                QueueOperation.Put("twin"u8.ToArray(), Payload(1001))
            )
        );
        for (var i = 0UL; i < Messages; i++)
        {
            Do(QueueCommand.Transact(QueueOperation.Enqueue(_jobs, Payload(i))));
        }
    }

    private PayloadRepair Repair => _damaged.Machine.Repair;

    public void Dispose()
    {
        _sound.Machine.Dispose();
        _damaged.Machine.Dispose();
    }

    [Fact]
    public void A_query_fails_only_for_the_damaged_message_or_value_and_names_it()
    {
        _disk.Flip(Payload(Victim));
        _disk.Flip(Payload(1000));
        var before = _damaged.Ask(QueueQuery.Scan(_jobs, 0, Messages));
        Assert.Equal((Victim, Victim), ((ulong)before.Entries.Count, before.Next));
        Assert.Equal("message 7 of queue 'jobs' is damaged", Failure(QueueQuery.Scan(_jobs, Victim, Messages)));
        Assert.All(_damaged.Ask(QueueQuery.Scan(_jobs, Victim + 1, Messages)).Entries, static one =>
            Assert.Equal(Payload(one.Offset), one.Payload.ToArray())
        );
        Assert.Equal("the value of key 'key' is damaged", Failure(QueueQuery.Get("key"u8.ToArray())));
        Assert.Equal(Payload(1001), _damaged.Ask(QueueQuery.Get("twin"u8.ToArray())).Keys.Single().Value.ToArray());
    }

    [Fact]
    public void A_salvage_removes_and_names_only_what_is_damaged()
    {
        _disk.Flip(Payload(Victim));
        _disk.Flip(Payload(1000));
        var lostKeys = new List<string>();
        Assert.Equal([KeyValuePair.Create("jobs", 1UL)], _damaged.Machine.DropDamaged(static () => { }, lostKeys));
        Assert.Equal(["key"], lostKeys);
        Assert.Equal(
            Enumerable.Range(0, Messages).Select(static offset => (ulong)offset).Except([Victim]).Select(Payload),
            _damaged.Ask(QueueQuery.Scan(_jobs, 0, Messages)).Entries.Select(static one => one.Payload.ToArray())
        );
        Assert.Empty(_damaged.Ask(QueueQuery.Get("key"u8.ToArray())).Keys);
        Assert.Equal(Payload(1001), _damaged.Ask(QueueQuery.Get("twin"u8.ToArray())).Keys.Single().Value.ToArray());
    }

    [Fact]
    public void An_error_of_the_system_marks_no_file_as_damaged()
    {
        var first = Repair.FindStored(0)!.Number;
        _disk.Files.ForEach(static file => file.Error = new UncheckedReadException(new("too many open files")));
        Assert.Equal(Payload(0), _damaged.Ask(QueueQuery.Scan(_jobs, 0, 1)).Entries.Single().Payload.ToArray());
        Assert.Equal((first, 0), (Repair.FindStored(0)!.Number, Repair.Count));
        Assert.False(Repair.Search());
    }

    [Fact]
    public void Compaction_stops_copying_while_no_file_can_be_written()
    {
        var disk = new Disk();
        using var machine = new QueueMachine(new PayloadOptions(0, () => new Files(disk)) { ChunkBytes = 4096, CopiedBytesMax = 0 });
        var replica = new Replica(machine);
        var kept = replica.Do(QueueCommand.CreateQueue("kept", default)).Queue;
        var purged = replica.Do(QueueCommand.CreateQueue("purged", default)).Queue;
        for (var i = 0UL; i < 3_000; i++)
        {
            replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(i % 3 == 0 ? kept : purged, Payload(i))));
        }

        disk.IsFull = true;
        replica.Do(QueueCommand.Purge(purged, below: 3_000));
        Assert.InRange(CountSteps(), 1, 40);

        disk.IsFull = false;
        replica.Do(QueueCommand.Transact([.. Enumerable.Repeat(QueueOperation.Enqueue(kept, Payload(0)), 20)]));
        Assert.InRange(CountSteps(), 200, 500);

        int CountSteps() => Enumerable.Range(0, 1_000).TakeWhile(_ => machine.Compact()).Count();
    }

    [Fact]
    public void At_level_2_a_lease_and_its_retry_leave_out_only_the_damaged_payload_and_the_digests_stay_equal()
    {
        Do(QueueCommand.RaiseLevel(2));
        var session = Do(QueueCommand.OpenSession).Session;
        _disk.Flip(Payload(Victim));
        var replies = new List<byte[]>();
        for (var attempt = 0; attempt < 2; attempt++)
        {
            RequireAllButVictim(Do(QueueCommand.Lease(_jobs, 20, 1000), session, sequence: 1));
            Assert.Equal(_sound.Machine.Digest, _damaged.Machine.Digest);
            replies.Add(_sound.LastReply);
        }

        Assert.Equal(replies[0], replies[1]);
        Assert.True(_damaged.Machine.IsDigestComparable);
    }

    [Fact]
    public void At_level_1_only_the_kept_reply_differs_until_the_session_replaces_it()
    {
        var session = Do(QueueCommand.OpenSession).Session;
        _disk.Flip(Payload(Victim));
        RequireAllButVictim(Do(QueueCommand.Lease(_jobs, 20, 1000), session, sequence: 1));
        Assert.Equal(_sound.Machine.ReplyBytes, _damaged.Machine.ReplyBytes);
        Heal();
        _damaged.Reincarnate();
        Assert.Equal((true, false), (_sound.Machine.IsDigestComparable, _damaged.Machine.IsDigestComparable));

        Do(QueueCommand.Tick, session, 1 + QueueLimits.SessionWindow);
        Assert.Equal((_sound.Machine.Digest, true), (_damaged.Machine.Digest, _damaged.Machine.IsDigestComparable));
    }

    [Fact]
    public void A_damaged_message_becomes_a_dead_letter_as_on_other_replicas_and_is_repaired_there()
    {
        _disk.Flip(Payload(Victim));
        Do(QueueCommand.Lease(_jobs, 20, 1000));
        _sound.Now = _damaged.Now += 1000;
        Do(QueueCommand.Tick);
        Assert.Equal((20UL, _sound.Machine.Digest), (_damaged.Stats(_dead).Ready, _damaged.Machine.Digest));
        Assert.Matches("^message [0-9]+ of queue 'dead'$", Assert.Single(Repair.List(0, 9)).Name);
        // Writing a snapshot must fail, because a release of cluster level 1 could not load one with a damaged payload.
        var capture = _damaged.Machine.Capture();
        Assert.ThrowsAny<IOException>(() => capture.Write(new System.Buffers.ArrayBufferWriter<byte>()));
        capture.Release();

        Heal();
        Assert.Equal(_sound.Snapshot(), _damaged.Snapshot());
    }

    [Fact]
    public void Any_damage_to_any_files_is_repaired_record_by_record()
    {
        var random = new Prng(Testing.Property.Seed());
        for (var round = 0; round < 40; round++)
        {
            var files = _disk.Files.FindAll(static file => !file.IsDisposed);
            var file = files[random.Between(0, files.Count - 1)];
            var start = random.Between(0, file.Bytes.Length - 1);
            random.Fill(file.Bytes.AsSpan(start, Math.Min(file.Bytes.Length - start, 1 << random.Between(0, 12))));
            file.IsMissing = random.Chance(0.2);
            Heal();
            Assert.DoesNotContain(_disk.Files, static one => one is { IsDisposed: false, IsSound: false });
            Assert.Equal(_sound.Snapshot(), _damaged.Snapshot());
        }
    }

    [Fact]
    public void A_wrong_copy_is_refused_and_a_lost_message_passes_through_snapshots_until_it_is_repaired()
    {
        Do(QueueCommand.RaiseLevel(2));
        _disk.Flip(Payload(Victim));
        Repair.SearchAll();
        var damaged = Assert.Single(Repair.List(0, 9));
        Assert.False(Repair.TryReplace(damaged, Payload(Victim + 1)));
        Assert.Null(Repair.Read(damaged.Queue, damaged.Offset, []));

        Assert.True(Repair.TryMarkLost(damaged));
        Assert.False(Repair.UsesDamagedFile);
        _damaged.Reincarnate();
        _damaged.Reincarnate();
        Assert.Equal("message 7 of queue 'jobs' is damaged", Failure(QueueQuery.Scan(_jobs, Victim, 1)));
        Heal();
        Assert.Equal(_sound.Snapshot(), _damaged.Snapshot());
    }

    [Fact]
    public void A_missing_file_is_never_given_up_and_serves_again_when_it_returns()
    {
        Do(QueueCommand.RaiseLevel(2));
        _disk.Files[2].IsMissing = true;
        Repair.SearchAll();
        Assert.DoesNotContain(Repair.List(0, Messages), Repair.TryMarkLost);
        Assert.True(Repair.UsesDamagedFile);

        _disk.Files[2].IsMissing = false;
        Heal(from: _damaged);
        Assert.Equal(_sound.Snapshot(), _damaged.Snapshot());
    }

    private static byte[] Payload(ulong number)
    {
        var payload = new byte[600];
        new Prng(number).Fill(payload);
        return payload;
    }

    private static void RequireAllButVictim(QueueReply reply)
    {
        Assert.Equal(Victim, Assert.Single(reply.Messages, static one => one.IsLeftOut).Token.Offset);
        Assert.All(reply.Messages.Where(static one => !one.IsLeftOut), static one =>
            Assert.Equal(Payload(one.Token.Offset), one.Payload.ToArray())
        );
    }

    private QueueReply Do(QueueCommand command, ulong session = 0, ulong sequence = 0)
    {
        _sound.Do(command, session, sequence);
        return _damaged.Do(command, session, sequence);
    }

    private string Failure(QueueQuery query) => Assert.Throws<DamagedPayloadException>(() => _damaged.Ask(query)).Message;

    private void Heal(Replica? from = null)
    {
        Repair.SearchAll();
        foreach (var damaged in Repair.List(0, int.MaxValue))
        {
            Assert.True(Repair.TryReplace(damaged, (from ?? _sound).Machine.Repair.Read(damaged.Queue, damaged.Offset, damaged.Key.Span)));
        }

        Assert.Equal(0, Repair.Count);
    }

    private sealed class Disk
    {
        public List<StoredFile> Files { get; } = [];

        public bool IsFull { get; set; }

        public void Flip(byte[] payload)
        {
            var bytes = Files.Select(static file => file.Bytes).Single(bytes => bytes.AsSpan().IndexOf(payload) >= 0);
            bytes[bytes.AsSpan().IndexOf(payload) + 100] ^= 1;
        }
    }

    /// <summary>A file that behaves like a part (a separate file of a snapshot): a read of the whole file verifies its checksum.</summary>
    private sealed class StoredFile(byte[] bytes) : IStoredBytes
    {
        private readonly uint _checksum = Crc32C.Of(bytes);

        public byte[] Bytes => bytes;

        public long Length => bytes.Length;

        public IOException? Error { get; set; }

        public bool IsMissing { get; set; }

        public bool IsDisposed { get; private set; }

        public bool IsSound => !IsMissing && Crc32C.Of(bytes) == _checksum;

        public void Read(long position, Span<byte> destination)
        {
            if (Error is not null)
            {
                throw Error;
            }

            if (!TryReadUnverified(position, destination) || (destination.Length == Length && !IsSound))
            {
                throw new IOException("the file is damaged");
            }
        }

        public bool TryReadUnverified(long position, Span<byte> destination) =>
            !IsMissing && bytes.AsSpan((int)position, destination.Length).TryCopyTo(destination);

        public void Dispose() => IsDisposed = true;
    }

    private sealed class Files(Disk disk) : IPayloadFiles
    {
        private readonly Queue<(long Write, StoredFile? File)> _ended = new();

        public void Write(long write, ReadOnlyMemory<byte> bytes) =>
            _ended.Enqueue((write, disk.IsFull ? null : new StoredFile(bytes.ToArray())));

        public bool TryEnd(out long write, out IStoredBytes? file)
        {
            var hasEnded = _ended.TryDequeue(out var ended);
            (write, file) = ended;
            disk.Files.AddRange(ended.File is { } written ? [written] : []);
            return hasEnded;
        }

        public void Read(IStoredBytes file, long position, Memory<byte> destination) => file.Read(position, destination.Span);

        public void Expect(IStoredBytes file) { }

        public void Dispose() { }
    }
}
