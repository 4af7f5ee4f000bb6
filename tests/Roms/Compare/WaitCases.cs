using System.Collections.Concurrent;
using System.Diagnostics;
using static Compare.Case;

namespace Compare;

/// <summary>Waits that need no other thread, and concurrent code.</summary>
internal static class WaitCases
{
    public static async Task RunAsync()
    {
        using var set = new ManualResetEvent(true);
        using var unset = new AutoResetEvent(false);
        using var mutex = new Mutex();
        using var semaphore = new Semaphore(1, 1);
        using var shared = new ReaderWriterLockSlim();
        using var items = new BlockingCollection<int> { 7 };
        Show(() => (set.WaitOne(), unset.WaitOne(0), WaitHandle.WaitAny([unset, set]), WaitHandle.WaitAll([unset, set], 0)));
        Show(() => (mutex.WaitOne(), mutex.WaitOne(), semaphore.WaitOne(), semaphore.WaitOne(0)));
        Show(() => (shared.TryEnterWriteLock(10), shared.IsWriteLockHeld));
        shared.ExitWriteLock();
        Show(() => (items.Take(), items.TryTake(out _)));
        Show(() => (SpinWait.SpinUntil(() => true, 10), SpinWait.SpinUntil(() => false, 0)));
        Show(() => Enumerable.Range(1, 1000).AsParallel().Where(number => number % 3 == 0).Sum());
        var sum = 0;
        Show(() => (Parallel.For(0, 100, number => Interlocked.Add(ref sum, number)).IsCompleted, sum));
        Do(() => Thread.Sleep(-2));
        var watch = Stopwatch.StartNew();
        Thread.Sleep(TimeSpan.FromMilliseconds(30));
        Show(() => watch.ElapsedMilliseconds >= 29);

        var local = new AsyncLocal<string> { Value = "flows" };
        Console.WriteLine(await Task.Run(() => local.Value));
        Console.WriteLine(await Task.Factory.StartNew(() => "long", default, TaskCreationOptions.LongRunning, TaskScheduler.Default));
        await Parallel.ForAsync(0, 10, async (number, stop) =>
        {
            await Task.Delay(1, stop);
            Interlocked.Add(ref sum, number);
        });
        Console.WriteLine(sum);
    }
}
