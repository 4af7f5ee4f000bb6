using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>Messages that go back before a handler has seen them, and acks that can wait.</summary>
public class ReturnTests
{
    private readonly Replica _replica = new();

    [Theory]
    [InlineData(10, true, new ulong[] { 0, 1, 2 }, new uint[] { 1, 1, 1 }, 0ul)]
    [InlineData(10, false, new ulong[] { 2, 1, 0 }, new uint[] { 1, 1, 1 }, 0ul)]
    [InlineData(9, true, new ulong[] { 0, 1, 2 }, new uint[] { 2, 2, 1 }, 0ul)]
    [InlineData(9, false, new ulong[] { 2, 1, 0 }, new uint[] { 1, 2, 2 }, 2ul)]
    public void An_unseen_return_counts_as_no_delivery(int level, bool keepsPlace, ulong[] offsets, uint[] leases, ulong nacked)
    {
        var queue = Filled(level, default, count: 3);
        foreach (var message in _replica.Lease(queue, 2).Reverse())
        {
            var nack = QueueOperation.Nack(queue, message.Token, givesBack: true) with { KeepsPlace = keepsPlace, IsUnseen = true };
            _replica.Do(QueueCommand.Transact(nack));
        }

        _replica.Reincarnate();
        var again = _replica.Lease(queue, 3);
        Assert.Equal(offsets.Zip(leases, static (offset, lease) => new LeaseToken(offset, lease)), again.Select(static one => one.Token));
        Assert.All(again, static message => Assert.Equal(1u, message.Attempts));
        Assert.Equal(nacked, _replica.Stats(queue).Nacked);
    }

    [Theory]
    [InlineData(10, true, 7u, 0ul, true)]
    [InlineData(10, true, 6u, 0ul, false)]
    [InlineData(10, true, 0u, 7ul, true)]
    [InlineData(10, true, 0u, 6ul, false)]
    [InlineData(10, false, 0u, 0ul, false)]
    [InlineData(9, true, 0u, 0ul, false)]
    public void An_ack_can_wait_in_a_queue_that_is_less_than_half_full(int level, bool asks, uint messagesMax, ulong bytesMax, bool canWait)
    {
        var queue = Filled(level, new(MessagesMax: messagesMax) { BytesMax = bytesMax }, count: 3);
        var session = _replica.Do(QueueCommand.OpenSession).Session;
        var lease = QueueCommand.Lease(queue, 1, 1_000) with { ReportsBacklog = asks };
        Assert.Equal(canWait, _replica.Do(lease, session, 1).Messages[0].AckCanWait);
        _replica.Reincarnate();
        Assert.Equal(canWait, _replica.Do(lease, session, 1).Messages[0].AckCanWait);
    }

    private QueueId Filled(int level, QueueOptions options, int count)
    {
        _replica.Do(QueueCommand.RaiseLevel(level));
        var queue = _replica.Queue("jobs", options);
        _replica.Do(QueueCommand.Transact([.. Enumerable.Range(0, count).Select(i => QueueOperation.Enqueue(queue, new[] { (byte)i }))]));
        return queue;
    }
}
