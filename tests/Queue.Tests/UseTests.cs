using System.Text;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>No use of a queue takes messages from another, and no accepted message holds up the later ones for good.</summary>
public class UseTests
{
    private readonly Replica _replica = new();
    private QueueId _source;
    private QueueId _mail;
    private QueueId _ship;

    public UseTests() => Begin(FeatureLevel.QueueUses);

    private UseTests(int level) => Begin(level);

    public static TheoryData<string> Rivals => [.. Enum.GetNames<RivalUse>().Except([nameof(RivalUse.None), nameof(RivalUse.Messages)])];

    [Theory]
    [MemberData(nameof(Rivals))]
    public void Subscribers_are_refused_for_a_use_and_that_use_is_refused_for_subscribers(string name)
    {
        var rival = Enum.Parse<RivalUse>(name);
        Assert.Equal(QueueStatus.Ok, Use(rival));
        _replica.Reincarnate();
        var refusal = Subscribe();
        Assert.Equal((QueueStatus.QueueInUse, rival), (refusal.Status, (RivalUse)refusal.Failed));
        Assert.Empty(Describe().Subscribers);

        var other = new UseTests();
        Assert.Equal(QueueStatus.Ok, other.Subscribe().Status);
        other._replica.Reincarnate();
        Assert.Equal(QueueStatus.QueueHasSubscribers, other.Use(rival));
        other._replica.Do(QueueCommand.Unsubscribe(other._source, "orders.mail"));
        other._replica.Do(QueueCommand.DeleteQueue(other._ship));
        Assert.Equal(QueueStatus.Ok, other.Use(rival));
    }

    [Fact]
    public void An_application_replaces_only_its_own_consumers()
    {
        _replica.Do(QueueCommand.Lease(_source, 1, 100) with { Application = "shop" });
        _replica.Do(QueueCommand.Declare(_source, DeclaredUse.Consumer) with { Application = "audit" });
        Assert.Equal(["", "audit"], Describe().Consumers);
        Assert.Equal(QueueStatus.QueueInUse, Subscribe("shop").Status);

        _replica.Do(QueueCommand.Declare(_source, DeclaredUse.NoConsumers));
        _replica.Do(QueueCommand.Lease(_source, 1, 100) with { Application = "shop" });
        Assert.Equal(QueueStatus.QueueInUse, Subscribe("audit").Status);
        Assert.Equal(QueueStatus.Ok, _replica.Do(Subscription("shop") with { IsTrial = true }).Status);
        Assert.Empty(Describe().Subscribers);
        Assert.Equal(QueueStatus.Ok, Subscribe("shop").Status);
        Assert.Equal(2, Describe().Subscribers.Length);
    }

    [Fact]
    public void A_queue_records_a_limited_number_of_consumers_and_forgets_none()
    {
        for (var i = 0; i < 2 * QueueLimits.ConsumersMax; i++)
        {
            _replica.Do(QueueCommand.Declare(_source, DeclaredUse.Consumer) with { Application = $"application {i}" });
        }

        _replica.Reincarnate();
        Assert.Equal(QueueLimits.ConsumersMax, Describe().Consumers.Length);
        Assert.Equal("", Describe().Consumers[^1]);
    }

    [Fact]
    public void A_log_and_a_consumer_exclude_each_other()
    {
        Assert.Equal(QueueStatus.Ok, Use(RivalUse.Log));
        Assert.Equal(QueueStatus.QueueIsLog, Use(RivalUse.Consumer));
        _replica.Lease(_mail);
        Assert.Equal(QueueStatus.QueueInUse, _replica.Do(QueueCommand.Declare(_mail, DeclaredUse.Log)).Status);
    }

    [Fact]
    public void New_messages_stay_behind_the_backlog_and_behind_a_message_that_the_old_handler_holds()
    {
        Publish(_source, "a", "b");
        var held = Assert.Single(_replica.Do(QueueCommand.Lease(_source, 1, 1_000) with { Application = "shop" }).Messages);
        Subscribe("shop");
        Publish(_source, "c");
        Assert.Equal(0, _replica.Do(QueueCommand.PassOn(_source)).Purged);

        _replica.Do(QueueCommand.Transact(QueueOperation.Nack(_source, held.Token)));
        Publish(_source, "d");
        Assert.True(_replica.Machine.HasBacklog(_source));
        Assert.Equal(4, _replica.Do(QueueCommand.PassOn(_source)).Purged);
        Publish(_source, "e");
        Assert.False(_replica.Machine.HasBacklog(_source));
        Assert.Equal(["a", "b", "c", "d", "e"], Read(_mail));
        Assert.Equal(Read(_mail), Read(_ship));
    }

    [Fact]
    public void A_queue_that_fanned_out_before_goes_on_as_it_did_and_an_earlier_consumer_counts()
    {
        var old = new UseTests(FeatureLevel.QueueUses - 1);
        old.Use(RivalUse.Retention);
        old.Publish(old._source, "kept");
        Assert.Equal(QueueStatus.Ok, old.Subscribe().Status);
        old.Publish(old._ship, "job");
        old._replica.Lease(old._ship);
        old._replica.Do(QueueCommand.RaiseLevel(FeatureLevel.QueueUses));
        old._replica.Reincarnate();

        old.Publish(old._source, "new");
        Assert.Equal(["new"], old.Read(old._mail));
        Assert.Single(old._replica.Lease(old._source));
        var late = QueueCommand.Subscribe(old._ship, new Subscriber("orders.mail", old._mail)) with { Application = "shop" };
        Assert.Equal(QueueStatus.QueueInUse, old._replica.Do(late).Status);
        old._replica.Do(QueueCommand.Declare(old._ship, DeclaredUse.Consumer) with { Application = "shop" });
        Assert.Equal(QueueStatus.Ok, old._replica.Do(late).Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_message_that_is_too_large_for_a_subscriber_dies_there_and_takes_no_room(bool dropsOldest)
    {
        var small = new QueueOptions { BytesMax = 4, DropsOldest = dropsOldest };
        _replica.Do(QueueCommand.UpdateQueue(_mail, default, small));
        Publish(_source, "a", "too large", "b");
        Subscribe();
        Assert.Equal(3, _replica.Do(QueueCommand.PassOn(_source)).Purged);
        _replica.Reincarnate();
        Publish(_source, "c");

        Assert.Equal(["a", "too large", "b", "c"], Read(_ship));
        var letter = Assert.Single(_replica.Ask(QueueQuery.Scan(_mail, 0, 10, deadOnly: true)).Entries);
        Assert.Contains("BytesMax", letter.DeadLetter!.Error, StringComparison.Ordinal);
        Assert.Equal(4, Read(_mail).Length);
        var retry = QueueCommand.Transact(QueueOperation.Revive(_mail, letter.Offset));
        Assert.Equal(QueueStatus.QueueBytesFull, _replica.Do(retry).Status);
        _replica.Do(QueueCommand.UpdateQueue(_mail, small, small with { BytesMax = 12 }));
        Assert.Equal(QueueStatus.Ok, _replica.Do(retry).Status);
        _replica.Reincarnate();
        Assert.Equal(dropsOldest, Publish(_mail, "d") == QueueStatus.Ok);
    }

    [Theory]
    [InlineData("BytesMax")]
    [InlineData("AcceptedMax")]
    [InlineData("deduplication key")]
    public void A_delivery_that_its_queue_can_never_take_moves_to_the_dead_letter_queue(string reason)
    {
        var options = reason switch
        {
            "BytesMax" => new QueueOptions { BytesMax = 1 },
            "AcceptedMax" => new(AcceptedMax: 1),
            _ => new(Dedupe: true),
        };
        var target = _replica.Queue("target", options with { DeadLetters = "orders.mail" });
        Publish(target, "a");
        var delivery = QueueOperation.Enqueue(target, "bc"u8.ToArray()) with { IsRequired = true };
        Assert.NotEqual(QueueStatus.Ok, _replica.Do(QueueCommand.Transact(delivery)).Status);
        Assert.Equal(QueueStatus.Ok, _replica.Do(QueueCommand.Transact(delivery with { IsDelivery = true })).Status);
        _replica.Reincarnate();

        var letter = Assert.Single(_replica.Ask(QueueQuery.Scan(_mail, 0, 10)).Entries).DeadLetter!;
        Assert.Equal("target", letter.Queue);
        Assert.Contains(reason, letter.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_a_queue_without_an_owner_gets_deduplication()
    {
        var keyed = new QueueOptions(Dedupe: true) { DedupeMilliseconds = 1_000 };
        var early = _replica.Do(QueueCommand.CreateQueue("early", default) with { IsProvisional = true }).Queue;
        var owned = _replica.Do(QueueCommand.CreateQueue("owned", default) with { IsProvisional = true }).Queue;
        _replica.Do(QueueCommand.Declare(owned, DeclaredUse.Owner));
        Assert.Equal(QueueStatus.Malformed, _replica.Do(QueueCommand.UpdateQueue(owned, default, keyed)).Status);
        Assert.Equal(QueueStatus.Ok, _replica.Do(QueueCommand.UpdateQueue(early, default, keyed)).Status);

        var publish = QueueCommand.Transact(QueueOperation.Enqueue(early, "key"u8.ToArray(), "a"u8.ToArray()));
        _replica.Do(publish);
        _replica.Reincarnate();
        Assert.Equal(OperationOutcome.Duplicate, _replica.Do(publish).Outcomes[0].Outcome);
        Assert.Equal(QueueStatus.Malformed, _replica.Do(QueueCommand.UpdateQueue(early, keyed, default)).Status);
    }

    [Fact]
    public void An_offset_means_its_message_only_since_the_restore_that_has_given_it_out_again()
    {
        var created = _replica.Now;
        Publish(_source, "kept");
        _replica.Machine.MarkRecovery();
        _replica.Reincarnate();
        Assert.Equal([created, ulong.MaxValue], IssuedFrom(0, 1));

        var resumed = _replica.Now += 10;
        Publish(_source, "new");
        _replica.Now += 10;
        Publish(_source, "newer");
        Assert.Equal([created, resumed, resumed], IssuedFrom(0, 1, 2));

        _replica.Machine.MarkRecovery();
        Assert.Equal([resumed, resumed, ulong.MaxValue], IssuedFrom(0, 2, 3));

        IEnumerable<ulong> IssuedFrom(params ulong[] offsets) =>
            offsets.Select(offset => _replica.Ask(QueueQuery.Scan(_source, offset, 0)).IssuedFrom);
    }

    private void Begin(int level)
    {
        _replica.Do(QueueCommand.RaiseLevel(level));
        _source = _replica.Queue("orders");
        _mail = _replica.Queue("orders.mail");
        _ship = _replica.Queue("orders.ship");
    }

    private QueueStatus Use(RivalUse use)
    {
        if (use == RivalUse.DeadLetters)
        {
            Publish(_source, "a");
            var lease = _replica.Do(QueueCommand.Lease(_source, 1, 1_000) with { Application = "shop" });
            return lease.Messages is [var message]
                ? _replica.Do(QueueCommand.Transact(QueueOperation.Nack(_source, message.Token) with { IsFinal = true })).Status
                : lease.Status;
        }

        var position = QueueOperation.Put("readers/orders/billing"u8.ToArray(), ReaderKeys.Encode(_source, 0)).Beside(_source);
        var command = use switch
        {
            RivalUse.Consumer => QueueCommand.Lease(_source, 1, 1_000),
            RivalUse.Reader => QueueCommand.Transact(position),
            RivalUse.Retention => QueueCommand.UpdateQueue(_source, default, new() { RetentionMilliseconds = 60_000 }),
            RivalUse.Log => QueueCommand.Declare(_source, DeclaredUse.Log),
            RivalUse.DeadLetterQueue => QueueCommand.CreateQueue("jobs", new() { DeadLetters = "orders" }),
            _ => QueueCommand.Pause(_source, isPaused: true),
        };
        return _replica.Do(command).Status;
    }

    private QueueCommand Subscription(string application) =>
        QueueCommand.Subscribe(_source, new("orders.mail", _mail), new("orders.ship", _ship)) with
        {
            Application = application,
        };

    private QueueReply Subscribe(string application = "audit") => _replica.Do(Subscription(application));

    private QueueInfo Describe() => _replica.Ask(QueueQuery.Find("orders")).Queue!;

    private QueueStatus Publish(QueueId queue, params string[] texts) =>
        _replica
            .Do(
                QueueCommand.Transact([
                    .. texts.Select(text => QueueOperation.Enqueue(queue, Encoding.UTF8.GetBytes(text)) with { Group = 1 }),
                ])
            )
            .Status;

    private string[] Read(QueueId queue) =>
        [.. _replica.Ask(QueueQuery.Scan(queue, 0, 100)).Entries.Select(static message => Encoding.UTF8.GetString(message.Payload.Span))];
}
