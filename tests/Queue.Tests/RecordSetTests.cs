using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Queue.Messages;
using Wetware.Queue.Storage;
using Wetware.Testing;

namespace Wetware.Queue.Tests;

public sealed class RecordSetTests
{
    [Fact]
    public void A_set_with_two_pages_in_memory_is_a_sorted_dictionary_and_its_frozen_copy_never_changes()
    {
        const int CacheBytes = 2 * Limits.RecordPageBytes;
        var random = new Prng(Property.Seed());
        using var cold = new ColdStore(new(0, static () => new MemoryPayloadFiles()) { ChunkBytes = 32 << 10 });
        var pager = new RecordPager(cold, static () => CacheBytes);
        var set = new RecordSet(pager);
        SortedDictionary<ulong, string> model = [];
        for (var round = 0; round < 8; round++)
        {
            var (frozen, blocks, before) = (set.Freeze(), cold.Freeze(), model.Select(static one => (one.Key, one.Value)).ToArray());
            for (var step = 0; step < 1_000; step++)
            {
                var offset = random.Below(800);
                Assert.Equal(model.GetValueOrDefault(offset), set.TryFind(offset, out var found) ? Convert.ToHexString(found) : null);
                if (model.Remove(offset))
                {
                    set.Remove(offset);
                }
                else if (round % 4 < 2)
                {
                    var value = Enumerable.Repeat((byte)step, random.Between(0, 600)).ToArray();
                    set.Add(offset, value);
                    model[offset] = Convert.ToHexString(value);
                }

                Assert.InRange(pager.CachedBytes, 0, CacheBytes);
            }

            Assert.Equal(before, frozen.Read(blocks).Select(static one => (one.Offset, Convert.ToHexString(one.Value.Span))));
            cold.Release();
            var (skipped, offsets) = (random.Between(0, model.Count), new ulong[100]);
            Assert.Equal(model.Keys.Skip(skipped).Take(100), offsets[..set.CopyOffsets(skipped, offsets)]);
        }

        model.Keys.ToList().ForEach(set.Remove);
        Assert.Equal((0, 0, 0L), (set.Count, pager.Count, pager.CachedBytes));
    }
}
