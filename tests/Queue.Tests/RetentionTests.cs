using Wetware.Core;
using Wetware.Protocol.Queues;
using Property = Wetware.Testing.Property;

namespace Wetware.Queue.Tests;

/// <summary>Messages leave a queue that keeps them for a time, and can be found by their time until then.</summary>
public sealed class RetentionTests
{
    /// <summary>
    /// The largest error of a publication time, in milliseconds. A queue records these times in spans, each of which covers at most a
    /// second or a hundredth of its age.
    /// </summary>
    private static ulong Error(ulong time) => 1_000 + (time / 100);

    [Fact]
    public void A_queue_that_one_command_cannot_bring_back_to_its_limit_is_due_at_once()
    {
        const int Count = QueueLimits.PurgeCountMax + 1024;
        var replica = new Replica { Now = 1000 };
        var queue = replica.Queue("log", new QueueOptions { BytesMax = Count, DropsOldest = true });
        for (var i = 0; i < Count; i += 1024)
        {
            replica.Do(QueueCommand.Transact([.. Enumerable.Repeat(QueueOperation.Enqueue(queue, new byte[1]), 1024)]));
        }

        replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(queue, new byte[Count])));
        Assert.Equal(replica.Now, replica.Machine.NextDue);
        replica.Do(QueueCommand.Tick);
        Assert.Equal((1UL, 0UL), (replica.Stats(queue).Ready, replica.Machine.NextDue));
    }

    [Fact]
    public void Messages_are_kept_for_their_time_and_little_longer()
    {
        var random = new Prng(Property.Seed());
        var retention = random.Between(2_000, 4_000_000) is var time ? (ulong)time : 0;
        var replica = new Replica { Now = 10_000_000 };
        var queue = replica.Queue("log", new QueueOptions { RetentionMilliseconds = retention });
        var published = new List<ulong>();
        for (var step = 0; step < 3_000; step++)
        {
            replica.Now += (ulong)random.Between(0, random.Chance(0.01) ? (int)retention : (int)retention / 200);
            replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(queue, BitConverter.GetBytes(replica.Now))));
            published.Add(replica.Now);
            if (random.Chance(0.01))
            {
                replica.Reincarnate();
            }

            // The leader sends a command when the next message is due. So a queue without traffic gets rid of its messages too.
            Assert.True(replica.Machine.NextDue > 0);
            var oldest = replica.Ask(QueueQuery.Scan(queue, 0, 1)).Entries[0].Offset;
            var required = (ulong)published.FindIndex(at => at + retention > replica.Now);
            Assert.True(oldest <= required, $"message {required} was removed too early");
            Assert.True(published[(int)oldest] + retention + Error(retention) >= replica.Now, $"message {oldest} was kept too long");

            var since = replica.Now - (ulong)random.Between(0, (int)retention);
            var found = replica.Ask(QueueQuery.Scan(queue, 0, 1, since: since)).Entries[0].Offset;
            var first = (ulong)published.FindIndex(at => at >= since);
            Assert.True(found <= Math.Max(first, oldest), "the scan has missed a message");
            Assert.True(
                published[(int)found] + Error(replica.Now - published[(int)found]) >= since || found == oldest,
                "the scan has started too early"
            );
        }

        for (var tick = 0; replica.Machine.NextDue > 0; tick++)
        {
            Assert.True(tick < 5_000, "the last messages stay");
            replica.Now = Math.Max(replica.Now, replica.Machine.NextDue);
            replica.Do(QueueCommand.Tick);
        }

        Assert.Equal((0UL, 3_000UL), (replica.Stats(queue).Ready, replica.Stats(queue).Dropped));
    }

    [Fact]
    public void A_scan_of_removed_messages_continues_behind_them()
    {
        var replica = new Replica();
        var queue = replica.Queue("emptied");
        for (var i = 0; i < 3; i++)
        {
            replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(queue, new byte[1])));
        }

        replica.Do(QueueCommand.Purge(queue, 3));
        Assert.Equal((0, 3UL), replica.Ask(QueueQuery.Scan(queue, 0, 10)) is var page ? (page.Entries.Count, page.Next) : default);
    }

    [Fact]
    public void Dead_messages_move_with_their_headers_and_stay_while_there_is_no_room()
    {
        var replica = new Replica();
        var jobs = replica.Queue("jobs", new QueueOptions(AttemptsMax: 1) { DeadLetters = "failed" });
        for (var i = 0; i < 3; i++)
        {
            replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(jobs, new byte[] { 7 }) with { Headers = new byte[5], Priority = 3 }));
        }

        Fail();
        Assert.Equal((2UL, 1UL), (replica.Stats(jobs).Ready, replica.Stats(jobs).Dead));

        var failed = replica.Queue("failed", new QueueOptions(MessagesMax: 1));
        Fail();
        Fail();
        Assert.Equal((0UL, 2UL, 1UL), (replica.Stats(jobs).Ready, replica.Stats(jobs).Dead, replica.Stats(jobs).Dropped));
        var letter = Assert.Single(replica.Lease(failed));
        Assert.Equal((1, 5, 3), (letter.Payload.Length, letter.Headers.Length, letter.Priority));

        void Fail() => replica.Do(QueueCommand.Transact(QueueOperation.Nack(jobs, replica.Lease(jobs)[0].Token)));
    }
}
