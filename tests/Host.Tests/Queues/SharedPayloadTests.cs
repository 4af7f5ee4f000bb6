using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Host.Consensus.Storage;
using Wetware.Protocol.Queues;
using Wetware.Queue;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Testing;
using Wetware.Testing.Disks;

namespace Wetware.Host.Tests.Queues;

/// <summary>A <c>QueueMachine</c> whose snapshots refer to files on a disk that loses power is compared with one in memory.</summary>
public sealed class SharedPayloadTests : IDisposable
{
    private const int Keys = 40;

    private static readonly GroupId s_group = new(1);

    private readonly QueueMachine _model = new();
    private readonly List<(byte[] Command, byte[] Reply)> _history = [];
    private readonly SimulatedDisk _disk;
    private Prng _random = new(Property.Seed());
    private WriteAheadLog _log = null!;
    private QueueMachine _machine = null!;

    public SharedPayloadTests()
    {
        _disk = new SimulatedDisk(_random.Next()) { IsPrompt = true };
        Start();
        Do(QueueCommand.CreateQueue("one", default));
        Do(QueueCommand.CreateQueue("two", new(Dedupe: true) { Lanes = new(0, 0), IsPacked = true }));
    }

    private string[] Parts => [.. _disk.List().Where(static name => name.EndsWith(".part", StringComparison.Ordinal))];

    public void Dispose()
    {
        _model.Dispose();
        _machine.Dispose();
        _log.Dispose();
    }

    [Fact]
    [Long]
    public void No_payload_is_lost_and_no_file_is_left_wherever_the_power_fails()
    {
        for (var round = 0; round < 150; round++)
        {
            _disk.CrashAtStep = _random.Chance(0.5) ? _disk.Steps + _random.Between(1, 120) : -1;
            try
            {
                Work(20, publishing: round % 30 < 15 ? 0.9 : 0.3);
                Store(meanwhile: 10);
                if (_random.Chance(0.2))
                {
                    Receive();
                }
            }
            catch (SimulatedCrashException)
            {
                _disk.CrashAtStep = -1;
                _disk.Crash();
                Start();
            }
        }

        _disk.CrashAtStep = -1;
        Do(QueueCommand.DeleteQueue(new(1)));
        Do(QueueCommand.DeleteQueue(new(2)));
        Do(QueueCommand.Transact([.. Enumerable.Range(0, Keys).Select(static key => QueueOperation.Delete(BitConverter.GetBytes(key)))]));
        Store(meanwhile: 0);
        Assert.Empty(Parts);
    }

    [Fact]
    public void A_snapshot_does_not_write_the_payloads_of_the_previous_one_again()
    {
        Work(500, publishing: 1);
        Store(meanwhile: 0);
        var parts = Parts;
        Do(QueueCommand.Tick);
        Store(meanwhile: 0);
        Assert.Equal(parts, Parts);
        using var file = _disk.Open(_disk.List().Single(static name => name.EndsWith(".snapshot", StringComparison.Ordinal)));
        Assert.InRange(file.Length, 0, _machine.SharedBytes / 2);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_damaged_or_missing_file_is_reported_and_the_next_start_knows(bool isMissing)
    {
        Work(100, publishing: 1);
        Store(meanwhile: 0);
        var (name, reason) = (Parts[0], "");
        _log.Snapshots.Parts.Damaged = found => reason = found;
        _disk.Open(name).WriteAt("damage"u8, 0);
        _disk.Delete(isMissing ? name : "another");
        Assert.ThrowsAny<IOException>(_machine.VerifyPayloads);
        Assert.Contains(name, reason, StringComparison.Ordinal);
        _log.Dispose();
        Start();
        _machine.Repair.SearchAll();
        // The overwritten bytes are only the header of a record, and its payload is usable without that. So only a missing file needs a
        // repair.
        Assert.Equal(isMissing, _machine.Repair.Count > 0);
        Assert.True(_log.Snapshots.Parts.IsSuspect);
    }

    private static byte[] Apply(QueueMachine machine, byte[] command)
    {
        var reply = new ArrayBufferWriter<byte>();
        machine.Apply(machine.Applied.Next, machine.Applied.Value, command, reply);
        return reply.WrittenSpan.ToArray();
    }

    private SnapshotReader OpenLatest() => _log.Snapshots.Open(s_group, _log.Group(s_group).LatestSnapshot!);

    private void Start()
    {
        _log = WriteAheadLog.Open(
            _disk,
            new LogOptions
            {
                Identity = new(1, new(1), 1),
                SegmentBytes = 1 << 14,
                SectorBytes = 512,
            }
        );
        _machine = new(new PayloadOptions(2048, () => new LateFiles(_log)) { ChunkBytes = 1024, CopiedBytesMax = 4096 });
        if (_log.Group(s_group).LatestSnapshot is not null)
        {
            _machine.Restore(new StoredState(OpenLatest(), NullLogger.Instance));
        }

        Replay();
    }

    /// <summary>Loads the snapshot as another member would get it: as plain bytes.</summary>
    private void Receive()
    {
        var reader = OpenLatest();
        reader.Verify();
        _machine.Restore(new BytesInMemory(BytesInMemory.ReadAll(new StoredState(reader, NullLogger.Instance))));
        Replay();
    }

    private void Replay()
    {
        foreach (var (command, reply) in _history[(int)_machine.Applied.Value..])
        {
            Assert.Equal(reply, Apply(_machine, command));
        }

        Assert.Equal(_model.Digest, _machine.Digest);
    }

    private QueueReply Do(QueueCommand command)
    {
        var bytes = new ArrayBufferWriter<byte>();
        QueueCodec.Encode(command, 0, 0, bytes);
        _history.Add((bytes.WrittenSpan.ToArray(), Apply(_model, bytes.WrittenSpan.ToArray())));
        Replay();
        return QueueCodec.DecodeReply(_history[^1].Reply);
    }

    private void Work(int steps, double publishing)
    {
        for (var step = 0; step < steps; step++)
        {
            if (_random.Chance(0.3))
            {
                UseKey();
            }

            var queue = new QueueId((uint)_random.Between(1, 2));
            if (_random.Chance(publishing))
            {
                var payload = new byte[_random.Between(0, _random.Chance(0.1) ? 3000 : 400)];
                _random.Fill(payload);
                var keyed = QueueOperation.Enqueue(queue, BitConverter.GetBytes(_random.Below(4000)), payload);
                Do(
                    QueueCommand.Transact(
                        queue.Value == 1 ? QueueOperation.Enqueue(queue, payload) : keyed with { Group = _random.Below(9) }
                    )
                );
                continue;
            }

            var done = Do(QueueCommand.Lease(queue, 5, 200)).Messages.Where(_ => _random.Chance(0.7));
            Do(QueueCommand.Transact([.. done.Select(message => QueueOperation.Ack(queue, message.Token))]));
        }
    }

    private void UseKey()
    {
        var (key, value) = (BitConverter.GetBytes(_random.Between(0, Keys - 1)), new byte[_random.Between(400, 1200)]);
        var (query, expected, actual) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        QueueCodec.Encode(QueueQuery.Get(key), query);
        _model.Query(query.WrittenSpan, expected);
        _machine.Query(query.WrittenSpan, actual);
        Assert.Equal(expected.WrittenSpan, actual.WrittenSpan);
        _random.Fill(value);
        Do(QueueCommand.Transact(_random.Chance(0.2) ? QueueOperation.Delete(key) : QueueOperation.Put(key, value)));
    }

    private void Store(int meanwhile)
    {
        var (group, capture) = (_log.Group(s_group), _machine.Capture());
        using var writer = _log.Snapshots.Begin(s_group, new(_machine.Applied, new(1), ConfState.OfVoters(new NodeId(1))));
        Work(meanwhile, publishing: 0.5);
        var output = new SnapshotOutput(writer);
        capture.Write(output);
        output.Flush();
        group.Install(writer.Complete());
        _log.Commit();
        capture.Release();
        _machine.Compact();
        _log.Snapshots.Prune(group);
    }

    /// <summary>
    /// Writes a file only when the <c>QueueMachine</c> polls for the result, and sometimes reports that the write has not finished.
    /// </summary>
    private sealed class LateFiles(WriteAheadLog log) : IPayloadFiles
    {
        private readonly Queue<(long Write, ReadOnlyMemory<byte> Bytes)> _waiting = new();
        private int _questions;

        public void Write(long write, ReadOnlyMemory<byte> bytes) => _waiting.Enqueue((write, bytes));

        public bool TryEnd(out long write, out IStoredBytes? file)
        {
            (write, file) =
                ++_questions % 3 > 0 && _waiting.TryDequeue(out var next)
                    ? (next.Write, log.Snapshots.Parts.Write(next.Bytes.Span))
                    : (0, null);
            return file is not null;
        }

        public void Read(IStoredBytes file, long position, Memory<byte> destination) => file.Read(position, destination.Span);

        public void Expect(IStoredBytes file) { }

        public void Dispose() { }
    }
}
