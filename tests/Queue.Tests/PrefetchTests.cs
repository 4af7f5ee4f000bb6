using Wetware.Fuzz.Raft;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>
/// Two replicas without a page cache get the same commands. One of them prefetches, so it must wait for far fewer reads than the other.
/// </summary>
public sealed class PrefetchTests : IDisposable
{
    private const int Count = 20_000;
    private const int Batch = 20;

    private readonly List<MemoryPayloadFiles> _plainFiles = [];
    private readonly List<MemoryPayloadFiles> _aheadFiles = [];
    private readonly Replica _plain;
    private readonly Replica _ahead;

    public PrefetchTests()
    {
        _plain = new(NewMachine(_plainFiles));
        _ahead = new(NewMachine(_aheadFiles)) { Prefetches = true };
        Do(QueueCommand.RaiseLevel(ClusterLevel.Max));
    }

    public void Dispose()
    {
        _plain.Machine.Dispose();
        _ahead.Machine.Dispose();
    }

    [Fact]
    public void New_keys_are_flushed_and_compacted_from_prefetched_blocks() => AssertFewWaits(() => Each(Put));

    [Fact]
    public void Overwrites_and_deletes_find_their_leaves()
    {
        Each(Put);
        AssertFewWaits(() => Each(static i => i % 10 == 0 ? QueueOperation.Delete(Key(i)) : Put(i)));
    }

    [Fact]
    public void Expiry_finds_its_leaves()
    {
        Each(static i => QueueOperation.Put(Key(i), new byte[100], 1 + (ulong)i));
        AssertFewWaits(() =>
        {
            for (var i = 0; i < 100; i++)
            {
                _plain.Now = _ahead.Now += Batch;
                Do(QueueCommand.Tick);
            }
        });
    }

    [Fact]
    public void Leases_find_their_pages_and_payloads()
    {
        var queue = Do(QueueCommand.CreateQueue("q", default)).Queue;
        Each(_ => QueueOperation.Enqueue(queue, new byte[500]));
        AssertFewWaits(() =>
        {
            while (Do(QueueCommand.Lease(queue, Batch, 1_000)).Messages is { Count: > 0 } leased)
            {
                Do(QueueCommand.Transact([.. leased.Select(message => QueueOperation.Ack(queue, message.Token))]));
            }
        });
    }

    [Fact]
    public void Duplicates_find_their_dedupe_keys()
    {
        var queue = Do(QueueCommand.CreateQueue("q", new() { Dedupe = true })).Queue;
        Each(Publish);
        AssertFewWaits(() => Each(Publish));

        QueueOperation Publish(int i) => QueueOperation.Enqueue(queue, Key(i), ReadOnlyMemory<byte>.Empty);
    }

    [Fact]
    public void A_command_reads_ahead_no_more_than_its_budget()
    {
        const int Leaves = 4;
        Assert.InRange(ReadsOfOverwrites(long.MaxValue), 10 * Leaves, int.MaxValue);
        Assert.InRange(ReadsOfOverwrites(Leaves * Limits.LeafBytes), 1, 3 * Leaves);

        static int ReadsOfOverwrites(long prefetchBytes)
        {
            using var machine = NewMachine([], prefetchBytes);
            var replica = new Replica(machine);
            replica.Do(QueueCommand.RaiseLevel(ClusterLevel.Max));
            var batches = Enumerable.Range(0, Count).Select(Put).Chunk(1_000).Select(static puts => QueueCommand.Transact(puts)).ToList();
            batches.ForEach(batch => replica.Do(batch));
            return machine.Prefetch(new(default, replica.Now, Replica.Encode(batches[0]))).Length;
        }
    }

    private static QueueMachine NewMachine(List<MemoryPayloadFiles> files, long prefetchBytes = long.MaxValue)
    {
        return new(new PayloadOptions(512 << 10, Open) { ChunkBytes = 64 << 10, PrefetchBytes = prefetchBytes });

        MemoryPayloadFiles Open()
        {
            files.Add(new());
            return files[^1];
        }
    }

    private static byte[] Key(int number) => BitConverter.GetBytes(StateHash.Mix((ulong)number, 0));

    private static QueueOperation Put(int number) => QueueOperation.Put(Key(number), new byte[100]);

    private static int Waits(List<MemoryPayloadFiles> files) => files.Sum(static one => one.Waits);

    private void AssertFewWaits(Action load)
    {
        var before = (Plain: Waits(_plainFiles), Ahead: Waits(_aheadFiles));
        load();
        var plain = Waits(_plainFiles) - before.Plain;
        var ahead = Waits(_aheadFiles) - before.Ahead;
        TestContext.Current.TestOutputHelper?.WriteLine($"{ahead} of {plain} reads have waited");
        Assert.InRange(plain, 100, int.MaxValue);
        Assert.InRange(ahead, 0, plain / 10);
    }

    private void Each(Func<int, QueueOperation> operation)
    {
        foreach (var batch in Enumerable.Range(0, Count).Select(operation).Chunk(Batch))
        {
            Assert.Equal(QueueStatus.Ok, Do(QueueCommand.Transact(batch)).Status);
        }
    }

    private QueueReply Do(QueueCommand command)
    {
        _plain.Do(command);
        var reply = _ahead.Do(command);
        Assert.True(_plain.LastReply.AsSpan().SequenceEqual(_ahead.LastReply));
        Assert.Equal(_plain.Machine.Digest, _ahead.Machine.Digest);
        return reply;
    }
}
