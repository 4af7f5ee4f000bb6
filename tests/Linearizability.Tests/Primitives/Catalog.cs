using System.Collections.Concurrent;
using System.Threading.Channels;
using Operations = System.Collections.Generic.Dictionary<string, System.Func<object?>>;

namespace Wetware.Linearizability.Tests.Primitives;

/// <summary>
/// The operations of each primitive that the scheduler controls. One that returns a task has its result when that ends. One whose name has a
/// plus races with the threads that it wakes, so it may have several outcomes.
/// </summary>
internal static class Catalog
{
    private const int Short = 2;

    public static Dictionary<string, Func<Operations>> All { get; } =
        new()
        {
            ["Monitor"] = () => OfMonitor(new()),
            ["Lock"] = () => OfLock(new()),
            ["Mutex"] = () => OfMutex(new()),
            ["SpinLock"] = () => OfSpinLock(new(enableThreadOwnerTracking: true)),
            ["ReaderWriterLockSlim"] = () => OfReaderWriter(new()),
            ["recursive ReaderWriterLockSlim"] = () => OfReaderWriter(new(LockRecursionPolicy.SupportsRecursion)),
            ["SemaphoreSlim"] = () => OfSemaphoreSlim(new(0, 2), new()),
            ["Semaphore"] = () => OfSemaphore(new(0, 2)),
            ["ManualResetEventSlim"] = () => OfEventSlim(new(), new()),
            ["ManualResetEvent"] = () => OfEvent(new ManualResetEvent(false)),
            ["AutoResetEvent"] = () => OfEvent(new AutoResetEvent(false)),
            ["several handles"] = () => OfHandles(new(false), new(false)),
            ["CountdownEvent"] = () => OfCountdown(new(2), new()),
            ["Barrier"] = () => OfBarrier(new(2)),
            ["Lazy"] = () => OfLazy(new()),
            ["Thread"] = () => OfThread(new()),
            ["Task"] = () => OfTask(new(), new()),
            ["work queue"] = () => OfWorkQueue(new(false)),
            ["BlockingCollection"] = () => OfBlockingCollection([with(1)], new()),
            ["Channel"] = () => OfChannel(Channel.CreateBounded<int>(1), new()),
            ["Timer"] = () => OfTimer(new(0), new()),
            ["Timers.Timer"] = () => OfComponentTimer(new(Short) { AutoReset = false }, new(0)),
            ["PeriodicTimer"] = () => OfPeriodicTimer(new(Timeout.InfiniteTimeSpan), new()),
            ["CancellationTokenSource"] = () => OfCancellation(new()),
        };

    private static Operations OfMonitor(object gate) =>
        new()
        {
            ["enter"] = Do(() => Monitor.Enter(gate)),
            ["try"] = () => Monitor.TryEnter(gate),
            ["enter briefly"] = () => Monitor.TryEnter(gate, Short),
            ["exit"] = Do(() => Monitor.Exit(gate)),
            ["wait"] = () => Locked(gate, () => Monitor.Wait(gate)),
            ["wait +"] = () => Monitor.Wait(gate),
            ["wait + briefly"] = () => Locked(gate, () => Monitor.Wait(gate, Short + Crew.Lateness)),
            ["pulse"] = Do(() => Monitor.Pulse(gate)),
            ["enter and pulse +"] = () => Locked(gate, Do(() => Crew.MayOutlastTimeouts(() => Monitor.Pulse(gate)))),
            ["enter and pulse all +"] = () => Locked(gate, Do(() => Crew.MayOutlastTimeouts(() => Monitor.PulseAll(gate)))),
        };

    private static Operations OfLock(Lock gate) =>
        new()
        {
            ["enter"] = Do(() => gate.Enter()),
            ["try"] = () => gate.TryEnter(),
            ["enter briefly"] = () => gate.TryEnter(Short),
            ["exit"] = Do(() => gate.Exit()),
            ["held"] = () => gate.IsHeldByCurrentThread,
            ["exit + try"] = () => Do(() => gate.Exit())() is not null && Crew.MayStall() && gate.TryEnter(),
        };

    private static Operations OfMutex(Mutex gate) =>
        new()
        {
            ["enter"] = () => gate.WaitOne(),
            ["try"] = () => gate.WaitOne(0),
            ["enter briefly"] = () => gate.WaitOne(Short),
            ["exit"] = Do(() => gate.ReleaseMutex()),
        };

    /// <summary>A real thread that has spun for a while mostly sleeps.</summary>
    private static Operations OfSpinLock(SpinLock gate) =>
        new()
        {
            ["enter"] = () => Enter(ref gate),
            ["try"] = () => Enter(ref gate, 0),
            ["enter briefly"] = () => Enter(ref gate, Short),
            ["exit"] = Do(() => gate.Exit()),
            ["exit without a barrier"] = Do(() => gate.Exit(useMemoryBarrier: false)),
            ["held"] = () => gate.IsHeld,
        };

    private static Operations OfReaderWriter(ReaderWriterLockSlim gate) =>
        new()
        {
            ["read"] = Do(() => gate.EnterReadLock()),
            ["upgradeable"] = Do(() => gate.EnterUpgradeableReadLock()),
            ["write"] = Do(() => gate.EnterWriteLock()),
            ["try to read"] = () => gate.TryEnterReadLock(0),
            ["write briefly"] = () => gate.TryEnterWriteLock(Short),
            ["exit"] = Do(() =>
                (
                    gate.IsWriteLockHeld ? () => gate.ExitWriteLock()
                    : gate.IsReadLockHeld ? () => gate.ExitReadLock()
                    : (Action)(() => gate.ExitUpgradeableReadLock())
                )()
            ),
        };

    private static Operations OfSemaphoreSlim(SemaphoreSlim semaphore, CancellationTokenSource stop) =>
        new()
        {
            ["wait"] = Do(() => semaphore.Wait()),
            ["wait async"] = () => semaphore.WaitAsync(),
            ["wait briefly"] = () => semaphore.Wait(Short),
            ["wait async briefly"] = () => semaphore.WaitAsync(Short),
            ["wait with a token"] = Do(() => semaphore.Wait(stop.Token)),
            ["cancel"] = Do(stop.Cancel),
            ["release"] = () => semaphore.Release(),
            ["release two"] = () => semaphore.Release(2),
        };

    private static Operations OfSemaphore(Semaphore semaphore) =>
        new()
        {
            ["wait"] = () => semaphore.WaitOne(),
            ["wait briefly"] = () => semaphore.WaitOne(Short),
            ["release"] = () => semaphore.Release(),
            ["release twice"] = () => $"{semaphore.Release(2)}/{semaphore.Release()}",
        };

    private static Operations OfEventSlim(ManualResetEventSlim signal, CancellationTokenSource stop) =>
        new()
        {
            ["wait"] = Do(() => signal.Wait()),
            ["wait briefly"] = () => signal.Wait(Short),
            ["wait with a token"] = Do(() => signal.Wait(stop.Token)),
            ["wait for its handle"] = () => signal.WaitHandle.WaitOne(),
            ["cancel"] = Do(stop.Cancel),
            ["set"] = Do(() => signal.Set()),
            ["reset"] = Do(signal.Reset),
        };

    private static Operations OfEvent(EventWaitHandle signal) =>
        new()
        {
            ["wait"] = () => signal.WaitOne(),
            ["wait briefly"] = () => signal.WaitOne(Short),
            ["set"] = () => signal.Set(),
            ["reset"] = () => signal.Reset(),
            ["set and reset"] = () => signal.Set() && signal.Reset(),
        };

    private static Operations OfHandles(AutoResetEvent first, AutoResetEvent second) =>
        new()
        {
            ["any"] = () => WaitHandle.WaitAny([first, second]),
            ["all"] = () => WaitHandle.WaitAll([first, second]),
            ["all briefly"] = () => WaitHandle.WaitAll([first, second], Short),
            ["set first"] = () => first.Set(),
            ["set second"] = () => second.Set(),
            ["signal and wait"] = () => WaitHandle.SignalAndWait(first, second),
        };

    private static Operations OfCountdown(CountdownEvent countdown, CancellationTokenSource stop) =>
        new()
        {
            ["wait"] = Do(() => countdown.Wait(stop.Token)),
            ["wait briefly"] = () => countdown.Wait(Short),
            ["cancel"] = Do(stop.Cancel),
            ["signal"] = () => countdown.Signal(),
            ["add"] = () => countdown.TryAddCount(),
            ["reset"] = Do(() => countdown.Reset(1)),
        };

    private static Operations OfBarrier(Barrier barrier) =>
        new()
        {
            ["arrive"] = Do(() => barrier.SignalAndWait()),
            ["arrive briefly"] = () => barrier.SignalAndWait(Short),
            ["add"] = () => barrier.AddParticipant(),
            ["remove"] = Do(() => barrier.RemoveParticipant()),
            ["phase"] = () => barrier.CurrentPhaseNumber,
        };

    private static Operations OfLazy(ManualResetEventSlim ready)
    {
        var calls = 0;
        var lazy = new Lazy<int>(() => ready.Wait(Timeout.Infinite) ? Interlocked.Increment(ref calls) : 0);
        return new()
        {
            ["value"] = () => lazy.Value,
            ["created"] = () => lazy.IsValueCreated,
            ["let it end"] = Do(() => ready.Set()),
        };
    }

    private static Operations OfThread(ManualResetEventSlim end)
    {
        var thread = new Thread(Sleep) { IsBackground = true };
        thread.Start();
        return new()
        {
            ["join"] = Do(() => thread.Join()),
            ["start"] = Do(() => thread.Start()),
            ["end and join"] = () => Do(() => end.Set())() is not null && thread.Join(Timeout.Infinite),
            ["interrupt and join"] = () => Do(() => thread.Interrupt())() is not null && thread.Join(Timeout.Infinite),
            ["join briefly"] = () => thread.Join(Short),
            ["alive"] = () => thread.IsAlive,
        };

        void Sleep() =>
            Assert.True(Record.Exception(() => end.Wait()) is null or ThreadInterruptedException or { Source: "Wetware.Linearizability" });
    }

    private static Operations OfTask(TaskCompletionSource<int> source, CancellationTokenSource stop) =>
        new()
        {
            ["result"] = () => source.Task.Result,
            ["wait briefly"] = () => source.Task.Wait(Short),
            ["wait with a token"] = Do(() => source.Task.Wait(stop.Token)),
            ["await briefly"] = () => source.Task.WaitAsync(TimeSpan.FromMilliseconds(Short)),
            ["any"] = () => Task.WaitAny(source.Task, Task.Delay(Timeout.Infinite, stop.Token)),
            ["delay briefly"] = () => Task.Delay(Short, stop.Token),
            ["cancel"] = Do(stop.Cancel),
            ["set"] = () => source.TrySetResult(1),
            ["fail"] = () => source.TrySetException(new IOException()),
        };

    private static Operations OfWorkQueue(ManualResetEvent signal)
    {
        var context = new AsyncLocal<string>();
        return new()
        {
            ["queue"] = () => Flow(done => ThreadPool.QueueUserWorkItem(_ => done())),
            ["queue locally"] = () => Flow(done => ThreadPool.QueueUserWorkItem(_ => done(), 0, preferLocal: true)),
            ["queue unsafely"] = () => Flow(done => ThreadPool.UnsafeQueueUserWorkItem(_ => done(), null)),
            ["run"] = () => Flow(done => Task.Run(done)),
            ["run long"] = () => Flow(done => Task.Factory.StartNew(done, default, TaskCreationOptions.LongRunning, TaskScheduler.Default)),
            ["post"] = () => Flow(done => Do(() => new SynchronizationContext().Post(_ => done(), null))()),
            ["register"] = () =>
                Flow(done => ThreadPool.RegisterWaitForSingleObject(signal, (_, _) => done(), null, Timeout.Infinite, true)),
            ["register unsafely"] = () =>
                Flow(done => ThreadPool.UnsafeRegisterWaitForSingleObject(signal, (_, _) => done(), null, Timeout.Infinite, true)),
            ["register briefly"] = () => Flow(done => ThreadPool.RegisterWaitForSingleObject(signal, (_, _) => done(), null, Short, true)),
            ["unregister"] = () =>
                ThreadPool.RegisterWaitForSingleObject(signal, (_, _) => { }, null, Timeout.Infinite, true).Unregister(null),
            ["set"] = () => signal.Set(),
        };

        Task<string> Flow(Func<Action, object?> start)
        {
            var seen = new TaskCompletionSource<string>();
            context.Value = "flows";
            _ = start(() => seen.SetResult(context.Value ?? "empty"));
            return seen.Task;
        }
    }

    private static Operations OfBlockingCollection(BlockingCollection<int> items, CancellationTokenSource stop) =>
        new()
        {
            ["add"] = Do(() => items.Add(1)),
            ["add briefly"] = () => items.TryAdd(1, Short),
            ["take"] = () => items.Take(stop.Token),
            ["take briefly"] = () => items.TryTake(out _, Short),
            ["cancel"] = Do(stop.Cancel),
            ["complete"] = Do(items.CompleteAdding),
        };

    private static Operations OfChannel(Channel<int> channel, CancellationTokenSource stop) =>
        new()
        {
            ["write"] = () => channel.Writer.WriteAsync(1).AsTask(),
            ["read"] = () => channel.Reader.ReadAsync(stop.Token).AsTask(),
            ["wait to read"] = () => channel.Reader.WaitToReadAsync().AsTask(),
            ["try to write"] = () => channel.Writer.TryWrite(2),
            ["cancel"] = Do(stop.Cancel),
            ["complete"] = () => channel.Writer.TryComplete(),
        };

    /// <summary>Its callback waits until it may end, so that a disposal has something to wait for.</summary>
    private static Operations OfTimer(SemaphoreSlim ticks, ManualResetEventSlim mayEnd)
    {
        var timer = new Timer(_ => _ = ticks.Release() >= 0 && mayEnd.Wait(Timeout.Infinite));
        return new()
        {
            ["tick briefly"] = () => timer.Change(Short, Timeout.Infinite) && ticks.Wait(Timeout.Infinite),
            ["tick at once briefly"] = () => timer.Change(0, 0) && ticks.Wait(Timeout.Infinite),
            ["set for tomorrow"] = () => timer.Change(TimeSpan.FromDays(1), TimeSpan.Zero),
            ["set wrongly"] = () => timer.Change(-2, 0),
            ["count"] = () => ticks.CurrentCount,
            ["let it end"] = Do(() => mayEnd.Set()),
            ["dispose"] = Do(() => timer.Dispose()),
            ["dispose async"] = () => timer.DisposeAsync().AsTask(),
            [Comparison.Cleanup] = Do(() => mayEnd.Set()),
        };
    }

    private static Operations OfComponentTimer(System.Timers.Timer timer, SemaphoreSlim ticks)
    {
        timer.Elapsed += (_, _) => ticks.Release();
        return new()
        {
            ["tick briefly"] = () => Do(() => Restart(Short))() is not null && ticks.Wait(Timeout.Infinite),
            ["set for tomorrow"] = Do(() => Restart(86_400_000)),
            ["set wrongly"] = Do(() => timer.Interval = 0),
            ["count"] = () => ticks.CurrentCount,
            ["stop"] = Do(timer.Stop),
            ["close"] = Do(timer.Close),
            ["dispose"] = Do(timer.Dispose),
        };

        void Restart(double interval)
        {
            timer.Close();
            timer.Interval = interval;
            timer.Start();
        }
    }

    private static Operations OfPeriodicTimer(PeriodicTimer timer, CancellationTokenSource stop) =>
        new()
        {
            ["wait"] = () => timer.WaitForNextTickAsync(stop.Token).AsTask(),
            ["set for tomorrow"] = Do(() => timer.Period = TimeSpan.FromDays(1)),
            ["three ticks briefly"] = () => TickAsync(3),
            ["cancel"] = Do(stop.Cancel),
            ["dispose"] = Do(timer.Dispose),
        };

    private static Operations OfCancellation(CancellationTokenSource source)
    {
        var token = source.Token;
        var linked = CancellationTokenSource.CreateLinkedTokenSource(token);
        return new()
        {
            ["wait"] = () => Task.Delay(Timeout.Infinite, token),
            ["wait for a linked one"] = () => Task.Delay(Timeout.Infinite, linked.Token),
            ["expire briefly"] = () => Do(() => source.CancelAfter(Short))() is not null ? Task.Delay(Timeout.Infinite, token) : null,
            ["expire tomorrow"] = Do(() => source.CancelAfter(TimeSpan.FromDays(1))),
            ["unlink"] = Do(() => ((IDisposable)linked).Dispose()),
            ["cancel"] = Do(source.Cancel),
            ["dispose"] = Do(source.Dispose),
        };
    }

    private static async Task<int> TickAsync(int count)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(Short));
        var ticks = 0;
        while (ticks < count && await timer.WaitForNextTickAsync())
        {
            ticks++;
        }

        return ticks;
    }

    private static bool Enter(ref SpinLock gate)
    {
        var isTaken = false;
        gate.Enter(ref isTaken);
        return isTaken;
    }

    private static bool Enter(ref SpinLock gate, int timeout)
    {
        var isTaken = false;
        gate.TryEnter(timeout, ref isTaken);
        return isTaken;
    }

    private static object? Locked(object gate, Func<object?> work)
    {
        lock (gate)
        {
            return work();
        }
    }

    private static Func<object?> Do(Action action) =>
        () =>
        {
            action();
            return "done";
        };
}
