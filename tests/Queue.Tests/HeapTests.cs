using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>What messages take of the heap. Their payloads are empty, and no other test runs meanwhile.</summary>
[CollectionDefinition(nameof(HeapTests), DisableParallelization = true)]
[Collection(nameof(HeapTests))]
[Medium]
public sealed class HeapTests
{
    private const int Batch = 1024;
    private const int Batches = 128;

    private readonly Replica _replica = new(new QueueMachine());
    private ulong _published;

    [Theory]
    [InlineData("plain", 36)]
    [InlineData("delay", 40)]
    [InlineData("lease", 44)]
    [InlineData("expiry", 48)]
    [InlineData("group", 50)]
    [InlineData("lease expiry group", 64)]
    [InlineData("lease return expiry group", 64)]
    [Long]
    public void A_message_takes_at_most_64_bytes_and_the_machine_knows_them(string fields, int bytesMax)
    {
        var queue = _replica.Queue("q");
        Fill(queue, fields, batches: 2);
        var (heap, needed) = (GC.GetTotalMemory(true), _replica.Machine.BytesNeeded);
        Fill(queue, fields, Batches);
        var bytes = (GC.GetTotalMemory(true) - heap) / (double)(Batch * Batches);
        TestContext.Current.TestOutputHelper?.WriteLine($"{bytes:0.0} bytes");
        Assert.InRange(bytes, 0, bytesMax);
        Assert.InRange((_replica.Machine.BytesNeeded - needed) / (double)(Batch * Batches), bytes - 4, bytesMax);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(int.MaxValue)]
    public void Acked_messages_give_their_memory_back_also_between_others(int keptEvery)
    {
        var queue = _replica.Queue("q");
        Fill(queue, "lease", batches: 1);
        var heap = GC.GetTotalMemory(true);
        Fill(queue, "lease group", Batches);
        foreach (var offsets in Enumerable.Range(0, (int)_published).Where(offset => offset % keptEvery != 1).Chunk(Batch))
        {
            _replica.Do(QueueCommand.Transact([.. offsets.Select(offset => QueueOperation.Ack(queue, new((ulong)offset, 1)))]));
        }

        while (_replica.Machine.Compact()) { }

        _replica.Machine.Trim();
        Assert.InRange(
            GC.GetTotalMemory(true) - heap,
            long.MinValue,
            (64 * (long)_replica.Stats(queue).Leased) + (2 * Limits.LoosePageBytes)
        );
        var digest = _replica.Machine.Digest;
        _replica.Reincarnate();
        Assert.Equal(digest, _replica.Machine.Digest);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(100_000)]
    [Long]
    public void A_frontier_counts_for_the_memory_alarm_with_what_it_takes(int hosts)
    {
        var queue = _replica.Queue("q", new(Dedupe: true) { Lanes = new(0, 0), IsPacked = true });
        var (heap, held) = (GC.GetTotalMemory(true), _replica.Machine.BytesHeld);
        foreach (var numbers in Enumerable.Range(0, 4 * Batch * Batches).Chunk(Batch))
        {
            var links = numbers.Select(i =>
                QueueOperation.Enqueue(queue, BitConverter.GetBytes(i), new byte[8]) with
                {
                    Group = (ulong)(i % hosts) + 1,
                }
            );
            Assert.Equal(QueueStatus.Ok, _replica.Do(QueueCommand.Transact([.. links])).Status);
        }

        (heap, held) = (GC.GetTotalMemory(true) - heap, _replica.Machine.BytesHeld - held);
        TestContext.Current.TestOutputHelper?.WriteLine($"{heap} bytes, counted {held}");
        Assert.InRange(held, heap * 0.8, heap * 1.25);
    }

    [Fact]
    public void Dedupe_keys_count_for_the_memory_alarm_until_they_are_forgotten_or_deleted()
    {
        var queue = _replica.Queue("q", new QueueOptions(Dedupe: true) { DedupeMilliseconds = 1000 });
        Fill(queue, "key", QueueLimits.PurgeCountMax / Batch);
        _replica.Do(QueueCommand.Purge(queue, ulong.MaxValue));
        _replica.Machine.Trim();
        Assert.InRange(_replica.Machine.BytesNeeded, 1, 5 * (long)_published);
        for (var tick = 0; tick < 2; tick++)
        {
            _replica.Now = _replica.Machine.NextDue;
            _replica.Do(QueueCommand.Tick);
        }

        Assert.Equal((0, 0UL), (_replica.Machine.BytesNeeded, _replica.Machine.NextDue));
        Fill(queue, "key", batches: 1);
        _replica.Do(QueueCommand.Purge(queue, ulong.MaxValue));
        _replica.Reincarnate();
        Assert.Equal(5 * Batch, _replica.Machine.BytesNeeded);
        _replica.Do(QueueCommand.DeleteQueue(queue));
        Assert.Equal(0, _replica.Machine.BytesNeeded);
    }

    private void Fill(QueueId queue, string fields, int batches)
    {
        var (has, leases) = (fields.Split(' ').ToHashSet(), new List<LeaseToken[]>());
        for (var i = 0; i < batches; i++)
        {
            Assert.Equal(QueueStatus.Ok, _replica.Do(QueueCommand.Transact([.. Enumerable.Range(0, Batch).Select(_ => Next())])).Status);
            if (has.Contains("lease"))
            {
                leases.Add([.. _replica.Lease(queue, Batch).Select(static message => message.Token)]);
            }
        }

        foreach (var tokens in has.Contains("return") ? leases : [])
        {
            _replica.Do(QueueCommand.Transact([.. tokens.Select(token => QueueOperation.Nack(queue, token))]));
        }

        QueueOperation Next()
        {
            _published++;
            return has.Contains("key")
                ? QueueOperation.Enqueue(queue, BitConverter.GetBytes(_published), Array.Empty<byte>())
                : QueueOperation.Enqueue(queue, default, has.Contains("delay") ? 1000UL : 0) with
                {
                    TimeToLiveMilliseconds = has.Contains("expiry") ? 5000UL : 0,
                    Group = has.Contains("group") ? _published : 0,
                };
        }
    }
}
