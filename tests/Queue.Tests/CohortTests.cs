using System.Numerics;
using FsCheck.Fluent;
using Wetware.Protocol.Queues;
using Wetware.Queue.Messages;
using Property = Wetware.Testing.Property;

namespace Wetware.Queue.Tests;

/// <summary>The search for poison messages among the leases of crashed consumers.</summary>
public class CohortTests
{
    private const uint Visibility = 1_000;

    [Fact]
    public void Each_poison_message_costs_a_logarithmic_number_of_rounds_and_only_those_die() =>
        Property.Check(
            from suspects in Gen.OneOf(Gen.Choose(2, 20), Gen.Choose(2, QueueLimits.LeaseCountMax))
            from count in Gen.Choose(0, 4)
            from poison in Gen.Choose(0, suspects - 1).ArrayOf(count)
            from attempts in Gen.Choose(1, 3)
            from isRestartQuick in Gen.Elements(true, false)
            select new Incident(suspects, [.. poison.Distinct().Order().Select(offset => (ulong)offset)], attempts, isRestartQuick),
            incident =>
            {
                var (rounds, crashes) = Search(incident, level: 10);
                var log = BitOperations.Log2((uint)incident.Suspects) + 1;
                Assert.InRange(rounds, 1, log + 1 + (incident.Poison.Length * ((2 * log) + incident.Attempts)));
                Assert.InRange(crashes, 0, incident.Poison.Length * (log - 1 + incident.Attempts));
            },
            cases: 60
        );

    /// <summary>Cohorts of 128 down to 1 crash, and 7 others are their second halves. The other 128 suspects take 8 cohorts.</summary>
    [Theory]
    [InlineData(9, 256, 1)]
    [InlineData(10, 8 + 7 + 8, 8)]
    public void One_poison_message_among_256_is_found(int level, int rounds, int crashes) =>
        Assert.Equal((rounds, crashes), Search(new(Suspects: 256, Poison: [200], Attempts: 1, IsRestartQuick: true), level));

    [Theory]
    [InlineData(10, false, 0u, false)]
    [InlineData(10, true, 1u, false)]
    [InlineData(10, true, 0u, true)]
    [InlineData(9, false, 0u, true)]
    public void A_suspect_whose_handler_has_survived_is_cleared_until_its_next_expiry(int level, bool givesBack, uint delay, bool isSuspect)
    {
        var replica = new Replica();
        var queue = Crashed(replica, level, suspects: 1, attempts: 0);
        replica.Do(QueueCommand.Transact(QueueOperation.Nack(queue, Lease(replica, queue)[0].Token, delay, givesBack)));
        replica.Now += delay;
        Assert.Equal(isSuspect, Lease(replica, queue)[0].IsAlone);
        replica.Now += Visibility;
        Assert.True(Lease(replica, queue)[0].IsAlone);
    }

    [Theory]
    [InlineData(7u, 5u, DeliveryCount.Unhalved, DeliveryCount.Unhalved)]
    [InlineData(1u << 28, (1u << 25) - 1, 1, 1)]
    [InlineData(1u << 28, 1u << 25, 1, 0)]
    [InlineData(1u << 29, 5u, 1, 0)]
    public void Halvings_never_disturb_the_attempts(uint lease, uint attempts, byte halvings, byte kept)
    {
        var tries = new DeliveryCount(lease, attempts, LeaseMark.Suspect, Halvings: halvings);
        Assert.Equal(tries with { Halvings = kept }, DeliveryCount.Unpack(lease, tries.Packed));
    }

    /// <summary>Consumes the suspects while others publish. Returns the numbers of cohorts, and of those that crashed their consumer.</summary>
    private static (int Rounds, int Crashes) Search(Incident incident, int level)
    {
        var replica = new Replica();
        var queue = Crashed(replica, level, incident.Suspects, incident.Attempts);
        var (rounds, crashes) = (0, 0);
        while (replica.Stats(queue) is var stats && stats.Ready + stats.Leased > 0)
        {
            var leased = Lease(replica, queue);
            var isCohort = leased.Any(static message => message.IsAlone);
            Assert.All(leased, message => Assert.Equal(isCohort, message.Token.Offset < (ulong)incident.Suspects));
            if (isCohort)
            {
                Assert.True(++rounds <= 2 * QueueLimits.LeaseCountMax);
                replica.Do(QueueCommand.Transact(QueueOperation.Enqueue(queue, default)));
            }

            if (leased.Count == 0)
            {
                replica.Now += Visibility;
            }
            else if (leased.Any(message => incident.Poison.Contains(message.Token.Offset)))
            {
                crashes++;
                replica.Now += incident.IsRestartQuick ? 1 : Visibility;
                replica.Do(QueueCommand.Tick);
                replica.Reincarnate();
            }
            else
            {
                Assert.All(leased, static message => Assert.Equal(1u, message.Attempts));
                replica.Do(QueueCommand.Transact([.. leased.Select(message => QueueOperation.Ack(queue, message.Token))]));
            }
        }

        var dead = replica.Ask(QueueQuery.Scan(queue, 0, 100)).Entries;
        Assert.Equal(incident.Poison.Select(offset => (offset, (uint)incident.Attempts)), dead.Select(one => (one.Offset, one.Attempts)));
        return (rounds, crashes);
    }

    /// <summary>Fills a queue with messages that two consumers have lost.</summary>
    private static QueueId Crashed(Replica replica, int level, int suspects, int attempts)
    {
        replica.Do(QueueCommand.RaiseLevel(level));
        var queue = replica.Queue("jobs", new(AttemptsMax: (uint)attempts));
        replica.Do(QueueCommand.Transact([.. Enumerable.Repeat(QueueOperation.Enqueue(queue, default), suspects)]));
        for (var crash = 0; crash < 2; crash++)
        {
            Assert.Equal(suspects, Lease(replica, queue).Count);
            replica.Now += Visibility;
            while (replica.Stats(queue).Leased > 0)
            {
                replica.Do(QueueCommand.Tick);
            }
        }

        return queue;
    }

    private static IReadOnlyList<LeasedMessage> Lease(Replica replica, QueueId queue) =>
        replica.Do(QueueCommand.Lease(queue, QueueLimits.LeaseCountMax, Visibility) with { Sharing = LeaseSharing.Idle }).Messages;

    /// <param name="Suspects">The number of messages that two consumers have lost.</param>
    /// <param name="Poison">The offsets of those that crash their consumer.</param>
    /// <param name="Attempts">The queue's limit on attempts.</param>
    /// <param name="IsRestartQuick">Whether the next consumer starts before the leases of a crashed one expire.</param>
    private sealed record Incident(int Suspects, ulong[] Poison, int Attempts, bool IsRestartQuick)
    {
        public override string ToString() => $"{(Suspects, Attempts, IsRestartQuick)} with the poison at {string.Join(", ", Poison)}";
    }
}
