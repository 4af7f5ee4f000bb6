using Wetware.Fuzz.Log;
using Wetware.Testing;

namespace Wetware.Raft.Tests.Log;

public sealed class LogTrialTests
{
    [Fact]
    public void Every_way_to_read_a_snapshot_gives_its_data() => Repeat(static seed => new SnapshotTrial(seed).Run());

    [Fact]
    public void Damaged_entries_are_reported_and_repaired() => Repeat(static seed => new RepairTrial(seed).Run());

    [Fact]
    public void A_long_log_behaves_as_a_list() => Repeat(static seed => new LongLogTrial(seed).Run());

    [Fact]
    public void Lost_batches_are_reported() => Repeat(static seed => new HoleTrial(seed).Run());

    [Fact]
    public void Changes_from_outside_cost_nothing_in_silence() => Repeat(static seed => new FolderTrial(seed).Run());

    [Fact]
    public void A_resumed_snapshot_has_its_own_data() => Repeat(static seed => new TransferTrial(seed).Run());

    private static void Repeat(Action<ulong> trial)
    {
        var seed = Property.Seed();
        Assert.All(Enumerable.Range(0, 20), i => trial(seed + (ulong)i));
    }
}
