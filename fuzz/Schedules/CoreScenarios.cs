using System.Runtime.CompilerServices;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Fuzz.Schedules;

/// <summary>Several threads use the pool, the batcher and the semaphore that all of Wetware builds on.</summary>
internal static class CoreScenarios
{
    private static readonly ObjectPool<StrongBox<int>> s_pool = new(countMax: 64);

    /// <summary>
    /// No object has two owners. Each thread rents more objects than its thread-local cache holds, so that the threads exchange some
    /// through the shared pool.
    /// </summary>
    public static Task PoolAsync() => InParallelAsync(2, static _ =>
        {
            var items = Enumerable.Range(0, 40).Select(static _ => s_pool.TryRent() ?? new()).ToList();
            items.ForEach(static item => Invariant.Check(Interlocked.Exchange(ref item.Value, 1) == 0, "an object has one owner"));
            items.ForEach(static item => item.Value = 0);
            items.ForEach(s_pool.Return);
            return Task.CompletedTask;
        });

    /// <summary>Each request is sent once, and those of one caller in order.</summary>
    public static Task BatcherAsync()
    {
        var batcher = new Numbering();
        return InParallelAsync(2, async _ =>
        {
            var numbers = await Task.WhenAll(batcher.SendAsync(), batcher.SendAsync());
            Invariant.Check(numbers[0] < numbers[1], "requests keep their order");
        });
    }

    /// <summary>A waiter is canceled at the moment when it gets the semaphore. The capacity holds, and none of it is lost.</summary>
    public static async Task SemaphoreAsync()
    {
        using var stop = new CancellationTokenSource();
        var (semaphore, holders) = (new FairSemaphore<int>(capacity: 1, holdersPerKey: 1), 0);
        await Task.WhenAll(Task.Run(stop.Cancel, CancellationToken.None), InParallelAsync(3, async caller =>
            {
                var job = await Task.WhenAny(semaphore.RunAsync(caller % 2, HoldAsync, caller == 0 ? default : stop.Token));
                Invariant.Check(job.IsCanceled || await job == 1, "one caller holds the semaphore");
            }));
        Invariant.Check(semaphore.TryAcquire(0), "the semaphore is free at the end");

        async Task<int> HoldAsync()
        {
            var count = Interlocked.Increment(ref holders);
            await Task.Yield();
            Interlocked.Decrement(ref holders);
            return count;
        }
    }

    private static Task InParallelAsync(int count, Func<int, Task> work) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(number => Task.Run(() => work(number))));

    private sealed class Numbering() : Batcher<TaskCompletionSource<int>>(isOrdered: true)
    {
        private int _sent;

        public Task<int> SendAsync()
        {
            var request = new TaskCompletionSource<int>();
            Add(request);
            return request.Task;
        }

        protected override bool AllowsBatch(int inFlight, bool hasCompleted) => inFlight < 2;

        protected override async ValueTask StartAsync(List<TaskCompletionSource<int>> batch)
        {
            await Task.Yield();
            batch.ForEach(request => request.SetResult(++_sent));
            Recycle(batch);
            ThreadPool.QueueUserWorkItem(_ => Complete());
        }
    }
}
