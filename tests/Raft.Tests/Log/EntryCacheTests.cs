using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft.Log;
using Wetware.Testing;

namespace Wetware.Raft.Tests.Log;

public sealed class EntryCacheTests
{
    private const int BytesMax = 40;

    [Fact]
    public void The_cache_is_a_list_that_evicts_only_durable_entries()
    {
        var (random, cache, model) = (new Prng(Property.Seed()), new EntryCache(BytesMax), new List<Entry>());
        for (var step = 0UL; step < 5000; step++)
        {
            var index = new LogIndex(random.Chance(0.3) ? cache.First + random.Below((ulong)model.Count + 1) : 0);
            switch (random.Below(40))
            {
                case 0:
                    cache.DropFrom(index.Value);
                    model.RemoveAll(entry => entry.Index >= index);
                    break;
                case 1:
                    cache.DropThrough(index.Value);
                    model.RemoveAll(entry => entry.Index <= index);
                    break;
                case < 10:
                    cache.Shrink(index);
                    Evict(2 * BytesMax, index);
                    break;
                default:
                    var added = Logs.Entry(step, cache.End + (step % 100 == 0 ? 1UL : 0), 5 * random.Between(0, 4));
                    model.RemoveAll(_ => added.Index.Value != cache.End);
                    Evict(BytesMax - added.Data.Length, index);
                    model.Add(added);
                    cache.Add(added, index);
                    break;
            }

            Assert.True(model.Count == (int)(cache.End - cache.First) && model.TrueForAll(entry => entry == cache.At(entry.Index.Value)));
        }

        void Evict(int bytes, LogIndex durable)
        {
            while (model.Sum(entry => entry.Data.Length) > bytes && model[0].Index <= durable)
            {
                model.RemoveAt(0);
            }
        }
    }

    [Fact]
    public void Empty_entries_are_limited_by_their_number()
    {
        var cache = new EntryCache(BytesMax);
        for (var index = 1UL; index <= LogLimits.CacheEntriesMax + 2; index++)
        {
            cache.Add(Logs.Entry(1, index, 0), new(index - 1));
        }

        Assert.Equal(3UL, cache.First);
    }
}
