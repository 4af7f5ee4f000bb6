using Wetware.Host.Consensus.Snapshots;
using Wetware.Host.Consensus.Storage;
using Wetware.Raft.Log;

namespace Wetware.Host.Tests.Consensus;

/// <summary>What a group tells the plan of the disk. A figure that is too low leaves no room for its next snapshot.</summary>
public sealed class SnapshotSizesTests
{
    private const long MiB = 1 << 20;

    private readonly StubState _state = new() { Bytes = 1_000 * MiB, SharedBytes = 990 * MiB };
    private readonly MemoryLogs _log = new() { Grant = new(CopyBytes: 7, GarbageBytesMax: 8, RetainedBytes: 5 * MiB, WantsSnapshot: true) };
    private readonly SnapshotSizes _sizes;

    public SnapshotSizesTests()
    {
        _sizes = new(new(1), _state, _log, new(entriesMax: 1_000, logBytesMin: MiB));
        _sizes.RecordLoaded(snapshotBytes: 1_000 * MiB);
    }

    [Fact]
    public void A_snapshot_needs_room_for_its_own_bytes_and_their_growth()
    {
        Assert.Equal((10 * MiB, 0, false), (_log.Demand.SnapshotBytes, _log.Demand.GrowthBytes, _sizes.Grant.WantsSnapshot));
        _state.Bytes += 3 * MiB;
        _state.DiskUse = new(UnwrittenBytes: 1, GarbageBytes: 20, IndexGarbageBytes: 300, CopiedBytes: 0);
        var demand = Plan(hasEntries: false);
        Assert.Equal((13 * MiB, 3 * MiB, 990 * MiB), (demand.SnapshotBytes, demand.GrowthBytes, demand.SharedBytes));
        Assert.Equal((1, 320, 0), (demand.UnwrittenBytes, demand.GarbageBytes, demand.FreedBytes));
        Assert.Equal(((7, 8), true), (_state.Compaction, _sizes.Grant.WantsSnapshot));
    }

    [Fact]
    public void A_snapshot_frees_removed_data_and_the_log_beyond_its_retention()
    {
        _log.Bytes = 105 * MiB;
        Assert.Equal(0, Plan(hasEntries: false).FreedBytes);
        Assert.Equal(100 * MiB, Plan(hasEntries: true).FreedBytes);

        // Of 400 MiB that were removed, 50 share their files with live data.
        (_state.Bytes, _state.SharedBytes) = (600 * MiB, 590 * MiB);
        _state.DiskUse = new(0, GarbageBytes: 50 * MiB, 0, 0);
        Assert.Equal((450 * MiB, false), (Plan(hasEntries: true).FreedBytes, _sizes.HoldsCompacted));
        _sizes.CatchUpBytes = 5 * MiB;
        Assert.Equal(100 * MiB, _sizes.LogBytes);
    }

    [Fact]
    public void What_compaction_has_copied_counts_until_the_next_snapshot()
    {
        var mark = (10 * MiB) + Host.Consensus.Limits.LogBytesBeforeSnapshot;
        Assert.Equal((1, 1, false), Copy(1));
        Assert.Equal((mark, mark, false), Copy(mark));
        Assert.Equal((mark + 1, mark + 1, true), Copy(mark + 1));
        _sizes.RecordLoaded(snapshotBytes: 1_000 * MiB);
        Assert.Equal((2, 2, false), Copy(mark + 3));

        // A reloaded state counts from zero.
        Assert.Equal((0, 0, false), Copy(0));
        Assert.Equal((5, 5, false), Copy(5));
    }

    [Fact]
    public void A_history_of_terms_contradicts_only_the_entries_that_it_covers()
    {
        var history = Enumerable
            .Range(1, 300)
            .Aggregate(new TermHistory([]), static (all, n) => all.With(new(10 * (ulong)n), new((ulong)n)));
        Assert.False(history.Contradicts(new(449), new(1)));
        for (var index = 450UL; index < 3_010; index++)
        {
            Assert.Equal(
                (false, true),
                (history.Contradicts(new(index), new(index / 10)), history.Contradicts(new(index), new((index / 10) - 1)))
            );
        }
    }

    private (long Copied, long Freed, bool HoldsCompacted) Copy(long total)
    {
        _state.DiskUse = new(0, 0, 0, CopiedBytes: total);
        var demand = Plan(hasEntries: false);
        return (demand.CopiedBytes, demand.FreedBytes, _sizes.HoldsCompacted);
    }

    private SpaceDemand Plan(bool hasEntries)
    {
        _sizes.Plan(hasEntries, writing: null);
        return _log.Demand;
    }
}
