using Wetware.Core;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;
using static Wetware.Fuzz.Log.TrialFailure;

namespace Wetware.Fuzz.Log;

/// <summary>
/// Compares the cache of entries, the index of positions and the table of segments with plain lists, especially where their ring buffers
/// wrap around or grow.
/// </summary>
internal sealed class IndexTrial(ulong seed)
{
    private const int SparePagesMax = 512;

    private Prng _random = new(seed);

    public void Run()
    {
        CheckPositions();
        CheckSegments();
        var (pages, page) = (new PositionPages(), new EntryPosition[1]);
        for (var i = 0; i <= SparePagesMax; i++)
        {
            pages.Return(page);
        }

        UnlessLive(Enumerable.Range(0, SparePagesMax + 1).Count(_ => pages.Take() == page) == SparePagesMax);
        CheckCache(_random.Pick(0, 4, 30));
        var cache = new EntryCache(0);
        for (var index = new LogIndex(1); index.Value <= LogLimits.CacheEntriesMax + 1; index = index.Next)
        {
            cache.Add(new(default, index, default, default), index.Previous);
        }

        UnlessLive(cache.First == 2);
    }

    private void CheckCache(int bytesMax)
    {
        var (cache, model, next) = (new EntryCache(bytesMax), new List<Entry>(), 1UL);
        for (var step = 0UL; step < 400; step++)
        {
            var (index, kind) = (next - _random.Below(Math.Min(next, (ulong)model.Count + 2)), _random.Below(30));
            var durable = new LogIndex(step % 100 < 50 ? 0 : index - 1);
            if (kind == 0)
            {
                cache.DropFrom(next = index);
                model.RemoveAll(entry => entry.Index.Value >= index);
            }
            else if (kind == 1)
            {
                cache.DropThrough(index);
                model.RemoveAll(entry => entry.Index.Value <= index);
            }
            else if (kind < 8)
            {
                cache.Shrink(durable);
                Evict(model, 2 * bytesMax, durable);
            }
            else
            {
                (next, model) = kind == 8 ? (next + 2, []) : (next, model);
                var entry = new Entry(new(step), new(next++), default, new byte[_random.Between(0, 5)]);
                cache.Add(entry, durable);
                Evict(model, bytesMax - entry.Data.Length, durable);
                model.Add(entry);
            }

            Unless(
                model.TrueForAll(entry => entry.Index.Value < cache.First ? entry.Index <= durable : cache.At(entry.Index.Value) == entry)
            );
            Unless(cache.End == cache.First || cache.End == next);
            UnlessLive(cache.End - cache.First == (ulong)model.Count);
        }

        static void Evict(List<Entry> model, int bytes, LogIndex durable)
        {
            while (model is [var first, ..] && first.Index <= durable && model.Sum(static entry => entry.Data.Length) > bytes)
            {
                model.RemoveAt(0);
            }
        }
    }

    private void CheckPositions()
    {
        const int Page = PositionPages.PageSize;
        var (index, model, serial) = (new PositionIndex(new()), new List<int>(), 0);
        for (var step = 0; step < 60; step++)
        {
            var (count, kind) = (_random.Pick(1, Page - 1, Page, Page, 2 * Page), _random.Below(5));
            if (kind < 2 && count <= model.Count)
            {
                Action<ulong> drop = kind == 0 ? index.DropFirst : index.DropLast;
                drop((ulong)count);
                model.RemoveRange(kind == 0 ? 0 : model.Count - count, count);
            }

            for (; kind >= 2 && count > 0; count--)
            {
                model.Add(++serial);
                index.Add(new() { Offset = serial });
            }

            Unless(index.Count == (ulong)model.Count);
            for (var at = 0; at < model.Count; at += Page / 2)
            {
                Unless(index[(ulong)at].Offset == model[at] && index[index.Count - 1].Offset == model[^1]);
            }
        }
    }

    private void CheckSegments()
    {
        using var file = new SimulatedDisk(0).Create("segment", 0);
        var (table, model, number) = (new SegmentTable(), new List<Segment>(), 1 + _random.Below(100));
        for (var step = 0; step < 30; step++)
        {
            model.Add(new(number += _random.Pick(1UL, 4UL, 8UL, 8UL, 16UL), file, 0));
            table.Add(model[^1]);
            Unless(table.Newest == model[^1] && model.TrueForAll(segment => table[(uint)segment.Number] == segment));
            if (_random.Chance(0.4))
            {
                Unless(table.RemoveOldest() == model[0]);
                model.RemoveAt(0);
            }
        }
    }
}
