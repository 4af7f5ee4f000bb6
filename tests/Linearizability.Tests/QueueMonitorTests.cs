using System.Collections.Immutable;
using Wetware.Fuzz.Programs;
using Wetware.Linearizability.Engine;
using Wetware.Linearizability.Monitors;
using Wetware.Testing;

namespace Wetware.Linearizability.Tests;

/// <summary>Compares the queue monitor with the search, on all small histories and on random ones with open operations.</summary>
public sealed class QueueMonitorTests
{
    [Fact]
    [Medium]
    public void AgreesWithTheSearchOnSmallHistories()
    {
        var random = new Random((int)(Property.Seed() & int.MaxValue));
        var checker = new PartitionChecker<ImmutableArray<long>, QueueCall<long>, object?>(Model.Queue<long>());
        var monitor = new QueueMonitor<long>(isOrdered: true);
        var verdicts = new int[3];
        for (var round = 0; round < 50_000; round++)
        {
            var history = Draw(random, 1 + random.Next(7));
            var searched = checker.Search(history, Budget.Unlimited);
            Assert.Equal(searched, monitor.Check(history, [], Budget.Unlimited));
            verdicts[(int)searched]++;
        }

        Assert.True(verdicts[1] > 1000 && verdicts[2] > 1000, "both verdicts occur");
    }

    [Theory]
    [InlineData(1, true, 5)]
    [InlineData(2, true, 35)]
    [InlineData(3, true, 0)]
    [InlineData(4, true, 0)]
    [InlineData(5, true, 0)]
    [InlineData(6, false, 0)]
    [Long]
    public void AgreesWithTheSearchOnEveryHistoryOfSoManyOperations(int operations, bool hasNonsense, int expected)
    {
        var checker = new PartitionChecker<ImmutableArray<long>, QueueCall<long>, object?>(Model.Queue<long>());
        var monitor = new QueueMonitor<long>(isOrdered: true);
        var verdicts = new long[3];
        QueueHistories.Each(operations, hasNonsense, history =>
        {
            var searched = checker.Search(history, Budget.Unlimited);
            if (searched != monitor.Check(history, [], Budget.Unlimited))
            {
                Assert.Fail($"search says {searched}: {string.Join("; ", history)}");
            }

            verdicts[(int)searched]++;
        });

        Assert.True(verdicts[1] > 0 && verdicts[2] > 0 && verdicts[0] == 0);
        Assert.True(expected == 0 || verdicts.Sum() == expected, $"{verdicts.Sum()} histories");
    }

    private static Operation<QueueCall<long>, object?>[] Draw(Random random, int count)
    {
        var values = Enumerable.Range(0, count).OrderBy(_ => random.Next()).ToArray();
        var (enqueued, dequeued) = (0, 0);
        var history = new Operation<QueueCall<long>, object?>[count];
        for (var i = 0; i < count; i++)
        {
            var (call, output) = random.Next(5) switch
            {
                0 or 1 => (QueueCall<long>.Enqueue(enqueued++), null),
                2 or 3 => (QueueCall<long>.Dequeue(), (object?)values[dequeued++]),
                _ => (QueueCall<long>.Dequeue(), null),
            };
            var (invoked, outcome) = (random.Next(2 * count), random.Next(8) == 0 ? CallOutcome.Unknown : CallOutcome.Known);
            history[i] = new(i, call, output, invoked, invoked + random.Next(count), outcome);
        }

        return history;
    }
}
