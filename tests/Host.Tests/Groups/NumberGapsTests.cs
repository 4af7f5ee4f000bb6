using Wetware.Host.Control.Backup;
using Wetware.Host.Replication;
using Wetware.Host.Services.Queues.Splits;
using Wetware.Protocol.Queues;
using Wetware.Queue;

namespace Wetware.Host.Tests.Groups;

public sealed class NumberGapsTests
{
    [Fact]
    public void Many_restores_leave_numbers_that_a_split_takes()
    {
        var last = 0u;
        for (var restore = 0; restore < 300; restore++)
        {
            var next = NumberGaps.AfterQueue(last);
            Assert.InRange(next, last + 1000, (uint)(int.MaxValue / 2) - 1_000_000);
            last = next;
        }

        Assert.True(NumberGaps.AfterQueue(int.MaxValue) < int.MaxValue / 2);
    }

    [Fact]
    public void Revisions_grow_also_if_the_clock_is_behind()
    {
        var now = new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var first = NumberGaps.AfterRevision(5, now);
        Assert.Equal(first + 1_000_000, NumberGaps.AfterRevision(5, now.AddSeconds(1)));
        Assert.InRange(NumberGaps.AfterRevision(first, DateTimeOffset.MinValue), first + uint.MaxValue, 1UL << 53);
    }

    [Theory]
    [InlineData(1, 0UL)]
    [InlineData(2, 77UL)]
    public void A_command_skips_revisions_from_level_2_on(int level, ulong revision)
    {
        using var group = new OfflineGroup(PayloadOptions.InMemory);
        group.Execute(QueueCommand.RaiseLevel(level));
        group.Apply(Transfer.Skip(lastQueue: 9, lastRevision: 77).Encode(RequestKind.Command));
        Assert.Equal((revision, 9u), (group.Queues.Current.Revision, group.Queues.Current.LastQueue.Value));
    }
}
