using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Protocol.Queues;
using Wetware.Queue.Storage;
using Property = Wetware.Testing.Property;

namespace Wetware.Queue.Tests;

/// <summary>Payloads leave memory and come back unchanged, whatever is freed, captured or not written in the meantime.</summary>
public sealed class PayloadStoreTests
{
    private const int ChunkBytes = 512;
    private const int LargestPayload = 2000;

    [Fact]
    public void Payloads_are_found_in_memory_and_in_files()
    {
        var random = new Prng(Property.Seed());
        const long cache = 4 * ChunkBytes;
        using var store = new PayloadStore(MemoryPayloadFiles.Tiny with { CacheBytes = cache, ChunkBytes = ChunkBytes });
        var live = new List<Stored>();
        var (frozen, kept) = ((FrozenPayloads?)null, new List<Stored>());
        for (var step = 0UL; step < 20_000; step++)
        {
            var any = live.Count == 0 ? 0 : (int)random.Below((ulong)live.Count);
            switch (random.Below(10))
            {
                case < 4 when live.Count < 500:
                    var payload = new byte[random.Chance(0.05) ? random.Between(0, LargestPayload) : random.Between(0, 100)];
                    random.Fill(payload);
                    live.Add(new Stored(store, step, payload));
                    break;
                case < 7 when live.Count > 0:
                    live[any].Verify(store);
                    break;
                case 9 when random.Chance(0.01):
                    if (frozen is null)
                    {
                        (frozen, kept) = (store.Freeze(), [.. live]);
                        break;
                    }

                    Assert.All(kept, one => one.Verify(frozen));
                    store.Release();
                    frozen = null;
                    break;
                case > 6 when live.Count > 0:
                    store.Free(live[any].Message.Payload);
                    live.RemoveAt(any);
                    break;
            }

            Assert.Equal(live.Sum(static one => one.Payload.Length), store.BytesUsed);
            Assert.InRange(store.BytesHeld, 0, 20 * cache);
        }

        if (frozen is not null)
        {
            store.Release();
        }

        Assert.All(live, one => one.Verify(store));
        live.ForEach(one => store.Free(one.Message.Payload));
        Assert.InRange(store.BytesHeld, 0, LargestPayload + ChunkBytes);
    }

    [Theory]
    [InlineData(false, 8)]
    [InlineData(true, 16)]
    public void A_backlog_that_nobody_reads_takes_half_of_the_cache(bool isRead, int chunks)
    {
        using var store = new PayloadStore(
            new PayloadOptions(16 * ChunkBytes, static () => new MemoryPayloadFiles()) { ChunkBytes = ChunkBytes }
        );

        for (var offset = 0UL; offset < 1_000; offset++)
        {
            var stored = new Stored(store, offset, new byte[100]);
            if (isRead)
            {
                stored.Verify(store);
            }
        }

        Assert.InRange(store.BytesHeld, chunks * ChunkBytes, (chunks + 4) * ChunkBytes);
    }

    [Fact]
    public void Disk_follows_the_live_bytes_in_whatever_order_messages_are_acked()
    {
        var files = new MemoryPayloadFiles();
        using var machine = new QueueMachine(new PayloadOptions(0, () => files) { ChunkBytes = 1024 });
        var replica = new Replica(machine);
        var queue = replica.Queue("t");
        var payload = new byte[100];
        replica.Do(QueueCommand.Transact([.. Enumerable.Repeat(QueueOperation.Enqueue(queue, payload), 8000)]));
        for (var i = 0; i < 8; i++)
        {
            var done = replica.Lease(queue, 1000, 60_000).Where(static message => message.Token.Offset % 8 != 0);
            replica.Do(QueueCommand.Transact([.. done.Select(message => QueueOperation.Ack(queue, message.Token))]));
        }

        for (var i = 0; i < 1000; i++)
        {
            replica.Do(QueueCommand.Tick);
        }

        Assert.Equal(1000UL, replica.Stats(queue).Leased);
        Assert.InRange(files.Bytes, 1, 1000 * payload.Length * 5 / 2);
        replica.Now += 60_000;
        replica.Do(QueueCommand.Tick);
        Assert.All(replica.Lease(queue, 1000), message => Assert.Equal(payload, message.Payload.ToArray()));
    }

    [Fact]
    public void A_damaged_file_is_an_error_and_not_a_wrong_message()
    {
        var files = new DamagedFiles();
        using var store = new PayloadStore(new PayloadOptions(0, () => files) { ChunkBytes = 64 });
        var messages = Enumerable.Range(0, 10).Select(i => new Stored(store, (ulong)i, new byte[40])).ToList();
        Assert.ThrowsAny<IOException>(() => messages.ForEach(message => message.Verify(store)));
    }

    /// <summary>A payload with what the queue state knows about it.</summary>
    private sealed class Stored(PayloadStore store, ulong offset, byte[] payload)
    {
        public byte[] Payload => payload;

        public Message Message { get; } =
            new() { Payload = store.Add(1, offset, payload, hasHeaders: false), PayloadHash = (uint)StateHash.Of(payload) };

        public void Verify(PayloadStore from) => Assert.Equal(payload, from.Read(Message, 1, offset));

        public void Verify(FrozenPayloads from)
        {
            var record = from.Read(Message, 1, offset);
            Assert.Equal(PayloadRecord.Bytes(payload.Length), record.Length);
            Assert.Equal(payload, payload.Length == 0 ? [] : record.Slice(PayloadRecord.HeaderBytes, payload.Length));
        }
    }

    private sealed class DamagedFiles : IPayloadFiles
    {
        private readonly Queue<long> _ended = new();

        public void Write(long write, ReadOnlyMemory<byte> bytes) => _ended.Enqueue(write);

        public bool TryEnd(out long write, out IStoredBytes? file)
        {
            file = new BytesInMemory(default);
            return _ended.TryDequeue(out write);
        }

        public void Read(IStoredBytes file, long position, Memory<byte> destination) => destination.Span.Fill(7);

        public void Expect(IStoredBytes file) { }

        public void Dispose() { }
    }
}
