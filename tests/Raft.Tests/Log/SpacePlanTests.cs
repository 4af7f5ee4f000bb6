using Wetware.Raft.Log;

namespace Wetware.Raft.Tests.Log;

/// <summary>The plan for a disk's space, with the sizes of production.</summary>
public sealed class SpacePlanTests
{
    private const int MiB = 1 << 20;

    private static readonly SpaceDemand s_backlog = new()
    {
        SharedBytes = 9_000L * MiB,
        SnapshotBytes = 16 * MiB,
        Groups = 1,
    };

    [Fact]
    public void The_reserve_does_not_grow_with_the_payloads()
    {
        Assert.Equal(154 * MiB, PlanOf(s_backlog, surplus: 0).ReserveBytes);
        Assert.Equal(154 * MiB, PlanOf(s_backlog with { SharedBytes = 1L << 40 }, surplus: 0).ReserveBytes);
    }

    [Theory]
    [InlineData(-1, false, true)]
    [InlineData(0, false, false)]
    [InlineData(7, true, true)]
    [InlineData(8, true, false)]
    public void The_alarm_ends_at_a_higher_mark_than_it_begins(int surplus, bool wasShort, bool isShort) =>
        Assert.Equal(isShort, (PlanOf(s_backlog, surplus * MiB) with { WasShort = wasShort }).IsShort);

    [Fact]
    public void An_alarm_ends_with_the_bytes_that_it_asks_for()
    {
        var plan = PlanOf(s_backlog, -100 * MiB) with { WasShort = true };
        Assert.True((plan with { FreeBytes = plan.FreeBytes + plan.LackingBytes - 1 }).IsShort);
        Assert.False((plan with { FreeBytes = plan.FreeBytes + plan.LackingBytes }).IsShort);
    }

    [Fact]
    public void Compaction_of_all_groups_leaves_room_for_the_snapshot_and_the_log()
    {
        var random = new Random(1);
        for (var i = 0; i < 2_000; i++)
        {
            var groups = Enumerable
                .Range(0, random.Next(1, 6))
                .Select(_ => s_backlog with { SnapshotBytes = random.Next(200 * MiB), GarbageBytes = random.Next(MiB, 2_000 * MiB) })
                .ToList();
            var surplus = random.Next(-120 * MiB, 500 * MiB);
            var plan = PlanOf(groups.Aggregate(default(SpaceDemand), static (all, group) => all.Plus(group)), surplus);
            var copies = groups.Sum(group => plan.GrantTo(group, isDetaching: false).CopyBytes);
            Assert.InRange(copies, surplus < 0 ? 0 : plan.StepBytes - MiB, plan.FreeBytes - plan.SnapshotBytes - plan.UnitBytes);
        }
    }

    [Fact]
    public void A_step_raises_no_alarm_and_the_next_one_waits_for_its_room()
    {
        var before = PlanOf(s_backlog with { GarbageBytes = 2_000 * MiB }, surplus: 0);
        var step = before.GrantTo(before.Demand, isDetaching: false).CopyBytes;
        var copied = before with { FreeBytes = before.FreeBytes - step, Demand = before.Demand with { CopiedBytes = step } };
        var deleting = copied with { Demand = before.Demand, IsDeleting = true };
        Assert.All([copied, deleting], static plan => Assert.Equal((false, 0), (plan.IsShort, plan.GrantTo(plan.Demand, false).CopyBytes)));
    }

    [Fact]
    public void The_reserve_has_room_for_the_growth_of_a_snapshot() =>
        Assert.Equal(PlanOf(s_backlog, 0).ReserveBytes + (5 * MiB), PlanOf(s_backlog with { GrowthBytes = 5 * MiB }, 0).ReserveBytes);

    [Theory]
    [InlineData(0, 500, true)]
    [InlineData(1, 50, true)]
    [InlineData(1, 51, false)]
    [InlineData(3, 26, false)]
    public void Further_snapshots_begin_only_if_the_surplus_holds_them_all(int running, int bytes, bool begins) =>
        Assert.Equal(begins, PlanOf(s_backlog, surplus: 100 * MiB).HasRoomBeside(running, bytes * MiB));

    [Fact]
    public void Only_a_group_that_frees_something_is_asked_for_a_snapshot()
    {
        var freeing = s_backlog with { FreedBytes = 100 * MiB };
        var plan = PlanOf(freeing.Plus(s_backlog), surplus: 0);
        Assert.Equal((true, false), (plan.GrantTo(freeing, false).WantsSnapshot, plan.GrantTo(s_backlog, false).WantsSnapshot));
    }

    private static SpacePlan PlanOf(SpaceDemand demand, long surplus)
    {
        var plan = new SpacePlan(64 * MiB, FreeBytes: 0) { Demand = demand, HasMaps = true };
        return plan with { FreeBytes = plan.ReserveBytes + surplus };
    }
}
