using System.Text;
using Wetware.Fuzz.Raft;
using Wetware.Protocol;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>Pauses, pending retries, and the counts and pages of dead letters.</summary>
public class FailureRecordTests
{
    private static readonly string s_stack = new('s', 2_000);

    private Replica _replica = new();
    private QueueId _jobs;
    private QueueId _failed;

    [Fact]
    public void A_pause_survives_a_snapshot_takes_publishes_and_spends_no_attempt()
    {
        Open(attempts: 1);
        Publish(2);
        var held = _replica.Lease(_jobs, 2);
        Assert.Equal(QueueStatus.Ok, _replica.Do(QueueCommand.Pause(_jobs, isPaused: true)).Status);
        _replica.Reincarnate();
        Assert.Equal(NackFate.Retried, Fail([held[0]]));
        _replica.Now += 5_000;
        Publish(1);

        Assert.Empty(_replica.Lease(_jobs));
        Assert.True(Info("jobs") is { IsPaused: true, DeadLetterCount: 0, Stats.Ready: 3 });
        _replica.Do(QueueCommand.Pause(_jobs, isPaused: false));
        Assert.Equal([1u, 1u, 1u], _replica.Lease(_jobs, 3).Select(one => one.Attempts));
    }

    [Fact]
    public void A_failure_is_a_pending_retry_and_then_a_dead_letter_of_its_source()
    {
        Open(attempts: 2);
        Publish(1);
        Assert.Equal(NackFate.Retried, Fail(_replica.Lease(_jobs), delay: 700));
        _replica.Reincarnate();
        var retry = Assert.Single(_replica.Ask(QueueQuery.ScanOf(ScanIndex.Retries, _jobs, 0, 9)).Entries).Retry!;
        Assert.Equal(("declined", s_stack, retry.Time.AddMilliseconds(700)), (retry.Error, retry.StackTrace, retry.Due!.Value));

        _replica.Now += 700;
        Assert.Equal(NackFate.Dead, Fail(_replica.Lease(_jobs)));
        _replica.Reincarnate();
        Assert.Equal(s_stack, Assert.Single(Page(0).Entries).DeadLetter!.StackTrace);
        Assert.True(Info("jobs") is { DeadLetterCount: 1, RetryCount: 0 });
        Assert.True(Info("failed") is { DeadLetterCount: 0, Received: 1 });

        _replica.Do(QueueCommand.DeleteQueue(_jobs));
        Assert.Equal(1UL, Info("failed").DeadLetterCount);
    }

    [Fact]
    public void Below_their_level_the_new_fields_have_no_effect_but_moved_letters_count()
    {
        Open(attempts: 2, FeatureLevel.FailureRecords - 1);
        Publish(2);
        Assert.Equal(QueueStatus.Malformed, _replica.Do(QueueCommand.Pause(_jobs, isPaused: true)).Status);
        Assert.Equal(QueueStatus.Malformed, _replica.Do(QueueCommand.Transact(Enqueue(_failed), Mark())).Status);
        Fail(_replica.Lease(_jobs, 2));
        Assert.Equal(0UL, Info("jobs").RetryCount);
        Assert.Equal(NackFate.Unknown, Fail(_replica.Lease(_jobs, 2)));
        Assert.Equal(1, _replica.Do(QueueCommand.DiscardAll(_failed, [0, 1])).Purged);

        _replica.Reincarnate();
        Assert.Empty(Assert.Single(Page(0).Entries).DeadLetter!.StackTrace);
        Assert.Equal(1UL, Info("jobs").DeadLetterCount);
    }

    [Fact]
    public void A_consumer_marks_only_the_message_that_it_has_just_published()
    {
        Open(attempts: 0);
        Assert.Equal(QueueStatus.Malformed, _replica.Do(QueueCommand.Transact(Mark())).Status);
        Assert.Equal(QueueStatus.Malformed, _replica.Do(QueueCommand.Transact(Enqueue(_jobs), Mark())).Status);
        Assert.Equal(QueueStatus.Ok, _replica.Do(QueueCommand.Transact(Enqueue(_failed), Mark())).Status);

        Assert.True(Assert.Single(Page(0).Entries).DeadLetter is { Queue: "jobs", Offset: 7, Attempts: 3, Error: "gave up" });
        _replica.Do(QueueCommand.Redrive(_failed, _jobs, [0]));
        Assert.True(Info("jobs") is { DeadLetterCount: 0, Stats.Ready: 1 });
    }

    [Fact, Long]
    public void Any_page_of_100_000_dead_letters_costs_one_query_of_the_same_size_and_they_share_their_stack_trace()
    {
        _replica = new(new QueueMachine());
        Open(attempts: 1);
        Kill(100);
        var few = Cost(80);
        Kill(99_900);

        Assert.All([0UL, 50_000UL, 99_980UL], position => Assert.InRange(Cost(position), 0, few + (few / 20)));
        Assert.Equal(100_000UL, Page(0).Total);
        Assert.InRange(_replica.Snapshot().Length, 0, 100_000 * 150);

        void Kill(int count)
        {
            for (; count > 0; count -= 100)
            {
                Publish(100);
                Fail(_replica.Lease(_jobs, 100));
            }
        }

        long Cost(ulong position)
        {
            Assert.Equal(position + 19, Page(position).Entries[^1].Offset);
            var before = GC.GetAllocatedBytesForCurrentThread();
            Page(position);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    private static QueueOperation Enqueue(QueueId queue) => QueueOperation.Enqueue(queue, new byte[1]);

    private QueueOperation Mark() => QueueOperation.MarkDead(_failed, new("jobs", 7, 3, "gave up", default));

    [Theory]
    [InlineData(1u)]
    [InlineData(2u)]
    public void The_records_of_failures_leave_memory(uint attempts)
    {
        const int Failures = 10_000;
        var error = new string('e', QueueLimits.ErrorBytesMax);
        _replica = new(new(new PayloadOptions(0, static () => new MemoryPayloadFiles()) { ChunkBytes = 64 << 10 }));
        Open(attempts);
        for (var failed = 0; failed < Failures; failed += 500)
        {
            Publish(500);
            var nacks = _replica.Lease(_jobs, 500).Select(one => QueueOperation.Nack(_jobs, one.Token, 9_000) with { Error = error });
            _replica.Do(QueueCommand.Transact([.. nacks]));
        }

        Assert.Equal((ulong)Failures, Info("jobs").DeadLetterCount + Info("jobs").RetryCount);
        Assert.InRange(_replica.Machine.BytesHeld, 0, Failures * error.Length / 2);
        var retries = _replica.Ask(QueueQuery.ScanOf(ScanIndex.Retries, _jobs, 0, 1));
        Assert.Equal(error, attempts == 1 ? Page(0).Entries[0].DeadLetter!.Error : retries.Entries[0].Retry!.Error);
    }

    [Theory]
    [InlineData(FeatureLevel.UnrecordedFailures - 1, 0UL, 1UL)]
    [InlineData(FeatureLevel.UnrecordedFailures, 1UL, 0UL)]
    public void A_failure_without_a_record_stays_in_its_queue_from_its_level_on(int level, ulong stayed, ulong moved)
    {
        Open(attempts: 1, level);
        Publish(1);
        var nack = QueueOperation.Nack(_jobs, _replica.Lease(_jobs)[0].Token) with { Error = "declined" };
        using var reader = new Capnp.MessageReader();
        reader.Open(Replica.Encode(QueueCommand.Transact(nack)));
        using var builder = new Capnp.MessageBuilder();
        var command = builder.InitRoot<Protocol.Queues.Generated.Command.Builder>();
        command.Raw.CopyFrom(reader.GetRoot<Protocol.Queues.Generated.Command.Reader>().Raw);
        var operation = command.Transact[0];
        operation.IsUnrecorded = true;

        Assert.Equal(QueueStatus.Ok, _replica.Apply(builder.ToArray()).Status);

        _replica.Reincarnate();
        Assert.Equal((stayed, moved), (_replica.Stats(_jobs).Dead, Info("failed").Received));
    }

    private void Open(uint attempts, int level = FeatureLevel.FailureRecords)
    {
        _replica.Do(QueueCommand.RaiseLevel(level));
        _failed = _replica.Queue("failed");
        _jobs = _replica.Queue("jobs", new(AttemptsMax: attempts) { DeadLetters = "failed" });
    }

    private void Publish(int count) => _replica.Do(QueueCommand.Transact([.. Enumerable.Repeat(Enqueue(_jobs), count)]));

    private NackFate Fail(IReadOnlyList<LeasedMessage> leased, uint delay = 0)
    {
        var stack = Encoding.UTF8.GetBytes(s_stack);
        var nacks = leased.Select(one =>
            QueueOperation.Nack(_jobs, one.Token, delay) with
            {
                Error = "declined",
                Stack = stack,
                ReportsFate = true,
            }
        );
        return (NackFate)_replica.Do(QueueCommand.Transact([.. nacks])).Outcomes[0].Offset;
    }

    private QueueInfo Info(string name) => _replica.Ask(QueueQuery.Find(name)).Queue!;

    private QueueAnswer Page(ulong position) => _replica.Ask(QueueQuery.ScanOf(ScanIndex.Received, _failed, position, 20, "jobs"));
}
