using Microsoft.Extensions.Time.Testing;
using Wetware.Client;

namespace Wetware.Host.Tests.Groups;

/// <summary>Runs of messages keep the partitions about equal.</summary>
public sealed class StickyPartitionerTests
{
    [Fact]
    public void A_fast_publisher_sends_runs_and_a_slow_one_single_messages()
    {
        var time = new FakeTimeProvider();
        var (turns, counts) = (new StickyPartitioner(4, isSpread: static () => true, time), new int[4]);
        for (var i = 0; i < 10_000; i++)
        {
            counts[turns.Next()]++;
            Assert.InRange(counts.Max() - counts.Min(), 0, 1 + (counts.Min() / 4));
        }

        Assert.InRange(Enumerable.Range(0, 100).Select(_ => turns.Next()).Distinct().Count(), 1, 2);
        time.AutoAdvanceAmount = TimeSpan.FromSeconds(3);
        Assert.Equal(4, Enumerable.Range(0, 4).Select(_ => turns.Next()).Distinct().Count());
    }
}
