using Wetware.Host.Platform.Loops;

namespace Wetware.Host.Tests.Loops;

public sealed class HeapRuleTests
{
    private const long Megabyte = 1 << 20;
    private readonly HeapRule _rule = new();
    private HeapFigures _heap = new()
    {
        Collection = 1,
        Live = 20 * Megabyte,
        Used = 20 * Megabyte,
        Committed = 25 * Megabyte,
    };

    [Fact]
    public void Garbage_is_collected_before_it_exceeds_its_limit_by_much()
    {
        var allowed = HeapRule.GarbageBytesMax + (_heap.Live / HeapRule.LiveShare);
        Assert.Equal(HeapWork.None, Allocate(allowed));
        Assert.Equal(HeapWork.Collect, Allocate(1));
        _heap = _heap with { Collection = 2, Used = _heap.Live };
        Assert.Equal(HeapWork.None, Look());
    }

    [Fact]
    public void A_process_that_works_without_allocating_is_not_paused_for_a_large_heap()
    {
        _heap = _heap with { Live = 300 * Megabyte, Used = 300 * Megabyte, Committed = 500 * Megabyte, Allocated = 500 * Megabyte };
        for (var i = 0; i < 100; i++)
        {
            _heap = _heap with { Processor = _heap.Processor + TimeSpan.FromMilliseconds(100) };
            Assert.NotEqual(HeapWork.Compact, Look());
        }

        Assert.Contains(HeapWork.Compact, Enumerable.Range(0, HeapRule.QuietLooks).Select(_ => Look()).ToArray());
    }

    [Fact]
    public void What_a_connection_held_is_garbage_after_its_end()
    {
        // The connection's memory was still live at the last collection.
        _heap = _heap with { Live = 80 * Megabyte, Used = 80 * Megabyte };
        Assert.Equal(HeapWork.None, Look());
        _heap = _heap with { Released = 60 * Megabyte };
        Assert.Equal(HeapWork.Collect, Look());
        _heap = _heap with { Collection = 2, Live = 20 * Megabyte, Used = 20 * Megabyte };
        Assert.Equal(HeapWork.None, Look());
    }

    [Fact]
    public void A_release_that_a_collection_has_missed_is_collected_later_and_then_the_heap_rests()
    {
        _heap = _heap with { Used = 180 * Megabyte, Allocated = 160 * Megabyte, Released = 160 * Megabyte };
        Assert.Equal(HeapWork.Collect, Look());

        // The collection frees nothing, as if it had begun before the last reference to the released memory was dropped.
        _heap = _heap with { Collection = 2, Live = _heap.Used, Committed = _heap.Used };
        Assert.Contains(HeapWork.Collect, Enumerable.Range(0, 20).Select(_ => Look()).ToArray());
        Assert.InRange(Enumerable.Range(0, 1000).Count(_ => Look() != HeapWork.None), 1, 2);
    }

    [Fact]
    public void Free_memory_is_returned_once_when_a_burst_is_over()
    {
        _heap = _heap with { Committed = 60 * Megabyte };
        for (var i = 0; i < 2 * HeapRule.QuietLooks; i++)
        {
            // As much as a busy node allocates between two checks of the heap, all of which is collected.
            Assert.Equal(HeapWork.None, Allocate(8 * Megabyte));
            _heap = _heap with { Used = _heap.Live };
        }

        var works = Enumerable.Range(0, 100).Select(_ => Look()).ToArray();
        Assert.Equal(HeapRule.QuietLooks - 1, Array.IndexOf(works, HeapWork.Compact));
        // The heap is compacted only once, even if that has freed nothing.
        Assert.Single(works, HeapWork.Compact);
    }

    [Fact]
    public void A_busy_process_returns_much_free_memory_from_time_to_time()
    {
        _heap = _heap with { Committed = 100 * Megabyte };
        var works = Enumerable
            .Range(0, 4 * HeapRule.LooksBetween)
            .Select(_ =>
            {
                _heap = _heap with { Used = _heap.Live };
                return Allocate(8 * Megabyte);
            });
        Assert.Equal(4, works.Count(static work => work == HeapWork.Compact));
    }

    [Fact]
    public void A_large_heap_is_not_compacted_because_all_threads_would_wait()
    {
        _heap = _heap with { Live = 900 * Megabyte, Used = 900 * Megabyte, Committed = 1200 * Megabyte, Allocated = 2000 * Megabyte };
        Assert.All(Enumerable.Range(0, 100), _ => Assert.NotEqual(HeapWork.Compact, Look()));
    }

    private HeapWork Allocate(long bytes)
    {
        _heap = _heap with { Used = _heap.Used + bytes, Allocated = _heap.Allocated + bytes };
        return Look();
    }

    private HeapWork Look() => _rule.Next(_heap);
}
