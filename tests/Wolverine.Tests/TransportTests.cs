using System.Text;
using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Protocol.Queues;
using Wetware.Testing;
using Wolverine;
using Wolverine.Transports.Sending;

namespace Wetware.Wolverine.Tests;

/// <summary>What this transport does beyond the scenarios. Each host compiles its handlers, which takes a while.</summary>
[Long]
public sealed class TransportTests : IAsyncLifetime
{
    private static readonly Uri s_work = new("wetware://queue/work");
    private readonly Journal _journal = new();
    private TestCluster _cluster = null!;

    private QueueClient Queues => _cluster.Session.Queues;

    public async ValueTask InitializeAsync() => _cluster = await TestCluster.StartAsync(nodes: 3);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task A_scheduled_message_waits_in_the_cluster_after_its_sender_has_stopped()
    {
        await using (var sender = await StartAsync(null))
        {
            await sender.SendAsync(s_work, new("plain"), new() { ScheduleDelay = TimeSpan.FromDays(30) });
            await sender.SendAsync(s_work, new("grouped"), new() { ScheduleDelay = TimeSpan.FromDays(30), GroupId = "g" });
        }

        await _cluster.AdvanceAsync(TimeSpan.FromDays(29));
        Assert.Equal(2UL, (await Queues.DescribeAsync("work")).Stats.Delayed);
        await _cluster.AdvanceAsync(TimeSpan.FromDays(2));
        await using var worker = await StartAsync(_journal, static options => options.ListenToWetwareQueue("work").BufferedInMemory());

        await _journal.ReachesAsync(2);
        Assert.Equal(["grouped#1", "plain#1"], _journal.Attempts.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task Groups_keep_their_order_over_two_processes_and_through_retries(int partitions)
    {
        const int Size = 12;
        await (partitions == 1 ? Queues.OpenAsync("work") : (Task)Queues.OpenPartitionedAsync("work", partitions));
        await using var first = await StartAsync(_journal, Listen);
        await using var second = await StartAsync(_journal, Listen);
        string[] groups = ["a", "b", "c", "d"];
        var notes = Enumerable
            .Range(0, Size)
            .Select(static i => new Note($"{i}", i % 2 == 0 ? Failure.Requeue : Failure.RetryLater, FailedAttempts: i % 3))
            .ToArray();
        foreach (var (note, group) in notes.SelectMany(note => groups.Select(group => (note, group))))
        {
            await first.SendAsync(s_work, note, new() { GroupId = group });
        }

        string[] expected =
        [
            .. notes.SelectMany(static note => Enumerable.Range(1, note.FailedAttempts + 1).Select(i => $"{note.Text}#{i}")),
        ];
        await _journal.ReachesAsync(expected.Length * groups.Length);
        Assert.All(groups, group =>
            Assert.Equal(
                expected,
                _journal.Entries.Where(entry => entry.Envelope.GroupId == group).Select(static entry => entry.ToString())
            )
        );

        static void Listen(WolverineOptions options) =>
            options.ListenToWetwareQueue("work").ProcessInParallelWithNativeAcks().MaximumParallelMessages(4);
    }

    [Fact]
    public async Task A_topic_follows_new_and_deleted_subscribers()
    {
        await using var sender = await StartAsync(null, static options => options.PublishMessage<Note>().ToWetwareTopic("news"));
        await sender.Bus.PublishAsync(new Note("to nobody"));
        await SubscribeAsync("billing");
        await sender.Bus.PublishAsync(new Note("to one"));
        await SubscribeAsync("shipping");
        await sender.Bus.PublishAsync(new Note("to both"));
        await Queues.DeleteAsync("shipping");
        await sender.Bus.PublishAsync(new Note("to the remaining one"));

        Assert.Equal("billing", Encoding.UTF8.GetString((await _cluster.Session.Keys.GetAsync("wolverine/topics/news"))!.Value.Span));
        Assert.Equal(3UL, (await Queues.DescribeAsync("billing")).Stats.Ready);
        Assert.DoesNotContain(await Queues.ListAsync(), static queue => queue.Name == "shipping");

        async Task SubscribeAsync(string queue) =>
            await (await StartAsync(_journal, options => options.ListenToWetwareQueue(queue).SubscribeTo("news"))).DisposeAsync();
    }

    [Fact]
    public async Task A_full_queue_fails_the_send_and_a_topic_then_reaches_no_queue()
    {
        await Queues.OpenAsync("work", new QueueOptions(MessagesMax: 1));
        await Queues.OpenAsync("roomy");
        await _cluster.Session.Keys.PutAsync("wolverine/topics/news", "roomy\r\nwork\r\n"u8.ToArray());
        await using var sender = await StartAsync(null);
        await sender.SendAsync(s_work, new("fits"));

        var failure = await Assert.ThrowsAsync<SendRejectedException>(() => sender.SendAsync(s_work, new("too many")).AsTask());
        await Assert.ThrowsAsync<SendRejectedException>(() => sender.SendAsync(new("wetware://topic/news"), new("too many")).AsTask());

        Assert.Contains("'work'", failure.Message, StringComparison.Ordinal);
        Assert.Equal(0UL, (await Queues.DescribeAsync("roomy")).Stats.Ready);
    }

    [Fact]
    public async Task A_message_stays_until_its_dead_letter_is_stored()
    {
        var failed = await Queues.OpenAsync("failed", new QueueOptions(MessagesMax: 1));
        await failed.PublishAsync("in the way"u8.ToArray());
        await using var app = await StartAsync(_journal, static options =>
            options.ListenToWetwareQueue("work").DeadLetterQueueing("failed")
        );

        await app.SendAsync(s_work, new("doomed", Failure.Fatal, 99));
        await _journal.ReachesAsync(2);
        await failed.RemoveAsync(0);

        await using var letter = await failed.ConsumeAsync().FirstAsync();
        Assert.Equal("planned: Fatal", letter.Headers["exception-message"]);
        Assert.Equal(s_work.ToString(), letter.Headers["original-destination"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_dead_letter_is_counted_listed_and_retried_with_all_its_attempts(bool isBuffered)
    {
        await using var app = await StartAsync(_journal, options =>
        {
            var listener = options.ListenToWetwareQueue("work");
            _ = isBuffered ? listener.BufferedInMemory() : listener;
        });
        await app.SendAsync(s_work, new("doomed", Failure.Requeue, 99));
        var letters = Queues.DeadLettersOf(await Queues.FindAsync("work"));
        await Eventually.TrueAsync(async () => (await Queues.DescribeAsync("work")).DeadLetterCount == 1);
        var attempts = _journal.Attempts.ToArray();

        var letter = (await letters.ListAsync().SingleAsync()).DeadLetter!;
        Assert.Equal(("PlannedException: planned: Requeue", attempts.Length), (letter.Error, (int)letter.Attempts));
        Assert.Contains(nameof(NoteHandler), letter.StackTrace, StringComparison.Ordinal);
        Assert.Equal(new RetryResult(1, 0, 0), await letters.RetryAllAsync());
        await Eventually.TrueAsync(async () => (await Queues.DescribeAsync("work")).DeadLetterCount == 1);
        Assert.Equal([.. attempts, .. attempts], _journal.Attempts);
    }

    [Fact]
    public async Task Messages_from_outside_are_handled_or_become_dead_letters()
    {
        var work = await Queues.OpenAsync("work");
        var failed = await Queues.OpenAsync("wolverine-dead-letter-queue");
        await work.PublishAsync("a"u8.ToArray(), new() { Headers = new Dictionary<string, string> { ["reply-uri"] = "no address" } });
        await work.PublishAsync("{ no JSON"u8.ToArray());
        await work.PublishAsync("""{"text":"raw","failure":1,"failedAttempts":1}"""u8.ToArray());
        await using var app = await StartAsync(_journal, static options =>
            options.ListenToWetwareQueue("work").DefaultIncomingMessage<Note>()
        );

        await _journal.ReachesAsync(2);
        Assert.Equal(["raw#1", "raw#2"], _journal.Attempts);
        var letters = await failed
            .FollowAsync()
            .Take(2)
            .Select(static letter => Encoding.UTF8.GetString(letter.Payload.Span))
            .ToArrayAsync();
        Assert.Equal(["a", "{ no JSON"], letters);
    }

    [Fact]
    public async Task An_expired_message_is_not_handled()
    {
        await using var app = await StartAsync(_journal, static options => options.ListenToWetwareQueue("work"));

        await app.SendAsync(s_work, new("expired"), new() { DeliverBy = DateTimeOffset.UtcNow.AddMinutes(-1) });
        await app.SendAsync(s_work, new("next"));

        await _journal.ReachesAsync(1);
        Assert.Equal(["next#1"], _journal.Attempts);
    }

    [Fact]
    public async Task A_queue_with_deduplication_drops_a_second_send_but_no_retry()
    {
        await Queues.OpenAsync("work", new QueueOptions(Dedupe: true));
        await using var app = await StartAsync(_journal, static options => options.ListenToWetwareQueue("work"));

        await app.SendAsync(s_work, new("first", Failure.Requeue, 1), new() { DeduplicationId = "order-17" });
        await app.SendAsync(s_work, new("again"), new() { DeduplicationId = "order-17" });
        await app.SendAsync(s_work, new("other"));

        await _journal.ReachesAsync(3);
        Assert.Equal(["first#1", "first#2", "other#1"], _journal.Attempts.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_listener_resumes_after_a_pause_and_after_its_queue_was_deleted()
    {
        await using var app = await StartAsync(_journal, static options => options.ListenToWetwareQueue("work"));
        await app.SendAsync(s_work, new("paused", Failure.Pause, 1));
        await _journal.ReachesAsync(2);

        await Queues.DeleteAsync("work");
        await app.SendAsync(s_work, new("later"));

        await _journal.ReachesAsync(3);
        Assert.Equal(["paused#1", "paused#2", "later#1"], _journal.Attempts);
    }

    [Fact]
    public async Task A_start_deletes_the_reply_queues_of_dead_processes_only()
    {
        await Queues.OpenAsync("wolverine.response.dead");
        await Queues.OpenAsync("wolverine.response.alive");
        await _cluster.Session.Keys.PutAsync("wolverine/replies/wolverine.response.alive", ReadOnlyMemory<byte>.Empty);

        await using var app = await StartAsync(null);

        await Eventually.TrueAsync(async () => (await Queues.ListAsync()).All(static queue => queue.Name != "wolverine.response.dead"));
        await app.SendAsync(new("wetware://queue/wolverine.response.dead"), new("too late"));
        var names = (await Queues.ListAsync()).Select(static queue => queue.Name).ToArray();
        Assert.Contains("wolverine.response.alive", names);
        Assert.DoesNotContain("wolverine.response.dead", names);
    }

    [Fact]
    public async Task No_message_is_lost_when_the_leader_dies_and_the_worker_restarts()
    {
        const int Count = 300;
        await using var sender = await StartAsync(null, static options => options.PublishMessage<Note>().ToWetwareQueue("work"));
        await using var first = await StartAsync(_journal, static options => options.ListenToWetwareQueue("work"));
        var sending = Task.Run(async () =>
        {
            for (var i = 0; i < Count; i++)
            {
                await sender.Bus.SendAsync(new Note($"{i}"));
            }
        });

        await _journal.ReachesAsync(Count / 10);
        await _cluster.KillAsync(await _cluster.GetLeaderAsync());
        await first.DisposeAsync();
        await using var second = await StartAsync(_journal, static options => options.ListenToWetwareQueue("work"));
        await sending;

        await Eventually.TrueAsync(() => _journal.Entries.DistinctBy(static entry => entry.Text).Count() == Count);
    }

    [Fact]
    public async Task A_batch_handler_gets_each_message_once()
    {
        await using var app = await StartAsync(_journal, static options =>
        {
            options.Discovery.IncludeType(typeof(TickHandler));
            options.BatchMessagesOf<Tick>(static batching => batching.TriggerTime = TimeSpan.FromMilliseconds(100));
            options.ListenToWetwareQueue("work");
        });

        for (var i = 0; i < 3; i++)
        {
            await app.Bus.EndpointFor(s_work).SendAsync(new Tick(i));
        }

        await _journal.ReachesAsync(3);
        await Eventually.TrueAsync(async () => (await Queues.DescribeAsync("work")).Stats is { Ready: 0, Leased: 0, Delayed: 0 });
        Assert.Equal(["0", "1", "2"], _journal.Entries.Select(static entry => entry.Text).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(false, "queues.consume=work")]
    [InlineData(true, "EnableRemoteInvocation")]
    public async Task A_missing_right_fails_the_start(bool hasReplies, string reason)
    {
        var policy = hasReplies ? new Grants("queues.manage=work", "queues.consume=work") : new Grants("queues.manage=work");
        await using var cluster = await TestCluster.StartAsync(1, (options, _) => options with { SessionPolicy = policy });

        var failure = await Assert.ThrowsAnyAsync<WetwareException>(() => App.StartAsync(_journal, options =>
            {
                new WetwareBroker(cluster.Session).Use(options);
                options.EnableRemoteInvocation = hasReplies;
                options.ListenToWetwareQueue("work");
            }));

        Assert.Equal(FailureReason.Denied, failure.Reason);
        Assert.Contains(reason, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_starts_without_a_quorum_and_listens_when_there_is_one()
    {
        var stopped = _cluster.Nodes.Skip(1).ToList();
        await Task.WhenAll(stopped.Select(_cluster.KillAsync));
        await using var app = await StartAsync(_journal, static options =>
        {
            options.EnableRemoteInvocation = false;
            options.ListenToWetwareQueue("work");
        });

        await Task.WhenAll(stopped.Select(node => _cluster.RestartAsync(node)));
        await app.SendAsync(s_work, new("late"));

        await _journal.ReachesAsync(1);
        Assert.Equal(["late#1"], _journal.Attempts);
    }

    private Task<App> StartAsync(Journal? journal, Action<WolverineOptions>? configure = null) => App.StartAsync(journal, options =>
        {
            new WetwareBroker(_cluster.Session).Use(options);
            configure?.Invoke(options);
        });

    private sealed class Grants(params string[] grants) : ISessionPolicy
    {
        public SessionGrant Decide(PeerId account) => SessionGrant.Parse(grants);
    }
}
