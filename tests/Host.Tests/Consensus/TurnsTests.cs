using Wetware.Host.Consensus;
using Wetware.Host.Services.Queues;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Host.Tests.Consensus;

/// <summary>
/// The guarantees for a loop's turns (iterations), independently of the thread that runs them. Not simulated, because the simulator runs
/// only one thread at a time.
/// </summary>
public sealed class TurnsTests
{
    private const int Posters = 6;
    private const int PostsEach = 5_000;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(120);

    private static CancellationToken Limit => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Turns_never_overlap_and_events_of_one_thread_keep_their_order()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        var loop = cluster.Nodes[0].Consensus.Loop;
        var (inside, overlaps, disorder, taken) = (0, 0, 0, 0);
        var last = new int[Posters];
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        void Take(int poster, int number)
        {
            overlaps += Interlocked.Exchange(ref inside, 1);
            disorder += last[poster] == number - 1 ? 0 : 1;
            last[poster] = number;
            Volatile.Write(ref inside, 0);
            if (++taken == Posters * PostsEach)
            {
                done.SetResult();
            }
        }

        var posting = Enumerable
            .Range(0, Posters)
            .Select(poster =>
                Task.Factory.StartNew(
                    () =>
                    {
                        for (var number = 1; number <= PostsEach; number++)
                        {
                            var each = number;
                            Assert.True(
                                loop.Post(new RaftEvent(RaftEventKind.Call, GroupInfo.First) { Subject = () => Take(poster, each) })
                            );
                        }
                    },
                    Limit,
                    TaskCreationOptions.LongRunning,
                    TaskScheduler.Default
                )
            )
            .ToArray();
        await Task.WhenAll(posting).WaitAsync(s_patience, Limit);
        await done.Task.WaitAsync(s_patience, Limit);
        Assert.Equal((0, 0), (overlaps, disorder));
    }

    [Fact]
    public async Task Concurrent_proposals_each_get_the_outcome_of_their_own_entry()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        var loop = cluster.Nodes[0].Consensus.Loop;
        var outcomes = await Task.WhenAll(Enumerable.Range(0, 500).Select(_ => ProposeAsync(loop).AsTask()));
        Assert.All(outcomes, static outcome => Assert.Equal(OutcomeKind.Committed, outcome.Kind));
        Assert.Distinct(outcomes.Select(static outcome => outcome.Index));
    }

    [Fact]
    public async Task A_caller_that_blocks_after_a_proposal_does_not_block_the_loop()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        var loop = cluster.Nodes[0].Consensus.Loop;
        using var free = new ManualResetEventSlim();
        var isBlocking = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        async Task BlockAfterAsync()
        {
            await ProposeAsync(loop).ConfigureAwait(false);
            isBlocking.SetResult();
            Assert.True(free.Wait(s_patience, Limit));
        }

        var blocked = Task.Run(BlockAfterAsync, Limit);
        await isBlocking.Task.WaitAsync(s_patience, Limit);
        for (var i = 0; i < 100; i++)
        {
            Assert.Equal(OutcomeKind.Committed, (await ProposeAsync(loop).AsTask().WaitAsync(s_patience, Limit)).Kind);
        }

        free.Set();
        await blocked.WaitAsync(s_patience, Limit);
    }

    [Fact]
    public async Task A_loop_can_be_stopped_by_a_caller_that_waited_for_it()
    {
        await using var cluster = await TestCluster.StartAsync(cancellationToken: Limit);
        var loop = cluster.Nodes[0].Consensus.Loop;
        async Task EndAsync()
        {
            for (var i = 0; i < 20; i++)
            {
                await ProposeAsync(loop).ConfigureAwait(false);
            }

            loop.Dispose();
        }

        await Task.Run(EndAsync, Limit).WaitAsync(s_patience, Limit);
        Assert.Equal(OutcomeKind.Dropped, (await ProposeAsync(loop)).Kind);
        await loop.Ended.WaitAsync(s_patience, Limit);
    }

    private static ValueTask<Outcome> ProposeAsync(RaftLoop loop) =>
        loop.ProposeAsync(GroupInfo.First, GroupCalls.Encode(QueueCommand.Tick), s_patience);
}
