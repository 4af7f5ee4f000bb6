using Wetware.Core;
using Wetware.Queue.Storage;
using Property = Wetware.Testing.Property;

namespace Wetware.Queue.Tests;

/// <summary>The eviction policy and the buffers that chunks, pages of messages and leaves of keys share.</summary>
public sealed class PageCacheTests
{
    private const int Items = 40;

    [Fact]
    public void A_few_buffers_of_the_usual_size_are_reused()
    {
        var cache = new PageCache<int>(bufferBytes: 16);
        var (usual, large) = (cache.Rent(1), cache.Rent(17));
        cache.Return(usual);
        cache.Return(large);
        cache.Return(new byte[16], sharers: 100);
        Assert.Equal((16, 17, 16L), (usual.Length, large.Length, cache.SpareBytes));
        Assert.NotSame(large, cache.Rent(17));
        Assert.Same(usual, cache.Rent(16));

        cache.Return(usual);
        cache.Trim();
        Assert.Equal(0, cache.SpareBytes);
    }

    [Fact]
    public void Items_are_in_the_order_of_their_first_use_since_an_addition()
    {
        var (random, lru, handles) = (new Prng(Property.Seed()), new PageCache<int>(), new int[Items + 1]);
        var (model, used) = (new List<int>(), new HashSet<int>());
        for (var step = 0; step < 5000; step++)
        {
            var item = 1 + (int)random.Below(Items);
            switch (random.Below(4))
            {
                case 0:
                    lru.Remove(ref handles[item]);
                    model.Remove(item);
                    break;
                case 1 when !model.Contains(item):
                    lru.Add(ref handles[item], item, bytes: 10 * item);
                    model.Add(item);
                    used = [item];
                    break;
                default:
                    lru.Touch(handles[item]);
                    if (used.Add(item) && model.Remove(item))
                    {
                        model.Add(item);
                    }

                    break;
            }

            var order = new List<int>();
            for (var next = lru.Oldest; next != 0 && order.Count <= Items; next = lru.After(handles[next]))
            {
                order.Add(next);
            }

            Assert.Equal(model, order);
            Assert.Equal(10L * model.Sum(), lru.Bytes);
            Assert.InRange(handles.Max(), 0, Items);
        }
    }

    [Fact]
    public void Large_buffers_beyond_the_spare_ones_are_reused_until_they_are_collected()
    {
        var cache = new PageCache<int>(bufferBytes: 100_000);
        var buffers = Enumerable.Range(0, 20).Select(cache.Rent).ToList();
        buffers.ForEach(buffer => cache.Return(buffer, sharers: 100));
        Assert.Equal(100_000, cache.SpareBytes);
        Assert.True(Enumerable.Range(0, 20).Select(cache.Rent).ToHashSet().SetEquals(buffers));
    }
}
