using System.Collections.Concurrent;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Queues;

public sealed class PartitionTests(QueueNode shared) : IClassFixture<QueueNode>
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    private QueueClient Queues => shared.Node.Session.Queues;

    [Fact]
    public async Task All_clients_agree_on_the_partitions_and_on_the_one_of_a_key()
    {
        var queue = await Queues.OpenPartitionedAsync("agreed", 4, new QueueOptions(Dedupe: true), Limit);
        var (found, keyed) = (await Queues.FindPartitionedAsync("agreed", Limit), new PublishOptions { Key = "key"u8.ToArray() });
        await queue.PublishAsync(default, keyed, Limit);
        Assert.Equal(PublishOutcome.Duplicate, (await found.PublishAsync(default, keyed, Limit)).Outcome);
        Assert.Equal(4, Enumerable.Range(0, 4).Select(_ => found.Choose()).Distinct().Count());
        var other = await Assert.ThrowsAsync<WetwareException>(() => Queues.OpenPartitionedAsync("agreed", 3, default, Limit));
        Assert.Equal(FailureReason.Conflict, other.Reason);
    }

    [Fact]
    public async Task A_consumer_leaves_the_share_of_another_one_alone_until_that_one_is_silent()
    {
        var queue = await Queues.OpenPartitionedAsync("shares", 4, default, Limit);
        var other = "consumers/shares/" + new string('0', 32);
        await shared.Node.Session.Keys.PutAsync(other, default, default, Limit);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => queue.PublishAsync(default, default, Limit).AsTask()));
        await using var leases = queue.ConsumeAsync(null, Limit).GetAsyncEnumerator(Limit);
        Assert.Equal(["shares#2of4", "shares#4of4"], await NextTwoAsync());
        await shared.Node.Session.Keys.PutAsync(other, default, new PutOptions { TimeToLive = TimeSpan.FromMilliseconds(1) }, Limit);
        Assert.Equal(["shares#1of4", "shares#3of4"], await NextTwoAsync());

        async Task<HashSet<string>> NextTwoAsync() => [await NextAsync(), await NextAsync()];

        async Task<string> NextAsync()
        {
            Assert.True(await leases.MoveNextAsync().AsTask().WaitAsync(s_patience, Limit));
            await leases.Current.AckAsync(Limit);
            return leases.Current.Queue.Name;
        }
    }

    [Fact]
    public async Task While_consumers_come_and_go_each_group_arrives_once_and_in_order()
    {
        const int messages = 200;
        var queue = await Queues.OpenPartitionedAsync("moving", 5, new QueueOptions(AttemptsMax: 1), Limit);
        var (all, seen) = (Queues.Transaction(), new ConcurrentQueue<int>());
        for (var i = 0; i < messages; i++)
        {
            var options = new PublishOptions { Group = $"{i % 20}" };
            all.Publish(queue.Choose(options), new[] { (byte)i }, options);
        }

        await all.CommitAsync(Limit);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(Limit);
        done.CancelAfter(s_patience);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(ConsumeAsync(3), ConsumeAsync(7), ConsumeAsync(30)));
        Assert.Equal(Enumerable.Range(0, messages).OrderBy(static i => i % 20), seen.OrderBy(static i => i % 20));

        async Task ConsumeAsync(int each)
        {
            while (true)
            {
                await foreach (var lease in queue.ConsumeAsync(null, done.Token).Take(each))
                {
                    seen.Enqueue(lease.Payload.Span[0]);
                    await lease.AckAsync(Limit);
                    await (seen.Count == messages ? done.CancelAsync() : Task.CompletedTask);
                }
            }
        }
    }
}
