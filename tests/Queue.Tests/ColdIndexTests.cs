using System.Buffers;
using System.Text;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Queue.Tests;

/// <summary>A replica whose indexes are on disk cannot be told from one that has them in memory, except by its memory.</summary>
public sealed class ColdIndexTests
{
    private readonly List<MemoryPayloadFiles> _files = [];
    private readonly Replica _hot = new(new QueueMachine());
    private readonly Replica _cold;
    private Prng _random = new(Property.Seed());

    public ColdIndexTests() => _cold = new(new QueueMachine(new PayloadOptions(0, Open) { ChunkBytes = 2 << 10, HistoryBytes = 0 }));

    [Fact]
    [Long]
    public void Messages_of_all_kinds_are_the_same_while_captures_come_and_go()
    {
        var queue = Create(new QueueOptions(AttemptsMax: 2));
        var held = new List<LeaseToken>();
        WithCaptures(steps: 150, step =>
        {
            var kind = step / 5 % 4;
            Transact(step < 60 ? 300 : 0, _ =>
                QueueOperation.Enqueue(queue, Bytes(8)) with
                {
                    Priority = (byte)_random.Below(2),
                    Group = kind == 1 ? _random.Below(500) : 0,
                    TimeToLiveMilliseconds = kind == 2 ? _random.Below(100_000) : 0,
                }
            );
            held.AddRange(Do(QueueCommand.Lease(queue, 200, 9000)).Messages.Select(static message => message.Token));
            foreach (var token in held.Where(_ => _random.Chance(0.9)))
            {
                Do(QueueCommand.Transact(_random.Chance(0.9) ? QueueOperation.Ack(queue, token) : QueueOperation.Nack(queue, token, 5000)));
            }

            held.Clear();
            var scan = QueueQuery.Scan(queue, _random.Below(18_000), 20);
            Assert.Equal(_hot.Ask(scan).Entries.Select(static one => one.Offset), _cold.Ask(scan).Entries.Select(static one => one.Offset));
        });
    }

    [Fact]
    [Long]
    public void Keys_are_those_of_a_sorted_dictionary_while_captures_come_and_go()
    {
        var model = new SortedDictionary<string, (string Value, ulong Expires)>(StringComparer.Ordinal);
        WithCaptures(steps: 120, step =>
        {
            model.Where(one => one.Value.Expires <= _hot.Now).ToList().ForEach(one => model.Remove(one.Key));
            for (var i = 0; i < 100; i++)
            {
                var key = $"{(_random.Chance(0.05) ? "ww/" : "")}{new string('w', _random.Chance(0.02) ? 900 : 1)}{_random.Below(2000):x}";
                var (value, life) = (Bytes(_random.Chance(0.05) ? 3000 : 60), _random.Chance(0.3) ? 1000 * _random.Below(9) : 0);
                var isPut = _random.Chance(step / 30 % 2 == 0 ? 0.9 : 0.1);
                var name = Encoding.UTF8.GetBytes(key);
                Do(QueueCommand.Transact(isPut ? QueueOperation.Put(name, value, life) : QueueOperation.Delete(name)));
                model[key] = (Convert.ToHexString(value), life == 0 ? ulong.MaxValue : _hot.Now + life);
                _ = isPut || model.Remove(key);
            }

            Assert.Equal(model.Count, _cold.Machine.KeyCount);
            var open = model.Where(static one => !one.Key.StartsWith("ww/", StringComparison.Ordinal));
            Assert.True(open.Select(static one => (one.Key, one.Value.Value)).SequenceEqual(List()));
            foreach (var start in new[] { "", "w", "ww", "ww/", $"w{_random.Below(16):x}", $"w{_random.Below(256):x}" })
            {
                var costs = open.Where(one => one.Key.StartsWith(start, StringComparison.Ordinal))
                    .ToDictionary(
                        static one => one.Key,
                        static one => QueueLimits.KeyOverheadBytes + one.Key.Length + (one.Value.Value.Length / 2)
                    );
                Assert.Equal((costs.Values.Sum(), costs.GetValueOrDefault(start)), (Cost(start + "*"), Cost(start)));
            }
        });
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8)]
    public void A_backlog_takes_little_memory_after_its_snapshot_is_loaded(int payloadBytesMax)
    {
        const int Rounds = 60;
        var queue = Create(default);
        for (var round = 0; round < Rounds; round++)
        {
            Transact(1024, _ => QueueOperation.Enqueue(queue, Bytes(payloadBytesMax)) with { Priority = (byte)(round % 2) });
        }

        _cold.Machine.Restore(new BytesInMemory(_cold.Snapshot()));
        Assert.InRange(_cold.Machine.BytesNeeded, 0, 2 * Rounds * 1024);

        for (var round = 0; round < Rounds; round++)
        {
            var leased = Do(QueueCommand.Lease(queue, 1024, 1000)).Messages;
            Assert.Equal(1024, Transact(leased.Count, i => QueueOperation.Ack(queue, leased[i].Token)).Outcomes.Count);
        }
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(256, 64)]
    [Long]
    public void A_backlog_takes_little_memory_and_gives_its_files_back(int keptEvery, int bytesMax)
    {
        var queue = Create(default);
        var rounds = keptEvery == 1 ? 100 : 400;
        var before = 0L;
        for (var round = 0; round < rounds; round++)
        {
            before = round == rounds / 2 ? _cold.Machine.BytesNeeded : before;
            Transact(1024, _ => QueueOperation.Enqueue(queue, default));
            var leased = keptEvery == 1 ? [] : Do(QueueCommand.Lease(queue, 1024, 1000)).Messages;
            Transact(leased.Count, i =>
                i % keptEvery == 0 ? QueueOperation.Nack(queue, leased[i].Token, 1000) : QueueOperation.Ack(queue, leased[i].Token)
            );
        }

        Assert.InRange(_cold.Machine.BytesNeeded - before, 0, bytesMax * (rounds / 2 * 1024 / keptEvery));
        Assert.InRange(_cold.Machine.UsageOf(queue)!.Value.MemoryBytes, 1, 2 * _cold.Machine.BytesNeeded);
        while (Do(QueueCommand.DeleteQueue(queue)).Status != QueueStatus.Ok)
        {
            Do(QueueCommand.Purge(queue, ulong.MaxValue));
        }

        Assert.Equal(0, FileBytes());
    }

    [Fact]
    public void Keys_and_dedupe_keys_take_disk_instead_of_memory_and_give_it_back()
    {
        const int Count = 20_000;
        var queue = Create(new QueueOptions(Dedupe: true) { DedupeMilliseconds = 1000 });
        for (var first = 0; first < Count; first += 1000)
        {
            Transact(1000, i => QueueOperation.Enqueue(queue, Name(first + i), Array.Empty<byte>()));
            Transact(1000, i => QueueOperation.Put(Name(first + i), Name(i), 1000));
            Do(QueueCommand.Purge(queue, ulong.MaxValue));
        }

        Assert.All(Transact(1000, i => QueueOperation.Enqueue(queue, Name(20 * i), Array.Empty<byte>())).Outcomes, static one =>
            Assert.Equal(OperationOutcome.Duplicate, one.Outcome)
        );
        Assert.InRange(FileBytes(), Count * 60, Count * 70 * 5 / 2);
        Assert.InRange(_cold.Machine.BytesNeeded, 0, Count * 18);
        _hot.Now = _cold.Now += 2000;
        Do(QueueCommand.Tick);
        Assert.Equal((0, 0), (_cold.Machine.BytesNeeded, FileBytes()));
    }

    [Theory]
    [InlineData(3000, QueueStatus.Ok)]
    [InlineData(6000, QueueStatus.Compacted)]
    internal void Keys_that_expire_together_are_not_written_again_for_each(int count, QueueStatus remembered)
    {
        Transact(count, static i => QueueOperation.Put(Name(i), Name(i), i % 10 == 0 ? 0UL : 1000 + (ulong)(i / 3)));
        var (stored, written, first) = (FileBytes(), _files.Sum(static files => files.BytesWritten), _hot.Machine.Revision + 1);
        _hot.Now = _cold.Now += 10_000;
        Do(QueueCommand.Tick);
        Assert.InRange(_files.Sum(static files => files.BytesWritten) - written, 0, 3 * stored);
        Assert.Equal(count / 10, _cold.Machine.KeyCount);

        var expired = Enumerable.Range(0, count).Where(static i => i % 10 != 0).OrderBy(static i => i / 3);
        Assert.Equal(
            expired
                .ThenBy(static i => ModelKeys.Text(Name(i)), StringComparer.Ordinal)
                .Select((i, at) => (ModelKeys.Text(Name(i)), first + (ulong)at)),
            _hot.Ask(QueueQuery.Changes(default, first, 0)).Keys.Select(static key => (ModelKeys.Text(key.Key), key.Revision))
        );
        Assert.Equal(remembered, _cold.Ask(QueueQuery.Changes(default, first, 0)).Status);
    }

    private static byte[] Name(int number) => Encoding.UTF8.GetBytes($"{(uint)number * 2_654_435_761:x8}");

    private MemoryPayloadFiles Open()
    {
        _files.Add(new());
        return _files[^1];
    }

    private int Cost(string pattern) => (int)_cold.Ask(QueueQuery.Queues with { KeyPatterns = [pattern] }).KeyBytes;

    private long FileBytes()
    {
        while (_cold.Machine.Compact()) { }

        return _files.Sum(static files => files.Bytes);
    }

    private byte[] Bytes(int most)
    {
        var bytes = new byte[_random.Between(0, most)];
        _random.Fill(bytes);
        return bytes;
    }

    private IEnumerable<(string, string)> List()
    {
        for (QueueAnswer? page = null; page is not { IsLast: true }; )
        {
            page = _cold.Ask(QueueQuery.List(default, page?.Keys[^1].Key ?? default, 10_000));
            foreach (var key in page.Keys)
            {
                yield return (ModelKeys.Text(key.Key), Convert.ToHexString(key.Value.Span));
            }
        }
    }

    /// <summary>Takes steps of a second. A capture is written some steps later, and must have the state of its time.</summary>
    private void WithCaptures(int steps, Action<int> take)
    {
        for (var step = 0; step < steps; )
        {
            var (expected, capture, written) = (_hot.Snapshot(), _cold.Machine.Capture(), new ArrayBufferWriter<byte>());
            Take(_random.Between(1, 10));
            capture.Write(written);
            capture.Release();
            Assert.True(written.WrittenSpan.SequenceEqual(expected));
            Take(_random.Between(1, 10));
            if (_random.Chance(0.3))
            {
                _cold.Machine.Restore(new BytesInMemory(_cold.Snapshot()));
            }

            void Take(int count)
            {
                for (; count > 0; count--)
                {
                    _hot.Now = _cold.Now += 1000;
                    take(step++);
                }
            }
        }
    }

    private QueueId Create(QueueOptions options) => Do(QueueCommand.CreateQueue("q", options)).Queue;

    private QueueReply Transact(int count, Func<int, QueueOperation> operation) =>
        Do(count == 0 ? QueueCommand.Tick : QueueCommand.Transact([.. Enumerable.Range(0, count).Select(operation)]));

    private QueueReply Do(QueueCommand command)
    {
        var reply = _cold.Do(command);
        _hot.Do(command);
        Assert.True(_hot.LastReply.AsSpan().SequenceEqual(_cold.LastReply) && _hot.Machine.Digest == _cold.Machine.Digest);
        return reply;
    }
}
