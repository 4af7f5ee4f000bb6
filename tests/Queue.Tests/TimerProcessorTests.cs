using System.Text;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>
/// More timers are due than one command can process. A second replica has another layout, is often restored from a snapshot, and must
/// always agree.
/// </summary>
public sealed class TimerProcessorTests
{
    private const int Many = 10 * Limits.StepItemsMax;
    private const ulong Deadline = 1_000;

    private readonly Replica _one = new(new QueueMachine());
    private readonly Replica _other = new(new QueueMachine(Fuzz.Raft.MemoryPayloadFiles.Tiny with { ChunkBytes = 4096 }));

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 10)]
    public void Delays_end_in_steps_from_level_2_on_and_in_their_order(int level, int ticks)
    {
        var queue = Begin(level: level);
        Fill(Many, _ => QueueOperation.Enqueue(queue, default, Deadline));
        _one.Now += Deadline;

        Assert.Equal(ticks, Drain());
        var leased = Enumerable.Range(0, Many / 1024).SelectMany(_ => Lease(queue, 1024)).Select(static one => (int)one.Token.Offset);
        Assert.Equal(Enumerable.Range(0, Many), leased);
    }

    [Fact]
    public void A_backlog_delays_neither_the_commands_nor_the_timers_of_other_queues()
    {
        var (queue, other) = (Begin(), Create("other", default));
        Fill(Many, _ => QueueOperation.Enqueue(queue, default, Deadline));
        Fill(100, _ => QueueOperation.Enqueue(other, default, Deadline + 1));
        _one.Now += Deadline + 1;
        Do(QueueCommand.Tick);
        Assert.Equal(100UL, _one.Stats(other).Ready);

        var before = _one.Stats(queue).Ready;
        Fill(1_000, _ => QueueOperation.Enqueue(other, default));
        Assert.InRange(_one.Stats(queue).Ready - before, 1UL, (ulong)Limits.BacklogStepItemsMax);
    }

    [Fact]
    public void An_overdue_lease_is_lost_and_its_message_is_leased_again()
    {
        var queue = Begin();
        Fill(Many, _ => QueueOperation.Enqueue(queue, default));
        var last = Enumerable.Range(0, Many / 1024).Select(_ => Lease(queue, 1024)[^1]).ToList()[^1];
        _one.Now += Deadline;

        Assert.Equal(QueueStatus.LeaseLost, Do(QueueCommand.Transact(QueueOperation.Ack(queue, last.Token))).Status);
        Assert.Equal(QueueStatus.LeaseLost, Do(QueueCommand.Transact(QueueOperation.Extend(queue, last.Token, 5))).Status);
        Assert.InRange(_one.Stats(queue).Expired, 1UL, 2UL * Limits.StepItemsMax);
        Drain();
        Assert.Equal(((ulong)Many, (ulong)Many), (_one.Stats(queue).Ready, _one.Stats(queue).Expired));
    }

    [Fact]
    public void Large_dead_letters_make_a_step_short()
    {
        var (dead, queue) = (Begin(), Create("jobs", new(AttemptsMax: 1) { DeadLetters = "q" }));
        for (var i = 0; i < 8; i++)
        {
            Fill(1, _ => QueueOperation.Enqueue(queue, new byte[Limits.StepItemsMax / 2 * Limits.StepItemBytes]));
            Assert.Single(Lease(queue, 1));
        }

        _one.Now += Deadline;
        Assert.Equal(4, Drain(isRestored: false));
        Assert.Equal(8UL, _one.Stats(dead).Ready);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_expired_message_is_leased_or_read(bool isRetention)
    {
        var queue = Begin(new() { RetentionMilliseconds = isRetention ? 2 * Deadline : 0 });

        // The last messages expire last, but have the highest priority and so are leased first.
        Fill(Many, i =>
            QueueOperation.Enqueue(queue, default) with
            {
                TimeToLiveMilliseconds = isRetention ? 0 : 2 * Deadline,
                Priority = (byte)(i * 8 / Many),
            }
        );
        _one.Now += Deadline;
        Fill(1, _ => QueueOperation.Enqueue(queue, default));
        _one.Now += Deadline;
        Assert.Empty(Lease(queue, 10));
        Assert.InRange(_one.Stats(queue).Dropped, 1UL, Many / 2UL);

        Assert.Equal((ulong)Many, Assert.Single(_one.Ask(QueueQuery.Scan(queue, 0, 10)).Entries).Offset);
        Drain();
        Assert.Equal((ulong)Many, Assert.Single(Lease(queue, 10)).Token.Offset);
    }

    [Fact]
    public void A_queue_that_is_full_of_expired_messages_accepts_new_ones()
    {
        var queue = Begin(new(MessagesMax: Many));
        Fill(Many, _ => QueueOperation.Enqueue(queue, default) with { TimeToLiveMilliseconds = Deadline });
        _one.Now += Deadline;
        Fill(Many, _ => QueueOperation.Enqueue(queue, default));
        Assert.Equal(((ulong)Many, (ulong)Many), (_one.Stats(queue).Ready, _one.Stats(queue).Dropped));
    }

    [Fact]
    public void A_queue_that_drops_its_oldest_messages_keeps_up_with_the_largest_transaction()
    {
        var queue = Begin(new(MessagesMax: 10) { DropsOldest = true });
        Fill(QueueLimits.OperationsMax, _ => QueueOperation.Enqueue(queue, default));
        Assert.Equal((10UL, 0UL), (_one.Stats(queue).Ready, _one.Machine.NextDue));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(2_500)]
    public void Expired_keys_are_absent_and_watchers_get_each_deletion(int keptEvery)
    {
        const int Keys = 6_000;
        Begin();
        Fill(Keys, i => QueueOperation.Put(Key(i), default, i % keptEvery == 0 ? 0 : Deadline));
        var (put, kept) = (_one.Machine.Revision, Enumerable.Range(0, Keys).Where(i => i % keptEvery == 0).ToList());
        _one.Now += Deadline;
        Do(QueueCommand.Tick);
        Assert.Equal(Keys - (Limits.StepItemsMax / Limits.TreeItemCost), _one.Machine.KeyCount);

        foreach (var replica in new[] { _one, _other })
        {
            Assert.Empty(replica.Ask(QueueQuery.Get(Key(Keys - 1))).Keys);
            Assert.Equal(0UL, replica.Machine.RevisionOf(Key(Keys - 1)));
            Assert.Equal(kept.Select(Key), List(replica, ""));
            Assert.Equal(kept.Where(static i => i / 1000 == 4).Select(Key), List(replica, "k/4"));
        }

        Assert.Equal(QueueStatus.KeyChanged, Do(QueueCommand.Transact(QueueOperation.Expect(Key(Keys - 2), put))).Status);
        Assert.Equal(OperationOutcome.Absent, Do(QueueCommand.Transact(QueueOperation.Delete(Key(Keys - 3)))).Outcomes[0].Outcome);
        var create = QueueCommand.Transact(QueueOperation.Expect(Key(Keys - 4), 0), QueueOperation.Put(Key(Keys - 4), default));
        Assert.Equal(QueueStatus.Ok, Do(create).Status);

        Drain();
        var deleted = _one.Ask(QueueQuery.Changes(default, put + 1)).Keys.Where(static key => key.IsDeleted);
        Assert.Equal(
            Enumerable.Range(0, Keys).Except(kept).Select(i => ModelKeys.Text(Key(i))),
            deleted.Select(static key => ModelKeys.Text(key.Key)).Order(StringComparer.Ordinal)
        );
        Assert.Equal(kept.Count + 1, _one.Machine.KeyCount);
    }

    [Fact]
    [Long]
    public void A_list_has_the_unexpired_keys_after_any_changes()
    {
        Begin();
        var (prng, ends) = (new Prng(Testing.Property.Seed()), new SortedDictionary<int, ulong>());
        for (var round = 0; round < 8; round++, _one.Now += 400)
        {
            Fill(4_000, _ =>
            {
                var (key, time) = (prng.Between(0, 9_999), prng.Chance(0.01) ? 0 : 1 + prng.Below(500));
                ends[key] =
                    prng.Chance(0.1) ? 0
                    : time == 0 ? ulong.MaxValue
                    : _one.Now + time;
                return ends[key] == 0 ? QueueOperation.Delete(Key(key)) : QueueOperation.Put(Key(key), new byte[20], time);
            });
            _one.Now += 480;
            Do(QueueCommand.Tick);
            Assert.InRange(_one.Machine.NextDue, 1UL, _one.Now);
            var expected = ends.Where(end => end.Value > _one.Now).Select(static end => Key(end.Key)).ToList();
            Assert.Equal(expected, List(_one, "k/"));
            Assert.Equal(expected, List(_other, ""));
        }
    }

    [Fact]
    public void Lanes_wake_and_enter_a_round_in_steps()
    {
        const int Lanes = 3 * Limits.StepItemsMax / Limits.TreeItemCost;
        var queue = Begin(new(Dedupe: true) { Lanes = new(0, 0), IsPacked = true });
        Fill(Lanes, i => QueueOperation.Enqueue(queue, Key(i), Array.Empty<byte>()) with { Group = (ulong)i + 1, IsHeld = true });
        Restore();
        Assert.Empty(Lease(queue, 1));
        Assert.Equal(2, Drain());
        Assert.Equal((ulong)Lanes, _one.Stats(queue).Ready);

        Fill(Lanes, i => QueueOperation.Pace(queue, new((ulong)i + 1, 0, 0, (uint)Deadline - 1)));
        _one.Now += Deadline;
        Do(QueueCommand.Tick);
        Restore();
        Assert.Equal((Lanes / 3UL, Lanes / 3UL), (_one.Stats(queue).Ready, _other.Stats(queue).Ready));
        Assert.Equal(2, Drain());
        Assert.Equal((ulong)Lanes, _one.Stats(queue).Ready);
    }

    [Fact]
    [Long]
    public void Forgotten_dedupe_keys_are_freed_in_steps()
    {
        var queue = Begin(new(Dedupe: true, MessagesMax: 1) { DropsOldest = true });
        Fill(3 * Limits.FreedBucketsMax * Limits.BucketKeys, i => QueueOperation.Enqueue(queue, Key(i), Array.Empty<byte>()));
        Do(QueueCommand.DeleteQueue(queue));
        Assert.True(_one.Machine.Compact());
        var held = _one.Machine.BytesHeld;
        while (_one.Machine.Compact()) { }

        _one.Machine.Trim();
        Assert.InRange(_one.Machine.BytesHeld, 0, held - 1);
    }

    [Fact]
    [Long]
    public void Any_commands_during_a_backlog_keep_the_replicas_equal_and_lose_no_message()
    {
        var prng = new Prng(Testing.Property.Seed());
        QueueId[] queues =
        [
            Begin(),
            Create("jobs", new(AttemptsMax: 1) { DeadLetters = "ring" }),
            Create("ring", new(MessagesMax: 500) { DropsOldest = true, RetentionMilliseconds = 900 }),
        ];
        var leases = new List<(QueueId Queue, LeaseToken Token)>();
        for (var step = 0; step < 60; step++, _one.Now += prng.Chance(0.15) ? Deadline : prng.Below(2))
        {
            var (queue, delay) = (queues[prng.Between(0, 2)], prng.Below(2) * 500);
            Fill(prng.Between(1, 3_000), _ =>
                QueueOperation.Enqueue(queue, default, delay) with
                {
                    TimeToLiveMilliseconds = prng.Below(3) * 600,
                    Group = delay == 0 ? prng.Below(900) : 0,
                }
            );
            leases.AddRange(Lease(queue, prng.Between(0, 1024)).Select(message => (queue, message.Token)));
            foreach (var (owner, token) in leases.TakeLast(1_500).Where(_ => prng.Chance(0.005)))
            {
                Do(QueueCommand.Transact(QueueOperation.Ack(owner, token), QueueOperation.Enqueue(owner, default)));
            }

            if (prng.Chance(0.2))
            {
                Restore();
            }
        }

        Drain();
        Assert.All(queues.Select(_one.Stats), static stats =>
            Assert.Equal(stats.Accepted, stats.Acked + stats.Dropped + stats.Open + stats.Dead)
        );
    }

    private static byte[] Key(int number) => Encoding.UTF8.GetBytes($"k/{number:0000}");

    private static List<byte[]> List(Replica replica, string prefix)
    {
        var keys = new List<byte[]>();
        for (var isLast = false; !isLast; )
        {
            var page = replica.Ask(QueueQuery.List(Encoding.UTF8.GetBytes(prefix), keys.LastOrDefault(), bytesMax: 500));
            keys.AddRange(page.Keys.Select(static key => key.Key.ToArray()));
            isLast = page.IsLast;
        }

        return keys;
    }

    private QueueId Begin(QueueOptions options = default, int level = 2)
    {
        Do(QueueCommand.RaiseLevel(level));
        return Create("q", options);
    }

    private QueueId Create(string name, QueueOptions options) => Do(QueueCommand.CreateQueue(name, options)).Queue;

    private IReadOnlyList<LeasedMessage> Lease(QueueId queue, int count) => Do(QueueCommand.Lease(queue, count, (uint)Deadline)).Messages;

    private void Fill(int count, Func<int, QueueOperation> operation)
    {
        foreach (var operations in Enumerable.Range(0, count).Select(operation).Chunk(QueueLimits.OperationsMax))
        {
            Assert.Equal(QueueStatus.Ok, Do(QueueCommand.Transact(operations)).Status);
        }
    }

    /// <summary>Sends ticks as the leader does, and returns their number.</summary>
    private int Drain(bool isRestored = true)
    {
        var ticks = 0;
        for (; Times.HasPassed(_one.Machine.NextDue, _one.Now); ticks++)
        {
            Assert.InRange(ticks, 0, 100);
            Do(QueueCommand.Tick);
            if (isRestored && ticks < 2)
            {
                Restore();
            }
        }

        return ticks;
    }

    private void Restore() => _other.Machine.Restore(new Fuzz.Raft.BytesInMemory(_other.Snapshot()));

    private QueueReply Do(QueueCommand command)
    {
        var bytes = Replica.Encode(command);
        var reply = _one.Apply(bytes);
        _other.Apply(_one.Now, bytes);
        Assert.True(_one.LastReply.AsSpan().SequenceEqual(_other.LastReply));
        Assert.Equal((_one.Machine.Digest, _one.Machine.NextDue), (_other.Machine.Digest, _other.Machine.NextDue));
        return reply;
    }
}
