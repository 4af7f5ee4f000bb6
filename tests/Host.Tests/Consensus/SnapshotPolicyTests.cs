using Wetware.Host.Consensus.Snapshots;

namespace Wetware.Host.Tests.Consensus;

public class SnapshotPolicyTests
{
    private const long Mebi = 1 << 20;

    [Theory]
    [InlineData(99, 1, 0, false)]
    [InlineData(100, 1, 0, true)]
    [InlineData(27, 63, 0, false)]
    [InlineData(27, 64, 0, true)]
    [InlineData(27, 999, 1000, false)]
    [InlineData(27, 1000, 1000, true)]
    [InlineData(100, 499, 1000, false)]
    [InlineData(100, 500, 1000, true)]
    public void A_snapshot_is_due_after_enough_entries_or_bytes_relative_to_the_state(
        ulong entries,
        long logMebi,
        long stateMebi,
        bool isDue
    )
    {
        var policy = new SnapshotPolicy(entriesMax: 100, logBytesMin: 64 * Mebi);
        Assert.Equal(isDue, policy.IsDue(entries, logMebi * Mebi, stateMebi * Mebi, stateMebi * Mebi));
    }

    [Fact]
    public void A_busy_group_replaces_a_snapshot_that_is_mostly_acked_once()
    {
        var policy = new SnapshotPolicy(100_000, 64 << 20) { StoredStateBytes = 10L << 30 };
        Assert.False(policy.IsDue(1, 0, 6L << 30, 10L << 30));
        Assert.True(policy.IsDue(1, 0, 4L << 30, 10L << 30));
        policy.StoredStateBytes = 4L << 30;
        Assert.False(policy.IsDue(1, 0, 4L << 30, 10L << 30));
    }

    [Fact]
    public void A_state_that_drains_quickly_is_stored_when_that_has_ended()
    {
        var policy = new SnapshotPolicy(100_000, 64 * Mebi) { StoredStateBytes = 10L << 30 };
        policy.Sample(10L << 30);
        policy.Sample(4_000 * Mebi);
        Assert.False(policy.IsDue(1, 5_000 * Mebi, 4_000 * Mebi, 10L << 30));
        for (var i = 0; i < 4; i++)
        {
            policy.Sample(3_999 * Mebi);
        }

        Assert.True(policy.IsDue(1, 0, 3_999 * Mebi, 10L << 30));
    }

    [Theory]
    [InlineData(0, 864, 864)]
    [InlineData(1, 864, 964)]
    [InlineData(2, 864, 1_064)]
    [InlineData(2, 64, 64)]
    public void Voters_store_a_large_state_at_different_times(int rank, long stateMebi, long logMebi)
    {
        var policy = new SnapshotPolicy(100_000, 64 * Mebi) { Rank = rank };
        Assert.False(policy.IsDue(1, (logMebi * Mebi) - 1, stateMebi * Mebi, 0));
        Assert.True(policy.IsDue(1, logMebi * Mebi, stateMebi * Mebi, 0));
    }

    [Fact]
    public void An_idle_group_compacts_its_log_once()
    {
        var policy = new SnapshotPolicy(entriesMax: 100_000, logBytesMin: 64 * Mebi);
        Assert.False(policy.IsDue(5, 30 * Mebi, 0, 100 * Mebi));
        for (var tick = 0; tick < 1000; tick++)
        {
            policy.Tick(new(500_000));
        }

        Assert.True(policy.IsDue(5, 30 * Mebi, 0, 0));
        Assert.True(policy.IsDue(5, 0, 10 * Mebi, 100 * Mebi));
        Assert.False(policy.IsDue(0, 30 * Mebi, 0, 0));
        Assert.False(policy.IsDue(5, policy.Keep(10 * Mebi).Bytes, 10 * Mebi, 10 * Mebi));
    }

    [Fact]
    public void Directly_after_a_snapshot_no_other_is_due()
    {
        foreach (var state in (long[])[0, Mebi, 100 * Mebi, 10_000 * Mebi])
        {
            var policy = new SnapshotPolicy(entriesMax: 100_000, logBytesMin: 64 * Mebi);
            Assert.False(policy.IsDue(1, policy.Keep(state).Bytes, state, state));
        }
    }

    [Fact]
    public void The_log_does_not_grow_with_payloads_that_snapshots_share()
    {
        const long state = 10_100 * Mebi;
        var policy = new SnapshotPolicy(entriesMax: 100_000, logBytesMin: 64 * Mebi) { SharedBytes = 10_000 * Mebi };
        Assert.True(policy.IsDue(1, 256 * Mebi, state, state));
        Assert.False(policy.IsDue(100_000, policy.Keep(state).Bytes, state, state));
    }
}
