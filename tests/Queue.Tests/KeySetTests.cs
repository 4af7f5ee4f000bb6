using Wetware.Fuzz.Raft;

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
            bucket
                .Blocks.Items.ToArray()
                .SelectMany(block => System.Runtime.InteropServices.MemoryMarshal.Cast<byte, UInt128>(blocks.Read(block)).ToArray())
                .Concat(bucket.Newest.Items.ToArray())
        );
        Assert.True(copied.Order().SequenceEqual(all[..6_000].Order()));
        frozen.Release();
        _cold.Release();
        while (_cold.Compact()) { }

        Assert.True(all.Where(set.Contains).SequenceEqual(all[..30_000]));
    }

    [Fact]
    public void Keys_with_the_same_bucket_and_tag_are_told_apart()
    {
        var keys = new KeySet(_cold, recentMax: 16);
        var all = Enumerable.Range(1, 2500).Select(static i => (UInt128)i << 32).ToList();
        all[..2200].ForEach(keys.Add);
        Assert.Equal(all[..2200], all.Where(keys.Contains));
    }
}
