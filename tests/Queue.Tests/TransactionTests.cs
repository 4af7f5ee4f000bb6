using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>Atomic operations on several queues.</summary>
public sealed class TransactionTests : IDisposable
{
    private readonly Replica _queue = new();

    public void Dispose() => _queue.Machine.Dispose();

    [Fact]
    public void Cancelling_a_ready_message_leaves_the_others_ready()
    {
        var replica = new Replica();
        replica.Do(QueueCommand.RaiseLevel(Protocol.FeatureLevel.Verdicts));
        var queue = replica.Queue("jobs");
        replica.Do(QueueCommand.Transact([.. Enumerable.Repeat(QueueOperation.Enqueue(queue, "a"u8.ToArray()), 3)]));
        var cancel = QueueOperation.Drop(queue, 1) with { Cancels = true };

        Assert.Equal(QueueStatus.Conflict, replica.Do(QueueCommand.Transact(cancel, cancel)).Status);
        Assert.Equal(QueueStatus.Ok, replica.Do(QueueCommand.Transact(cancel)).Status);
        Assert.Equal([0UL, 2UL], replica.Lease(queue, count: 3).Select(static message => message.Token.Offset));
    }

    [Fact]
    public void The_results_of_a_page_are_stored_atomically()
    {
        var urls = _queue.Queue("urls", new QueueOptions(Dedupe: true));
        var results = _queue.Queue("results", new QueueOptions(Dedupe: true));
        Assert.Equal(QueueStatus.Ok, Do(Keyed(urls, "/")).Status);
        var seed = Assert.Single(_queue.Lease(urls));
        QueueOperation[] done =
        [
            QueueOperation.Ack(urls, seed.Token),
            Keyed(urls, "/a"),
            Keyed(urls, "/"),
            Keyed(urls, "/a"),
            Keyed(results, "/"),
        ];

        var reply = Do(done);
        Assert.Equal(
            [OperationOutcome.Done, OperationOutcome.Done, OperationOutcome.Duplicate, OperationOutcome.Duplicate, OperationOutcome.Done],
            reply.Outcomes.Select(outcome => outcome.Outcome)
        );

        // The same worker again, too late: the command has no effect.
        var before = _queue.Machine.Digest;
        var again = Do(done);
        Assert.Equal((QueueStatus.LeaseLost, 0), (again.Status, again.Failed));
        Assert.Equal(before, _queue.Machine.Digest);
        Assert.Equal(
            new QueueStats
            {
                Ready = 1,
                Accepted = 2,
                Acked = 1,
                Duplicates = 2,
                Bytes = 10,
                Oldest = _queue.Now,
            },
            _queue.Stats(urls)
        );
    }

    [Fact]
    public void One_bad_operation_spoils_all()
    {
        var plain = _queue.Queue("plain");
        var keyed = _queue.Queue("keyed", new QueueOptions(Dedupe: true));
        Do(QueueOperation.Enqueue(plain, new byte[1]));
        var lease = Assert.Single(_queue.Lease(plain));
        foreach (
            var (bad, status) in new (QueueOperation, QueueStatus)[]
            {
                (QueueOperation.Enqueue(new QueueId(9), new byte[1]), QueueStatus.QueueUnknown),
                (QueueOperation.Enqueue(keyed, new byte[1]), QueueStatus.KeyMismatch),
                (Keyed(plain, "k"), QueueStatus.KeyMismatch),
                (QueueOperation.Enqueue(plain, new byte[QueueLimits.PayloadBytesMax + 1]), QueueStatus.Malformed),
                (QueueOperation.Enqueue(keyed, new byte[QueueLimits.KeyBytesMax + 1], new byte[1]), QueueStatus.Malformed),
                (QueueOperation.Enqueue(plain, new byte[1], QueueLimits.TimeToLiveMillisecondsMax + 1), QueueStatus.Malformed),
                (
                    QueueOperation.Enqueue(plain, new byte[1]) with
                    {
                        TimeToLiveMilliseconds = QueueLimits.TimeToLiveMillisecondsMax + 1,
                    },
                    QueueStatus.Malformed
                ),
                (QueueOperation.Enqueue(plain, new byte[1]) with { Priority = QueueLimits.PriorityMax + 1 }, QueueStatus.Malformed),
                (
                    QueueOperation.Enqueue(plain, new byte[QueueLimits.PayloadBytesMax]) with
                    {
                        Headers = new byte[1],
                    },
                    QueueStatus.Malformed
                ),
                (QueueOperation.Extend(plain, lease.Token, 0), QueueStatus.Malformed),
                (QueueOperation.Ack(plain, lease.Token), QueueStatus.Conflict),
                (QueueOperation.Ack(plain, lease.Token with { Lease = 7 }), QueueStatus.LeaseLost),
                (QueueOperation.Ack(plain, new LeaseToken(ulong.MaxValue, 1)), QueueStatus.LeaseLost),
                (QueueOperation.Drop(plain, lease.Token.Offset), QueueStatus.NotDead),
            }
        )
        {
            var before = _queue.Machine.Digest;
            var reply = Do(QueueOperation.Ack(plain, lease.Token), Keyed(keyed, "new"), bad);
            Assert.Equal((status, 2), (reply.Status, reply.Failed));
            Assert.Equal(before, _queue.Machine.Digest);
        }
    }

    [Fact]
    public void A_full_queue_takes_no_more_until_something_leaves_even_in_the_same_transaction()
    {
        var small = _queue.Queue("small", new QueueOptions(MessagesMax: 2));
        Assert.Equal(QueueStatus.QueueMessagesFull, Do(One(small), One(small), One(small)).Status);
        Assert.Equal(QueueStatus.Ok, Do(One(small), One(small)).Status);
        Assert.Equal(QueueStatus.QueueMessagesFull, Do(One(small)).Status);
        var lease = Assert.Single(_queue.Lease(small));
        Assert.Equal(QueueStatus.Ok, Do(One(small), QueueOperation.Ack(small, lease.Token)).Status);
    }

    [Fact]
    public void Duplicates_and_excess_messages_need_no_room()
    {
        var urls = _queue.Queue("urls", new QueueOptions(Dedupe: true, AcceptedMax: 2, MessagesMax: 2));
        Assert.Equal(QueueStatus.Ok, Do(Keyed(urls, "a"), Keyed(urls, "b")).Status);
        var reply = Do(Keyed(urls, "a"), Keyed(urls, "c"));
        Assert.Equal([OperationOutcome.Duplicate, OperationOutcome.LimitReached], reply.Outcomes.Select(outcome => outcome.Outcome));
        Assert.Equal((1UL, 1UL), (_queue.Stats(urls).Duplicates, _queue.Stats(urls).Refused));
    }

    [Fact]
    public void A_key_is_refused_even_after_its_message_was_removed()
    {
        var urls = _queue.Queue("urls", new QueueOptions(Dedupe: true));
        Do(Keyed(urls, "a"));
        var lease = Assert.Single(_queue.Lease(urls));
        Do(QueueOperation.Ack(urls, lease.Token));
        _queue.Now += 100 * QueueLimits.SessionIdleMilliseconds;
        _queue.Reincarnate();
        Assert.Equal(OperationOutcome.Duplicate, Assert.Single(Do(Keyed(urls, "a")).Outcomes).Outcome);
    }

    private static QueueOperation One(QueueId queue) => QueueOperation.Enqueue(queue, new byte[10]);

    private static QueueOperation Keyed(QueueId queue, string key) =>
        QueueOperation.Enqueue(queue, System.Text.Encoding.UTF8.GetBytes(key), new byte[10]);

    private QueueReply Do(params QueueOperation[] operations) => _queue.Do(QueueCommand.Transact(operations));
}
