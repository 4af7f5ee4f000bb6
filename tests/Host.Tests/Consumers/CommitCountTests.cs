using Wetware.Client;
using Wetware.Protocol.Queues;
using Wetware.Testing;
using Wetware.Testing.Deterministic.Os;

namespace Wetware.Host.Tests.Consumers;

/// <summary>The log entries of a message at a light load, and the acks that must not wait. All times are virtual.</summary>
[Simulated]
[NeedsVirtualTime]
public sealed class CommitCountTests
{
    private const int Count = 100;

    public enum Load
    {
        Local,
        Partitioned,
        Transactions,
        Remote,
        Grouped,
        Loop,
        CompletingLoop,
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Load.Local, 1)]
    [InlineData(Load.Transactions, 1)]
    [InlineData(Load.Partitioned, 1)]
    [InlineData(Load.Remote, 2)]
    [InlineData(Load.Grouped, 2)]
    [InlineData(Load.Loop, 2)]
    [InlineData(Load.CompletingLoop, 1)]
    public async Task A_message_costs_so_many_entries(Load load, int entries)
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Stop);
        var queues = cluster.Nodes[0].Session.Queues;
        var partitions = load == Load.Partitioned ? 3 : 1;
        var consumed = await queues.OpenPartitionedAsync("work", partitions, default, Stop);
        var published = load == Load.Remote ? await cluster.Session.Queues.OpenPartitionedAsync("work", 1, default, Stop) : consumed;
        using var done = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var handled = 0;
        var consuming = load is Load.Loop or Load.CompletingLoop ? LoopAsync() : consumed.ProcessAsync(HandleAsync, null, done.Token);
        await PublishAsync();
        var before = await AppliedAsync(cluster);
        await PublishAsync();

        // After a simulated stall, two messages can share an entry.
        Assert.InRange(await AppliedAsync(cluster) - before, (ulong)(entries * Count) - 5, (ulong)(entries * Count) + 5);
        Assert.Equal(2 * Count, handled);
        await done.CancelAsync();
        await consuming.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        async Task PublishAsync()
        {
            for (var i = 0; i < Count; i++)
            {
                if (load == Load.Transactions)
                {
                    await queues
                        .Transaction()
                        .Put($"order/{i}", new byte[1])
                        .Publish(consumed.Partitions[0], new byte[1])
                        .CommitAsync(Stop);
                }
                else
                {
                    await published.PublishAsync(new byte[1], new() { Group = load == Load.Grouped ? "customer" : null }, Stop);
                }

                await Task.Delay(20, Stop);
            }
        }

        ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            handled++;
            return default;
        }

        async Task LoopAsync()
        {
            await foreach (var lease in consumed.ConsumeAsync(null, done.Token))
            {
                handled++;
                if (load == Load.CompletingLoop)
                {
                    lease.Complete();
                }
                else
                {
                    await lease.AckAsync(Stop);
                }
            }
        }
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1_000, false)]
    [InlineData(1, true)]
    public async Task Only_an_ack_that_frees_a_limit_goes_at_once_and_any_goes_soon(int messagesMax, bool goesAtOnce)
    {
        // A simulated stall of a thread would be as long as the times that this test tells apart.
        Kernel.Current.HasExactTimers = true;
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Stop);
        var options = messagesMax > 0 ? new QueueOptions(MessagesMax: (ulong)messagesMax) : default;
        var queue = await cluster.Session.Queues.OpenAsync("work", options, Stop);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var handled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var processing = queue.ProcessAsync(HandleAsync, null, done.Token);
        await queue.PublishAsync(new byte[1], default, Stop);
        await handled.Task.WaitAsync(Stop);

        await Task.Delay(20, Stop);
        Assert.Equal(goesAtOnce ? 1UL : 0, (await queue.StatsAsync(Stop)).Acked);
        await Task.Delay(50, Stop);
        Assert.Equal(1UL, (await queue.StatsAsync(Stop)).Acked);
        await done.CancelAsync();
        await processing;

        ValueTask HandleAsync(QueueMessage message, CancellationToken lost)
        {
            handled.SetResult();
            return default;
        }
    }

    [Fact]
    public async Task A_busy_copy_leaves_what_it_publishes_to_an_idle_one()
    {
        await using var cluster = await TestCluster.StartAsync(3, cancellationToken: Stop);
        var queues = await Task.WhenAll(cluster.Nodes.Select(static node => node.Session.Queues.OpenAsync("work", default, Stop)));
        using var done = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var started = new List<int>();
        var processing = Task.WhenAll(queues.Select((queue, i) => queue.ProcessAsync((_, lost) => HandleAsync(i, lost), null, done.Token)));
        await Task.Delay(500, Stop);
        for (var i = 1; i <= queues.Length; i++)
        {
            await queues[1].PublishAsync(new byte[1], default, Stop);
            await Task.Delay(30, Stop);
            Assert.Equal(i, started.Count);
        }

        Assert.Equal(1, started[0]);
        await done.CancelAsync();
        await processing;

        async ValueTask HandleAsync(int copy, CancellationToken lost)
        {
            started.Add(copy);
            await Task.Delay(2_000, lost);
        }
    }

    private static async Task<ulong> AppliedAsync(TestCluster cluster) =>
        (await cluster.Session.Members.ListAsync(Stop)).Max(static member => member.Match.Value);
}
