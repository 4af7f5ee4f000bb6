using Wetware.Fuzz.Raft;
using Wetware.Queue.Frontier;
using Wetware.Queue.Storage;

namespace Wetware.Queue.Tests;

/// <summary>The set of keys is exact at any size.</summary>
public sealed class KeySetTests : IDisposable
{
    private readonly ColdStore _cold = new(MemoryPayloadFiles.Tiny with { ChunkBytes = 16 << 10 });

    public void Dispose() => _cold.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(6_000)]
    public void It_keeps_its_keys_and_a_frozen_copy_while_it_grows(int reserved)
    {
        var all = Enumerable.Range(0, 40_000).Select(i => KeySet.Fingerprint(BitConverter.GetBytes(i))).ToArray();
        var set = new KeySet(_cold, recentMax: 16);
        set.Reserve(reserved);
        Array.ForEach(all[..6_000], set.Add);
        var (frozen, blocks) = (new FrozenKeys(set), _cold.Freeze());
        Array.ForEach(all[6_000..30_000], set.Add);
        var copied = frozen.Buckets.SelectMany(bucket =>
        {
            var newest = new byte[bucket.Newest.Count];
            bucket.Newest.CopyTo(newest, frozen.Cells);
            byte[] bytes = [.. bucket.Blocks.Items.ToArray().SelectMany(block => blocks.Read(block).ToArray()), .. newest];
            return System.Runtime.InteropServices.MemoryMarshal.Cast<byte, UInt128>(bytes).ToArray();
        });
        Assert.True(copied.Order().SequenceEqual(all[..6_000].Order()));
        frozen.Release();
        _cold.Release();
        while (_cold.Compact()) { }

        Assert.True(all.Where(set.Contains).SequenceEqual(all[..30_000]));
    }

    [Fact]
    [Long]
    public void The_reads_for_a_new_key_do_not_grow_with_the_set()
    {
        const int Step = 128 << 10;
        var blocks = new CountedBlocks();
        var set = new KeySet(blocks, recentMax: 16);
        for (var step = 0; step < 8; step++)
        {
            var keys = Enumerable.Range(step * Step, Step).Select(i => KeySet.Fingerprint(BitConverter.GetBytes(i))).ToArray();
            blocks.Reads = 0;
            Assert.DoesNotContain(keys, set.Contains);
            Assert.InRange(blocks.Reads, 0, Step / 400);
            Array.ForEach(keys, set.Add);
            Assert.InRange(blocks.Reads, 1, Step / 50);
        }
    }

    [Fact]
    public void Keys_with_the_same_bucket_filter_and_tag_are_told_apart()
    {
        var keys = new KeySet(_cold, recentMax: 16);
        var all = Enumerable.Range(1, 2500).Select(static i => (UInt128)i << 88).ToList();
        all[..2200].ForEach(keys.Add);
        Assert.Equal(all[..2200], all.Where(keys.Contains));
    }

    private sealed class CountedBlocks : IBlockStore
    {
        private readonly List<byte[]> _blocks = [];

        public int Reads { get; set; }

        public uint Add(ReadOnlySpan<byte> bytes)
        {
            _blocks.Add(bytes.ToArray());
            return (uint)_blocks.Count - 1;
        }

        public ReadOnlySpan<byte> Read(uint number)
        {
            Reads++;
            return _blocks[(int)number];
        }

        public bool Prefetch(uint number) => true;

        public void Free(uint number) => _blocks[(int)number] = [];
    }
}
