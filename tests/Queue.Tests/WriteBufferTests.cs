using System.Buffers;
using System.Text;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Keys;
using Property = Wetware.Testing.Property;

namespace Wetware.Queue.Tests;

/// <summary>Changes of leaves that are on disk wait in memory. That saves reads and writes, and changes no result.</summary>
public sealed class WriteBufferTests : IDisposable
{
    private const int CacheBytes = 1 << 20;
    private const int Count = 12_000;
    private const int ValueBytes = 256;

    private readonly QueueState _state;
    private int _sharers = 1;
    private int _reads;
    private long _written;
    private bool _isBroken;

    public WriteBufferTests() => _state = new(new(CacheBytes, () => new Files(this)) { ChunkBytes = 16 << 10, Sharers = () => _sharers });

    private enum Verb
    {
        Put,
        Delete,
        Get,
        List,
        Wait,
        Capture,
        Share,
    }

    private KeyTable Keys => _state.Keys;

    public void Dispose() => _state.Dispose();

    [Fact]
    public void A_replica_with_a_tiny_cache_equals_one_in_memory() =>
        Property.Check(
            from verb in Gen.Frequency((1, Gen.Constant(Verb.Put)), (1, Gen.Elements(Enum.GetValues<Verb>())))
            from first in Gen.Choose(0, 600)
            from count in Gen.Choose(1, 30)
            from bytes in Gen.Frequency((8, Gen.Choose(0, 40)), (1, Gen.Choose(400, 600)))
            from life in Gen.Elements(0U, 0U, 1000U, 3000U)
            select new Step(verb, first, count, bytes, life),
            Run,
            cases: 15,
            steps: 150
        );

    [Theory]
    [InlineData(Count, 0.6)]
    [InlineData(0, 1.5)]
    public void Random_puts_share_the_writes_of_their_leaves(int first, double readsMax)
    {
        const int Puts = Count / 3;
        Put(0, Count);
        (_reads, _written) = (0, 0);
        Put(first, Puts);
        Assert.InRange(_reads / (double)Puts, 0, readsMax);
        Assert.InRange(_written / Puts, ValueBytes, Limits.LeafBytes / 3);
        Assert.InRange(Keys.Leaves.BytesHeld, CacheBytes / 2, CacheBytes);
    }

    [Fact]
    public void A_smaller_share_of_the_cache_drains_the_buffer()
    {
        Put(0, Count);
        _sharers = 8;
        Compact();
        Assert.InRange(Keys.Leaves.BytesHeld, 0, CacheBytes / _sharers);
        Get(Count);
    }

    [Fact]
    public void Reads_get_the_whole_cache_back()
    {
        const int Hot = CacheBytes / Limits.LeafBytes;
        Put(0, Count);
        Get(Count);
        Compact();
        Get(Hot);
        _reads = 0;
        Get(Hot);
        Assert.Equal(0, _reads);
    }

    [Fact]
    public void A_flush_that_cannot_read_its_leaf_loses_nothing_and_stops_no_command()
    {
        Put(0, Count);
        (_sharers, _isBroken) = (8, true);
        Compact();
        Assert.ThrowsAny<IOException>(() => Get(Count));
        _isBroken = false;
        Put(Count, 1000);
        Get(Count + 1000);
    }

    /// <summary>Names in a random order. Some have a long common prefix, and some differ only by a zero at the end.</summary>
    private static byte[] Name(int number) =>
        Encoding.UTF8.GetBytes(
            number % 8 == 1
                ? $"{StateHash.Mix((ulong)number - 1, 0) >> 16:x}\0"
                : $"{(number % 8 == 2 ? "a/long/common/prefix/" : "")}{StateHash.Mix((ulong)number, 0) >> 16:x}"
        );

    /// <summary>Follows all pages, because a page ends early when many of its values are on disk.</summary>
    private static List<KeyValue> ListAll(Replica replica, ReadOnlyMemory<byte> after)
    {
        List<KeyValue> keys = [];
        QueueAnswer page;
        do
        {
            page = replica.Ask(QueueQuery.List(default, keys is [.., var last] ? last.Key : after));
            keys.AddRange(page.Keys);
        } while (!page.IsLast);
        return keys;
    }

    private static void Run(Step[] steps)
    {
        var sharers = 1;
        using var tiny = new QueueMachine(MemoryPayloadFiles.Tiny with { CacheBytes = 8 << 10, ChunkBytes = 512, Sharers = () => sharers });
        using var plain = new QueueMachine();
        var (cold, hot) = (
            new Replica(tiny) { Query = new ColdQueries(tiny).Answer, Prefetches = steps.Length % 2 == 0 },
            new Replica(plain)
        );
        (QueueCapture Capture, byte[] Expected)? captured = null;
        Do(QueueCommand.RaiseLevel(ClusterLevel.Max));
        foreach (var (verb, first, count, bytes, life) in steps)
        {
            var names = Enumerable.Range(first, count).Select(Name).ToList();
            switch (verb)
            {
                case Verb.Put:
                    var value = Enumerable.Repeat((byte)first, bytes).ToArray();
                    Do(QueueCommand.Transact([.. names.Select(name => QueueOperation.Put(name, value, life))]));
                    break;
                case Verb.Delete:
                    Do(QueueCommand.Transact([.. names.Select(name => QueueOperation.Delete(name))]));
                    break;
                case Verb.Get:
                    names.ForEach(name => Ask(QueueQuery.Get(name)));
                    break;
                case Verb.List:
                    Assert.Equal(ModelKeys.Text(ListAll(hot, names[0])), ModelKeys.Text(ListAll(cold, names[0])));
                    break;
                case Verb.Wait:
                    hot.Now = cold.Now += life;
                    break;
                case Verb.Share:
                    sharers = 1 + (count % 2);
                    break;
                case Verb.Capture when captured is null:
                    captured = (tiny.Capture(), hot.Snapshot());
                    break;
                default:
                    EndCapture();
                    break;
            }
        }

        EndCapture();
        Assert.True(hot.Snapshot().AsSpan().SequenceEqual(cold.Snapshot()));

        void Ask(QueueQuery query) => Assert.Equal(ModelKeys.Text(hot.Ask(query).Keys), ModelKeys.Text(cold.Ask(query).Keys));

        void Do(QueueCommand command)
        {
            Assert.Equal((QueueStatus.Ok, QueueStatus.Ok), (hot.Do(command).Status, cold.Do(command).Status));
            Assert.Equal((plain.Digest, plain.NextDue), (tiny.Digest, tiny.NextDue));
        }

        void EndCapture()
        {
            if (captured is var (capture, expected))
            {
                var written = new ArrayBufferWriter<byte>();
                capture.Write(written);
                capture.Release();
                captured = null;
                Assert.True(written.WrittenSpan.SequenceEqual(expected));
            }
        }
    }

    private void Put(int first, int count)
    {
        for (var i = first; i < first + count; i++)
        {
            Keys.Put(Name(i), new byte[ValueBytes], expires: 0, account: 0);
            Keys.EndChange();
            _state.CompactIndexes();
        }
    }

    private void Get(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Assert.Equal((ulong)i + 1, Keys.Find(Name(i)).Revision);
        }
    }

    private void Compact()
    {
        for (var steps = 0; _state.CompactIndexes(); steps++)
        {
            Assert.True(steps < Count, "the compaction ends");
        }
    }

    private sealed record Step(Verb Verb, int First, int Count, int Bytes, uint Life);

    private sealed class Files(WriteBufferTests test) : IPayloadFiles
    {
        private readonly Queue<(long Write, IStoredBytes? File)> _ended = new();

        public void Write(long write, ReadOnlyMemory<byte> bytes)
        {
            test._written += bytes.Length;
            _ended.Enqueue((write, new BytesInMemory(bytes.ToArray())));
        }

        public bool TryEnd(out long write, out IStoredBytes? file)
        {
            var hasEnded = _ended.TryDequeue(out var ended);
            (write, file) = ended;
            return hasEnded;
        }

        public void Read(IStoredBytes file, long position, Memory<byte> destination)
        {
            if (test._isBroken)
            {
                throw new IOException("the disk fails");
            }

            test._reads++;
            file.Read(position, destination.Span);
        }

        public void Expect(IStoredBytes file) { }

        public void Dispose() { }
    }
}
