using System.Buffers;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Queue.Frontier;
using Wetware.Testing;

namespace Wetware.Queue.Tests;

/// <summary>
/// A packed queue keeps its deduplication keys and waiting messages in blocks on disk. It behaves like a queue that is not packed.
/// </summary>
public sealed class PackedQueueTests
{
    private static readonly QueueId s_urls = new(1);
    private static readonly QueueId s_results = new(2);
    private readonly Replica _model = new(new QueueMachine());
    private readonly Replica _packed = new(new QueueMachine());
    private readonly Replica _restored = new();
    private Prng _random = new(Property.Seed());

    public PackedQueueTests()
    {
        foreach (var replica in All)
        {
            replica.Queue(
                "urls",
                new(Dedupe: true)
                {
                    Lanes = new(0, 0),
                    IsPacked = replica != _model,
                    IsCompressed = replica != _model,
                }
            );
            replica.Queue("results", new() { IsPacked = replica != _model, IsCompressed = replica != _model });
        }
    }

    private Replica[] All => [_model, _packed, _restored];

    [Fact]
    public void A_replica_sheds_its_frontier_for_a_snapshot_and_does_not_call_it_empty()
    {
        for (var step = 0; step < 20; step++)
        {
            Add(100);
        }

        var before = _packed.Machine.PackedBytes;

        _packed.Machine.ShedPacked();

        Assert.InRange(_packed.Machine.PackedBytes, 0, before / 2);
        Assert.Equal(QueueStatus.QueueMoving, _packed.Ask(QueueQuery.Stats(s_urls)).Status);
    }

    [Fact]
    public void Outcomes_order_and_scans_are_the_same_on_a_replica_that_is_restored_at_any_time()
    {
        for (var step = 0; step < 60 || _model.Stats(s_urls).Open > 0; step++)
        {
            Add(step < 60 ? 100 : 0);
            Work();
            if (step % 13 == 0 && (step < 100 || _random.Chance(0.1)))
            {
                _restored.Reincarnate();
                var scan = QueueQuery.Scan(s_results, _random.Below(_model.Stats(s_results).Accepted + 2), 300);
                Same(replica => replica.Ask(scan).Entries.Select(entry => (entry.Offset, Convert.ToHexString(entry.Payload.Span))));
            }
        }
    }

    [Fact]
    public void A_capture_does_not_change_with_its_machine()
    {
        Add(3000);
        Work();
        var (before, capture, after) = (_restored.Snapshot(), _restored.Machine.Capture(), new ArrayBufferWriter<byte>());
        Add(3000);
        Work();
        _restored.Do(QueueCommand.DeleteQueue(s_urls));
        capture.Write(after);
        capture.Release();
        Assert.True(after.WrittenSpan.SequenceEqual(before));
    }

    [Fact]
    public void A_purge_frees_all_blocks_and_keeps_the_counts()
    {
        Add(5000);
        Work();
        Same(replica => new[] { s_urls, s_results }.Select(queue => replica.Do(QueueCommand.Purge(queue, ulong.MaxValue)).Status));
        _restored.Reincarnate();
        Same(replica => new[] { replica.Ask(QueueQuery.Lanes(s_urls, 0)).Lanes!.Accepted });
        Assert.InRange(_restored.Snapshot().Length, 0, 2000);
    }

    [Fact]
    public void A_compressed_block_has_its_bytes_again_and_a_damaged_one_is_refused()
    {
        var codec = new BlockCodec();
        for (var round = 0; round < 300; round++)
        {
            var block = new byte[_random.Between(4, 1 << _random.Between(3, 17))];
            for (var at = 4; at < block.Length; at += _random.Between(1, 600))
            {
                _random.Fill(block.AsSpan(at, Math.Min(block.Length - at, _random.Between(0, 1 << _random.Between(0, 9)))));
            }

            var packed = codec.Compress(block).ToArray();
            Assert.True(packed.Length <= block.Length && codec.Expand(packed).SequenceEqual(block));
            packed[_random.Between(0, packed.Length - 1)] = (byte)_random.Next();
            Assert.True(Record.Exception(() => codec.Expand(packed).Length) is null or IOException);
        }
    }

    /// <summary>Replicas of different versions must cut the same blocks.</summary>
    [Fact]
    public void The_compressed_form_never_changes() =>
        Assert.Equal(
            "D0FFFFFF13687474703A2F2F612E6578616D706C652F312011130001320913000133000000",
            Convert.ToHexString(new BlockCodec().Compress("http://a.example/1 http://a.example/2 http://a3"u8))
        );

    private void Add(int count)
    {
        var links = new QueueOperation[count];
        for (var i = 0; i < count; i++)
        {
            var (key, payload) = (_random.Below(8000), new byte[_random.Between(0, _random.Chance(0.01) ? 10_000 : 100)]);
            _random.Fill(payload.AsSpan(0, _random.Between(0, payload.Length)));
            links[i] = QueueOperation.Enqueue(s_urls, BitConverter.GetBytes(key), payload) with
            {
                Group = key % 7,
                Priority = (byte)(key & 5),
            };
        }

        Same(replica => replica.Do(QueueCommand.Transact(links)).Outcomes.Select(static one => one.Outcome));
    }

    private void Work()
    {
        var returned = _random.Between(0, 15);
        Same(replica =>
        {
            var leased = replica.Lease(s_urls, 7);
            var payloads = leased.Select(static message => message.Payload.ToArray()).ToArray();
            var ends = leased.Select(
                (one, i) => i == returned ? QueueOperation.Nack(s_urls, one.Token) : QueueOperation.Ack(s_urls, one.Token)
            );
            replica.Do(QueueCommand.Transact([.. ends, .. payloads.Select(static payload => QueueOperation.Enqueue(s_results, payload))]));
            return payloads.Select(Convert.ToHexString);
        });
    }

    private void Same<T>(Func<Replica, IEnumerable<T>> act)
    {
        var seen = Array.ConvertAll(All, replica => act(replica).ToArray());
        Assert.All(seen, one => Assert.Equal(seen[0], one));
        Assert.Equal(_model.Stats(s_urls) with { Oldest = 0 }, _restored.Stats(s_urls) with { Oldest = 0 });
        Assert.Equal(_packed.Machine.Digest, _restored.Machine.Digest);
    }
}
