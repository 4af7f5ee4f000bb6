using System.Collections.Concurrent;
using FsCheck.Fluent;

namespace Wetware.Linearizability.Tests;

/// <summary>The tests that need real threads to overlap, or interrupt them after a real time, are long.</summary>
public sealed class FuzzerTests
{
    private static readonly FuzzOptions Few = new()
    {
        Programs = 10,
        Runs = 3,
        Seed = 1,
        ReportFolder = null,
        ShrinkTimeout = TimeSpan.FromMinutes(1),
    };

    private static readonly FsCheck.Arbitrary<QueueCall<int>> Calls = Gen.OneOf(
            Gen.Choose(1, 9).Select(QueueCall<int>.Enqueue),
            Gen.Constant(QueueCall<int>.Dequeue())
        )
        .ToArbitrary();

    [Fact]
    [Long]
    public void A_correct_queue_passes() =>
        Model
            .Queue<int>()
            .Fuzz(
                Calls,
                () => new ConcurrentQueue<int>(),
                (queue, call) =>
                {
                    if (call.Verb == Verb.Enqueue)
                    {
                        queue.Enqueue(call.Value);
                        return null;
                    }

                    // On one core, calls overlap only if they give it up.
                    Thread.Yield();
                    return queue.TryDequeue(out var value) ? value : null;
                },
                Few
            );

    [Fact]
    public void A_stack_is_no_queue_and_the_seed_replays_the_report()
    {
        var folder = Directory.CreateTempSubdirectory();
        try
        {
            var options = Few with { Programs = 100, ClientsMax = 1, Runs = 1 };
            var failure = Assert.Throws<LinearizabilityException>(() => Run(options));
            Assert.Equal((3, 1UL), (failure.Calls, failure.Seed!.Value));
            Assert.Equal(failure.Message, Assert.Throws<LinearizabilityException>(() => Run(options)).Message);
            var withPage = Assert.Throws<LinearizabilityException>(() => Run(options with { ReportFolder = folder.FullName }));
            Assert.Contains(Assert.Single(folder.GetFiles()).FullName, withPage.Message, StringComparison.Ordinal);
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        static void Run(FuzzOptions options) =>
            Model
                .Queue<int>()
                .Fuzz(
                    Calls,
                    () => new Stack<int>(),
                    (stack, call) =>
                    {
                        if (call.Verb == Verb.Enqueue)
                        {
                            stack.Push(call.Value);
                            return null;
                        }

                        return stack.TryPop(out var value) ? value : null;
                    },
                    options
                );
    }

    [Fact]
    public async Task An_exception_is_a_bug_unless_it_is_given_an_outcome()
    {
        var failure = await Assert.ThrowsAsync<LinearizabilityException>(() => RunAsync(Few));
        Assert.Equal(1, failure.Calls);
        Assert.IsType<TimeoutException>(failure.InnerException);
        await RunAsync(Few with { ClientsMax = 1, OutcomeOf = _ => CallOutcome.Failed });

        static Task RunAsync(FuzzOptions options) =>
            Model
                .Queue<int>()
                .FuzzAsync(
                    Calls,
                    () => Task.FromResult(0),
                    (_, call) => call.Verb == Verb.Enqueue ? throw new TimeoutException() : Task.FromResult<object?>(null),
                    options
                );
    }

    [Fact]
    public void A_test_in_which_every_call_fails_does_not_pass() =>
        Assert.Throws<LinearizabilityException>(() =>
            Model.Queue<int>().Fuzz(Calls, () => 0, (_, _) => throw new IOException(), Few with { OutcomeOf = _ => CallOutcome.Unknown })
        );

    [Fact]
    [Long]
    public void A_call_that_the_model_lets_block_is_no_deadlock()
    {
        var model = Model.Nondeterministic<int, bool, bool>(0, (count, waits) =>
            waits && count == 0 ? [] : [(count + (waits ? -1 : 1), true)]
        );
        FuzzSummary? summary = null;
        model.Fuzz(
            Gen.Elements(true, false).ToArbitrary(),
            () => new SemaphoreSlim(0),
            (semaphore, waits) => waits ? semaphore.Wait(Timeout.Infinite) : semaphore.Release() >= 0,
            Few with
            {
                OnPassed = passed => summary = passed,
            }
        );
        Assert.NotEqual(0, summary!.Calls.Unknown);
    }

    [Fact]
    [Long]
    public async Task A_deadlock_is_reported()
    {
        var (never, options) = (new TaskCompletionSource<object?>(), Few with { RunTimeout = TimeSpan.FromMilliseconds(20) });
        var model = Model.Queue<int>();
        var blocked = Assert.Throws<LinearizabilityException>(() => model.Fuzz(Calls, () => 0, (_, _) => never.Task.Result, options));
        var waiting = await Assert.ThrowsAsync<LinearizabilityException>(() =>
            model.FuzzAsync(Calls, () => Task.FromResult(0), (_, _) => never.Task, options)
        );
        never.SetResult(null);
        Assert.All([blocked, waiting], failure => Assert.Contains("did not end", failure.Message, StringComparison.Ordinal));
    }
}
