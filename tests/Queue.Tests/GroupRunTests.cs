using Wetware.Protocol;
using Wetware.Protocol.Queues;
using Wetware.Queue.Tests.Programs;
using Property = Wetware.Testing.Property;

namespace Wetware.Queue.Tests;

/// <summary>The runs of a message group, one rule at a time.</summary>
public class GroupRunTests
{
    private readonly Replica _replica = new(new QueueMachine());
    private readonly QueueId _queue;

    public GroupRunTests()
    {
        _replica.Do(QueueCommand.RaiseLevel(FeatureLevel.GroupRuns));
        _queue = _replica.Queue("orders");
    }

    [Fact]
    public void A_sample_of_programs_agrees_with_the_model() =>
        Property.Check(new RunPrograms(() => new Model(), FeatureLevel.GroupRuns), cases: 10, steps: 100);

    [Fact]
    public void Runs_share_only_the_room_that_no_ready_message_needs()
    {
        Publish(1, 1, 1, 1, 2, 2, 2, 2, 3, 3, 3);
        Assert.Equal([0UL], Offsets(Lease(1)));
        Assert.Equal([4UL, 5, 8, 9, 10], Offsets(Lease(5)));
        Assert.Empty(Lease(10));
    }

    [Fact]
    public void An_ack_removes_the_earlier_messages_of_its_run_also_after_a_restart()
    {
        Publish(1, 1, 1, 1, 1);
        var run = Lease(4);
        Assert.Equal([false, true, true, true], run.Select(static message => message.Follows));
        Assert.Equal([true, true, true, false], run.Select(static message => message.AckCanWait));
        _replica.Reincarnate();

        Assert.Equal(QueueStatus.Ok, Do(QueueOperation.Ack(_queue, run[2].Token)));
        Assert.True(_replica.Stats(_queue) is { Acked: 3, Leased: 1, Waiting: 1, Ready: 0 });
        Assert.Equal(QueueStatus.LeaseLost, Do(QueueOperation.Ack(_queue, run[0].Token)));
        Assert.Equal(QueueStatus.Ok, Do(QueueOperation.Ack(_queue, run[3].Token)));
        Assert.Equal([4UL], Offsets(Lease(4)));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public void After_a_failure_the_rest_waits_and_has_spent_no_attempt(bool isReturned, uint deliveries)
    {
        Publish(1, 1, 1, 1);
        var run = Lease(4);
        if (isReturned)
        {
            Assert.Equal(QueueStatus.Ok, Do(QueueOperation.Nack(_queue, run[2].Token, givesBack: true) with { IsUnseen = true }));
        }

        Assert.Equal(QueueStatus.Ok, Do(QueueOperation.Nack(_queue, run[1].Token)));
        Assert.Equal(QueueStatus.LeaseLost, Do(QueueOperation.Ack(_queue, run[3].Token)));
        var retry = Assert.Single(Lease(4));
        Assert.Equal((1UL, 2u), (retry.Token.Offset, retry.Attempts));

        Do(QueueOperation.Ack(_queue, retry.Token));
        Assert.Equal(
            [(2UL, deliveries, 1u), (3UL, deliveries, 1u)],
            Lease(4).Select(static m => (m.Token.Offset, m.Token.Lease, m.Attempts))
        );
    }

    [Fact]
    public void The_messages_of_an_expired_run_go_one_at_a_time()
    {
        Publish(1, 1, 1, 1, 1);
        var lost = Lease(3);
        _replica.Now += 1_000;
        for (var offset = 0UL; offset < 3; offset++)
        {
            var alone = Assert.Single(Lease(5));
            Assert.Equal((offset, 1u), (alone.Token.Offset, alone.Attempts));
            Assert.Equal(QueueStatus.LeaseLost, Do(QueueOperation.Ack(_queue, lost[2].Token)));
            Do(QueueOperation.Ack(_queue, alone.Token));
        }

        Assert.Equal([3UL, 4], Offsets(Lease(5)));
    }

    private static ulong[] Offsets(IReadOnlyList<LeasedMessage> messages) => [.. messages.Select(static message => message.Token.Offset)];

    private QueueStatus Do(QueueOperation operation) => _replica.Do(QueueCommand.Transact(operation)).Status;

    private void Publish(params ulong[] groups) =>
        _replica.Do(QueueCommand.Transact([.. groups.Select(group => QueueOperation.Enqueue(_queue, new byte[1]) with { Group = group })]));

    private IReadOnlyList<LeasedMessage> Lease(int count) =>
        _replica
            .Do(
                QueueCommand.Lease(_queue, count, 1_000) with
                {
                    Sharing = LeaseSharing.Idle,
                    ReportsBacklog = true,
                    MayWait = true,
                    RunLength = 16,
                }
            )
            .Messages;
}
