using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>Messages whose time to live ends during a delay.</summary>
public class DelayedExpiryTests
{
    private readonly Replica _replica = new();

    [Theory]
    [InlineData(9, 0)]
    [InlineData(10, 1)]
    public void A_message_that_expires_before_its_retry_frees_its_group(int level, int leased)
    {
        _replica.Do(QueueCommand.RaiseLevel(level));
        var queue = _replica.Queue("jobs");
        var enqueue = QueueOperation.Enqueue(queue, default) with { Group = 1 };
        _replica.Do(QueueCommand.Transact(enqueue with { TimeToLiveMilliseconds = 500 }, enqueue));
        _replica.Do(QueueCommand.Transact(QueueOperation.Nack(queue, _replica.Lease(queue)[0].Token, 60_000)));
        _replica.Now += 499;
        Assert.Empty(_replica.Lease(queue));
        _replica.Reincarnate();
        _replica.Now++;
        Assert.Equal(leased, _replica.Lease(queue).Count(static message => message.Token.Offset == 1));
    }

    [Fact]
    public void Messages_from_before_the_upgrade_expire_in_their_order()
    {
        const int Count = 100;
        _replica.Do(QueueCommand.RaiseLevel(9));
        var queue = _replica.Queue("jobs");
        for (var i = 0u; i < Count; i++)
        {
            var timeToLive = 1 + (i * 37 % Count);
            _replica.Do(
                QueueCommand.Transact(QueueOperation.Enqueue(queue, default, 1_000 + i) with { TimeToLiveMilliseconds = timeToLive })
            );
        }

        _replica.Do(QueueCommand.RaiseLevel(10));
        for (var passed = 1ul; passed <= Count; passed++)
        {
            Assert.Equal(++_replica.Now, _replica.Machine.NextDue);
            Assert.Empty(_replica.Lease(queue));
            Assert.Equal(passed, _replica.Stats(queue).Dropped);
        }
    }
}
