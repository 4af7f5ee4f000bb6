using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Wetware.Linearizability.Tests.Races;

/// <summary>Ways to hand out the numbers 1, 2, 3, each through other primitives. Each is correct unless it is told to be broken.</summary>
internal sealed class Counters(bool isBroken) : IDisposable
{
    private readonly Lock _first = new();
    private readonly object _second = new();
    private readonly SemaphoreSlim _semaphore = new(1);
    private readonly ReaderWriterLockSlim _readers = new();
    private readonly AutoResetEvent _turn = new(true);
    private readonly ConcurrentDictionary<(string, int), int> _table = [];
    private readonly HashSet<int> _issued = [];
    private readonly Queue<TaskCompletionSource> _waiters = new();
    private readonly Lazy<int[]> _lazy = new(static () => [Environment.TickCount & 0, Random.Shared.Next()], isThreadSafe: !isBroken);
    private SpinLock _spin = new(enableThreadOwnerTracking: false);
    private volatile bool _isHeld;
    private int _count;

    public static string[] Ways =>
        [
            "lock order",
            "dictionary",
            "hash set",
            "read lock",
            "event",
            "spin lock",
            "lazy",
            "synchronized",
            "async lock",
            "timeout",
            "cancellation",
            "thread",
            "timer",
            "parallel",
        ];

    public Task<int> NextAsync(string way) =>
        way switch
        {
            "lock order" => Task.FromResult(WithTwoLocks()),
            "dictionary" => Task.FromResult(
                isBroken ? _table[("a", 1)] = _table.GetOrAdd(("a", 1), 0) + 1 : _table.AddOrUpdate(("a", 1), 1, static (_, old) => old + 1)
            ),
            "hash set" => Task.FromResult(WithSet()),
            "read lock" => isBroken
                ? Between(_readers.EnterReadLock, _readers.ExitReadLock)
                : Between(_readers.EnterWriteLock, _readers.ExitWriteLock),
            "event" => Between(() => _turn.WaitOne(isBroken ? 5 : 60_000), () => _turn.Set()),
            "spin lock" => Between(Spin, () => _spin.Exit()),
            "lazy" => Task.FromResult(Interlocked.Increment(ref _lazy.Value[0])),
            "synchronized" => Task.FromResult(isBroken ? ++_count : Synchronized()),
            "async lock" => WithAsyncLockAsync(),
            "timeout" => WithTimeoutAsync(),
            "cancellation" => WithCancellationAsync(),
            "thread" => Task.Factory.StartNew(OnThread, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default),
            "timer" => OnTimerAsync(),
            _ => Task.Run(InParallel),
        };

    public void Dispose()
    {
        _semaphore.Dispose();
        _readers.Dispose();
        _turn.Dispose();
    }

    private int Increment() => isBroken ? ++_count : Interlocked.Increment(ref _count);

    [MethodImpl(MethodImplOptions.Synchronized)]
    private int Synchronized() => ++_count;

    private Task<int> Between(Action enter, Action exit)
    {
        enter();
        var next = ++_count;
        exit();
        return Task.FromResult(next);
    }

    private void Spin()
    {
        var isTaken = false;
        _spin.TryEnter(isBroken ? 0 : Timeout.Infinite, ref isTaken);
    }

    private int WithTwoLocks()
    {
        lock (isBroken && _count % 2 == 1 ? _second : new())
        {
            lock (_first)
            {
                lock (_second)
                {
                    return ++_count;
                }
            }
        }
    }

    private int WithSet()
    {
        var next = Interlocked.Increment(ref _count);
        lock (isBroken ? new() : _second)
        {
            return _issued.Add(next) ? next : 0;
        }
    }

    private async Task<int> WithAsyncLockAsync()
    {
        var (turn, wasHeld) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), _isHeld);
        lock (_first)
        {
            if (_isHeld || (isBroken && wasHeld))
            {
                _waiters.Enqueue(turn);
            }
            else
            {
                _isHeld = turn.TrySetResult();
            }
        }

        await turn.Task.ConfigureAwait(false);
        var next = _count + 1;
        await Task.Yield();
        _count = next;
        lock (_first)
        {
            _isHeld = _waiters.TryDequeue(out var waiter) && waiter.TrySetResult();
        }

        return next;
    }

    private async Task<int> WithTimeoutAsync()
    {
        while (!await _semaphore.WaitAsync(TimeSpan.FromMinutes(40)) && !isBroken)
        {
            await Task.Yield();
        }

        var next = _count + 1;
        await Task.Delay(TimeSpan.FromHours(1));
        _count = next;
        _semaphore.Release();
        return next;
    }

    private async Task<int> WithCancellationAsync()
    {
        for (var isTaken = false; !isTaken; )
        {
            using var expiry = new CancellationTokenSource(20);
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(expiry.Token);
            using var registration = linked.Token.Register(() => _isHeld = true);
            isTaken = (await Task.WhenAny(_semaphore.WaitAsync(linked.Token))).IsCompletedSuccessfully || isBroken;
        }

        var next = ++_count;
        _semaphore.Release();
        return next;
    }

    private int OnThread()
    {
        using var results = new BlockingCollection<int>();
        var thread = new Thread(() => results.Add(Increment()));
        thread.Start();
        var next = results.Take();
        thread.Join();
        return next;
    }

    private async Task<int> OnTimerAsync()
    {
        var next = new TaskCompletionSource<int>();
        await using var timer = new Timer(_ => ThreadPool.QueueUserWorkItem(_ => next.SetResult(Increment())), null, 10, Timeout.Infinite);
        return await next.Task.WaitAsync(TimeSpan.FromMinutes(1));
    }

    private int InParallel()
    {
        var parts = new ConcurrentBag<int>();
        Parallel.For(0, 2, part => parts.Add(part == 0 ? Increment() : 0));
        return parts.Sum();
    }
}
