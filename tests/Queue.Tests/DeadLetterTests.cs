using Wetware.Protocol.Queues;

namespace Wetware.Queue.Tests;

/// <summary>Which messages die when leases expire, and what they keep.</summary>
public class DeadLetterTests
{
    private readonly Replica _replica = new();

    [Theory]
    [InlineData(1u, 0)]
    [InlineData(1u, 3)]
    [InlineData(3u, 7)]
    public void A_message_that_kills_its_consumers_dies_and_its_neighbours_do_not(uint attempts, byte poison)
    {
        var queue = Filled(new(AttemptsMax: attempts), count: 8);
        var crashes = 0u;
        while (Lease(queue, LeaseSharing.Batch).Messages is [_, ..] batch)
        {
            if (batch.Any(message => message.Payload.Span[0] == poison))
            {
                (crashes, _replica.Now) = (crashes + 1, _replica.Now + 1_000);
                _replica.Reincarnate();
            }
            else
            {
                _replica.Do(QueueCommand.Transact(QueueOperation.Ack(queue, Assert.Single(batch).Token)));
            }
        }

        var letter = Assert.Single(_replica.Ask(QueueQuery.Scan(queue, 0, 10)).Entries).DeadLetter!;
        Assert.Equal(("jobs", poison, attempts, "the lease expired"), (letter.Queue, letter.Offset, letter.Attempts, letter.Error));
        Assert.Equal((attempts + 1, 7UL), (crashes, _replica.Stats(queue).Acked));
    }

    [Fact]
    public void A_busy_consumer_is_told_that_the_next_message_needs_an_idle_one()
    {
        var queue = Filled(default, count: 2);
        Lease(queue, LeaseSharing.Idle);
        _replica.Now += 1_000;
        Assert.True(Lease(queue, LeaseSharing.Busy) is { NeedsIdleConsumer: true, Messages: [] });
        Assert.True(Lease(queue, LeaseSharing.Idle).Messages is [{ IsAlone: true, Attempts: 1, Token.Lease: 2 }]);
    }

    [Fact]
    public void A_long_error_is_cut_between_characters()
    {
        var queue = Filled(new(AttemptsMax: 1), count: 1);
        var nack = QueueOperation.Nack(queue, _replica.Lease(queue)[0].Token) with { Error = new string('€', 1_000) };
        _replica.Do(QueueCommand.Transact(nack));
        Assert.Equal(
            new string('€', QueueLimits.ErrorBytesMax / 3),
            _replica.Ask(QueueQuery.Scan(queue, 0, 1)).Entries[0].DeadLetter!.Error
        );
    }

    [Fact]
    public void A_repeated_redrive_gets_its_first_reply_and_moves_nothing()
    {
        const int Count = QueueLimits.RedriveCountMax;
        var (letters, queue) = (_replica.Queue("letters"), Filled(new(AttemptsMax: 1) { DeadLetters = "letters" }, Count));
        _replica.Do(QueueCommand.Transact([.. _replica.Lease(queue, Count).Select(one => QueueOperation.Nack(queue, one.Token))]));
        var session = _replica.Do(QueueCommand.OpenSession).Session;
        var redrive = QueueCommand.Redrive(letters, queue, [.. Enumerable.Range(0, Count).Select(i => (ulong)i)]);

        Assert.Equal(_replica.Do(redrive, session, 1).Outcomes, _replica.Do(redrive, session, 1).Outcomes);
        Assert.All(_replica.Do(redrive, session, 2).Outcomes, result => Assert.Equal(OperationOutcome.Absent, result.Outcome));
        Assert.Equal((Count, 0), ((int)_replica.Stats(queue).Ready, (int)_replica.Stats(letters).Open));
    }

    private QueueReply Lease(QueueId queue, LeaseSharing sharing) =>
        _replica.Do(QueueCommand.Lease(queue, 8, 1_000) with { Sharing = sharing });

    private QueueId Filled(QueueOptions options, int count)
    {
        _replica.Do(QueueCommand.RaiseLevel(2));
        var queue = _replica.Queue("jobs", options);
        _replica.Do(QueueCommand.Transact([.. Enumerable.Range(0, count).Select(i => QueueOperation.Enqueue(queue, new[] { (byte)i }))]));
        return queue;
    }
}
