using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

public sealed class RecoveryMarkTests
{
    [Fact]
    public void A_lease_that_has_survived_stays_valid_and_a_lost_one_acks_nothing()
    {
        var replica = new Replica();
        replica.Do(QueueCommand.RaiseLevel(5));
        var queue = replica.Queue("q");
        var publish = QueueCommand.Transact(QueueOperation.Enqueue(queue, new byte[1]));
        replica.Do(publish);
        var survivor = replica.Lease(queue)[0].Token;

        replica.Machine.MarkRecovery();
        replica.Reincarnate();
        replica.Do(publish);
        var fresh = replica.Lease(queue)[0].Token;
        replica.Reincarnate();

        Assert.Equal(new(1, 1), replica.Ask(QueueQuery.Scan(queue, 0, 0)).Recovery);
        Assert.Equal([true, false, true], new[] { survivor, survivor with { Offset = 1 }, fresh }.Select(Acks));

        bool Acks(LeaseToken token) => replica.Do(QueueCommand.Transact(QueueOperation.Ack(queue, token))).Status == QueueStatus.Ok;
    }

    [Theory]
    [InlineData(99, 2, true)]
    [InlineData(10, 1, true)]
    [InlineData(11, 1, false)]
    [InlineData(5, 0, false)]
    public void A_reader_resumes_only_if_it_has_passed_no_lost_message(ulong next, uint count, bool resumes) =>
        Assert.Equal(resumes, new QueueRecovery(2, 10).CanResume(next, count));
}
