using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>What the model cannot show about subscribers, because it has one Raft group and small numbers.</summary>
public class SubscriberTests
{
    private static readonly QueueId s_remote = new(7) { Group = new(2) };

    private readonly Replica _replica = new();
    private readonly QueueId _source;

    public SubscriberTests()
    {
        _replica.Do(QueueCommand.RaiseLevel(FeatureLevel.Subscribers));
        _source = _replica.Queue("orders");
    }

    private Subscriber[] Subscribers => _replica.Ask(QueueQuery.Find("orders")).Queue!.Subscribers;

    [Fact]
    public void The_copy_for_another_group_waits_in_an_outbox_with_its_options()
    {
        Assert.Equal(QueueStatus.Ok, Subscribe("orders.mail", s_remote));
        var delayed = QueueOperation.Enqueue(_source, "a"u8.ToArray(), 500) with { Priority = 3, TimeToLiveMilliseconds = 900 };
        _replica.Do(QueueCommand.Transact(delayed, QueueOperation.Enqueue(_source, "b"u8.ToArray()) with { Group = 5 }));
        _replica.Reincarnate();
        _replica.Now += 100;
        _replica.Do(QueueCommand.Tick);

        var outbox = _replica.Ask(QueueQuery.Find("ww/outbox/2/7/copies")).Queue!.Id;
        var copies = _replica.Ask(QueueQuery.Scan(outbox, 0, 10)).Entries;
        Assert.Equal([new(0, _replica.Now + 400, 800), new(5, 0, 0)], copies.Select(static copy => copy.Terms));
        Assert.Equal(3, copies[0].Priority);
        Assert.Equal(outbox.Value, Assert.Single(Subscribers).Inlet);

        _replica.Do(QueueCommand.DeleteQueue(outbox));
        Assert.Empty(Subscribers);
    }

    [Fact]
    public void A_local_queue_with_the_number_of_a_remote_subscriber_gets_nothing()
    {
        var other = _replica.Queue("other");
        Subscribe("orders.mail", other with { Group = new(2) });
        _replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(_source, "a"u8.ToArray())));
        Assert.Equal(0UL, _replica.Stats(other).Accepted);
    }

    [Fact]
    public void The_offset_of_a_publish_removes_no_message()
    {
        _replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(_source, "kept"u8.ToArray())));
        Subscribe("orders.mail", _replica.Queue("orders.mail"));
        var offset = _replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(_source, "a"u8.ToArray()))).Outcomes[0].Offset;
        _replica.Do(QueueCommand.Unsubscribe(_source, "orders.mail"));
        _replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(_source, "later"u8.ToArray())));

        Assert.Equal(0, _replica.Do(QueueCommand.Discard(_source, offset)).Purged);
        Assert.Equal(2UL, _replica.Stats(_source).Ready);
    }

    [Fact]
    public void A_queue_has_a_limited_number_of_subscribers_and_none_that_is_reserved_or_there_twice()
    {
        Assert.Equal(QueueStatus.Malformed, Subscribe("ww/policy", s_remote));
        Assert.Equal(QueueStatus.Malformed, Subscribe("", s_remote));
        for (var i = 0; i < QueueLimits.SubscribersMax; i++)
        {
            Assert.Equal(QueueStatus.Ok, Subscribe($"orders.{i}", new((uint)i + 100)));
        }

        Assert.Equal(QueueStatus.Malformed, Subscribe("orders.twin", new(100)));
        Assert.Equal(QueueStatus.Full, Subscribe("orders.more", s_remote));
        Assert.Equal(QueueStatus.Ok, Subscribe("orders.0", s_remote));
        Assert.Equal(QueueLimits.SubscribersMax, Subscribers.Length);
    }

    [Fact]
    public void A_publish_fails_if_there_is_no_room_for_an_outbox()
    {
        Subscribe("orders.mail", s_remote);
        for (var i = 0; _replica.Do(QueueCommand.CreateQueue($"filler{i}", default)).Status == QueueStatus.Ok; i++) { }

        Assert.Equal(QueueStatus.QueuesFull, _replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(_source, "a"u8.ToArray()))).Status);
        Assert.Equal(0UL, _replica.Stats(_source).Accepted);
    }

    [Fact]
    public void A_message_that_has_gone_to_subscribers_is_not_marked_as_a_dead_letter()
    {
        _replica.Queue("failing");
        Subscribe("orders.mail", _replica.Queue("orders.mail"));
        var mark = QueueOperation.MarkDead(_source, new("failing", 0, 1, "error", default));
        var reply = _replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(_source, "a"u8.ToArray()), mark));
        Assert.Equal(OperationOutcome.Absent, reply.Outcomes[1].Outcome);
    }

    private QueueStatus Subscribe(string name, QueueId id) => _replica.Do(QueueCommand.Subscribe(_source, new Subscriber(name, id))).Status;
}
