using System.Collections.Concurrent;
using System.Diagnostics;

namespace Wetware.Linearizability.Fuzzing;

/// <summary>
/// Runs each client on a thread. Waking a thread takes far longer than a call of a data structure, so the threads are woken once for many
/// runs, and spin before each run until all have arrived. A short random delay then varies how their calls overlap.
/// </summary>
internal sealed class ThreadRunner<TSystem, TInput, TOutput>(
    Func<TSystem> create,
    Func<TSystem, TInput, TOutput> execute,
    Action<TSystem> dispose,
    FuzzOptions options,
    CancellationToken cancellationToken
) : IDisposable
{
    /// <summary>
    /// The maximum number of runs in a batch, for which the threads are woken once. A batch also ends after <see cref="s_batchTime"/>, so
    /// that the caller can check the histories of its runs.
    /// </summary>
    private const int BatchRunsMax = 200;

    /// <summary>
    /// The number of spins before a waiting thread yields. So many spins take about as long as a run. With more threads than cores,
    /// spinning longer only delays the threads that it waits for.
    /// </summary>
    private const int SpinsMax = 300;

    private static readonly TimeSpan s_batchTime = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// How long a thread spins until a second thread is running too. On a busy host, the threads would otherwise take turns on one core.
    /// </summary>
    private static readonly TimeSpan s_partnerTime = TimeSpan.FromMicroseconds(200);

    /// <summary>How often a batch that has not ended is checked for blocked calls, a timeout or cancellation.</summary>
    private static readonly TimeSpan s_pollTime = TimeSpan.FromMilliseconds(10);

    private readonly List<(Thread Thread, BlockingCollection<Action> Jobs)> _threads = [];

    /// <summary>Checks the object after all calls of a run, and throws if it is wrong.</summary>
    public Action<TSystem>? Check { get; init; }

    /// <summary>Runs a program at least once, each time on a new object.</summary>
    /// <param name="program">The program.</param>
    /// <param name="count">The most runs.</param>
    /// <param name="mayWait">Returns whether the model allows the calls in progress to block for ever. If so, that run is the last.</param>
    public Execution<TInput, TOutput>[] Run(ConcurrentProgram<TInput> program, int count, Func<Operation<TInput, TOutput>[], bool> mayWait)
    {
        var batch = new Batch(Math.Max(1, program.Clients.Length), Math.Min(count, BatchRunsMax));
        Task[] all = [Task.WhenAll(Enumerable.Range(0, batch.Threads).Select(client => Post(client, () => Work(batch, program, client))))];
        var (started, seen) = (Stopwatch.GetTimestamp(), default((Execution<TInput, TOutput>, long)));
        while (Task.WaitAny(all, s_pollTime) < 0)
        {
            var current = batch.Current ?? new(program, options);
            var (history, isLate) = (current.History, Stopwatch.GetElapsedTime(started) > options.RunTimeout);
            var isExcused = (isLate || seen == (current, current.Clock)) && mayWait(history);
            if (isExcused || isLate || cancellationToken.IsCancellationRequested)
            {
                current.Abandoned = history;
                current.HasHung = !isExcused;
                batch.IsAbandoned = true;
                _threads.ForEach(static worker => worker.Thread.Interrupt());
                Dispose();
                cancellationToken.ThrowIfCancellationRequested();
                return [.. batch.Done, current];
            }

            seen = (current, current.Clock);
        }

        all[0].GetAwaiter().GetResult();
        return [.. batch.Done];
    }

    public void Dispose()
    {
        _threads.ForEach(static worker => worker.Jobs.CompleteAdding());
        _threads.Clear();
    }

    private static void Serve(BlockingCollection<Action> jobs)
    {
        try
        {
            foreach (var job in jobs.GetConsumingEnumerable())
            {
                job();
            }
        }
        catch (Exception failure) when (failure.GetBaseException() is ThreadInterruptedException)
        {
            // The thread was interrupted because its run was abandoned. New threads replace it.
            return;
        }
    }

    private Task Post(int client, Action work)
    {
        if (client == _threads.Count)
        {
            var jobs = new BlockingCollection<Action>();

            // A thread that hangs in the code under test must not keep the process alive.
            _threads.Add((new(() => Serve(jobs)) { IsBackground = true, Name = $"fuzzer client {client}" }, jobs));
            _threads[client].Thread.Start();
        }

        var task = new Task(work);
        _threads[client].Jobs.Add(() => task.RunSynchronously(TaskScheduler.Default));
        return task;
    }

    private void Work(Batch batch, ConcurrentProgram<TInput> program, int client)
    {
        var (meetings, started) = (0, Stopwatch.GetTimestamp());
        try
        {
            while (true)
            {
                if (client == 0)
                {
                    var isOver =
                        batch.Done.Count == batch.RunsMax || (!batch.Done.IsEmpty && Stopwatch.GetElapsedTime(started) > s_batchTime);
                    batch.Current = isOver ? null : new(program, options);
                    batch.System = isOver ? default! : create();
                    batch.Current?.Run(0, batch.System, execute);
                }

                if (!batch.Meet(++meetings) || batch.Current is not { } execution)
                {
                    return;
                }

                var system = batch.System;
                batch.AwaitPartner(meetings);
                Thread.SpinWait(Random.Shared.Next(4));
                if (client < program.Clients.Length)
                {
                    execution.Run(client + 1, system, execute);
                }

                if (batch.Meet(++meetings) && client == 0)
                {
                    execution.Run(execution.LastPart, system, execute);
                    execution.Check(system, Check);
                    dispose(system);
                    batch.Done.Enqueue(execution);
                }
            }
        }
        catch (ThreadInterruptedException) when (batch.IsAbandoned)
        {
            return;
        }
        catch
        {
            batch.IsAbandoned = true;
            throw;
        }
    }

    private sealed class Batch(int threads, int runsMax)
    {
        public volatile bool IsAbandoned;
        private int _arrivals;
        private int _starts;

        public int Threads => threads;

        public int RunsMax => runsMax;

        public ConcurrentQueue<Execution<TInput, TOutput>> Done { get; } = [];

        /// <summary>
        /// The current run and its object. Thread 0 sets them before a barrier (Meet), and the other threads read them after it.
        /// </summary>
        public Execution<TInput, TOutput>? Current { get; set; }

        public TSystem System { get; set; } = default!;

        /// <summary>
        /// Spins until a second thread has left the barrier, or for a short time. A waiting thread may be asleep when the barrier
        /// opens, and the first thread would otherwise make all its calls alone.
        /// </summary>
        public void AwaitPartner(int meeting)
        {
            var (second, started) = ((meeting / 2 * threads) + Math.Min(2, threads), Stopwatch.GetTimestamp());
            Interlocked.Increment(ref _starts);
            for (var spins = 1; Volatile.Read(ref _starts) < second && Environment.ProcessorCount > 1; spins++)
            {
                if (spins % 1024 == 0 && Stopwatch.GetElapsedTime(started) > s_partnerTime)
                {
                    return;
                }
            }
        }

        /// <summary>A barrier: waits until all threads have arrived for the n-th time. Returns false if the batch is abandoned.</summary>
        public bool Meet(int meeting)
        {
            Interlocked.Increment(ref _arrivals);
            for (var spins = 0L; Volatile.Read(ref _arrivals) < meeting * threads && !IsAbandoned; spins++)
            {
                if (spins < SpinsMax && Environment.ProcessorCount > 1)
                {
                    Thread.SpinWait(1);
                }
                else
                {
                    Thread.Sleep(spins < 10 * SpinsMax ? 0 : 1);
                }
            }

            return !IsAbandoned;
        }
    }
}
