using System.Collections.Concurrent;
using System.Diagnostics;

namespace Wetware.Linearizability.Fuzzing;

/// <summary>
/// Runs each client on a thread. Waking a thread takes far longer than a call of a data structure, so the threads are woken once for many
/// runs, and spin before each until all have arrived. A short random delay then varies their alignment.
/// </summary>
internal sealed class ThreadRunner<TSystem, TInput, TOutput>(
    Func<TSystem> create,
    Func<TSystem, TInput, TOutput> execute,
    FuzzOptions options
) : IProgramRunner<TInput, TOutput>, IDisposable
{
    /// <summary>The most runs for one wake-up. A batch also ends after <see cref="s_batchTime"/>, so that the caller can check it.</summary>
    private const int BatchRunsMax = 200;

    /// <summary>Spins before a thread yields: about the time of a run. With more threads than cores, spinning longer only delays them.</summary>
    private const int SpinsMax = 300;

    private static readonly TimeSpan s_batchTime = TimeSpan.FromMilliseconds(20);

    private readonly List<BlockingCollection<Action>> _threads = [];

    public int Runs => 2_000;

    public Task<Execution<TInput, TOutput>[]> RunAsync(ConcurrentProgram<TInput> program, int count)
    {
        var batch = new Batch(Math.Max(1, program.Clients.Length), Math.Min(count, BatchRunsMax));
        var threads = Enumerable.Range(0, batch.Threads).Select(client => Post(client, () => Work(batch, program, client))).ToArray();
        if (!Task.WhenAll(threads).ContinueWith(static _ => { }, TaskContinuationOptions.ExecuteSynchronously).Wait(options.RunTimeout))
        {
            batch.IsAbandoned = true;
            var hung = batch.Current ?? new(program, options);
            hung.HasHung = true;
            return Task.FromResult<Execution<TInput, TOutput>[]>([hung]);
        }

        Task.WhenAll(threads).GetAwaiter().GetResult();
        return Task.FromResult(batch.Done.ToArray());
    }

    public void Dispose() => _threads.ForEach(static thread => thread.CompleteAdding());

    private static void Serve(BlockingCollection<Action> jobs)
    {
        foreach (var job in jobs.GetConsumingEnumerable())
        {
            job();
        }
    }

    private Task Post(int client, Action work)
    {
        if (client == _threads.Count)
        {
            var jobs = new BlockingCollection<Action>();
            _threads.Add(jobs);

            // A thread that hangs in the code under test must not keep the process alive.
            new Thread(() => Serve(jobs)) { IsBackground = true, Name = $"fuzzer client {client}" }.Start();
        }

        var task = new Task(work);
        _threads[client].Add(() => task.RunSynchronously(TaskScheduler.Default));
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
                        batch.Done.Count == batch.RunsMax || (batch.Done.Count > 0 && Stopwatch.GetElapsedTime(started) > s_batchTime);
                    batch.Current = isOver ? null : new(program, options);
                    batch.System = isOver ? default! : create();
                    batch.Current?.Run(0, batch.System, execute);
                }

                if (!batch.Meet(++meetings) || batch.Current is not { } execution)
                {
                    return;
                }

                var system = batch.System;
                Thread.SpinWait(Random.Shared.Next(4));
                if (client < program.Clients.Length)
                {
                    execution.Run(client + 1, system, execute);
                }

                if (batch.Meet(++meetings) && client == 0)
                {
                    execution.Run(execution.LastPart, system, execute);
                    (system as IDisposable)?.Dispose();
                    batch.Done.Add(execution);
                }
            }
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

        public int Threads => threads;

        public int RunsMax => runsMax;

        public List<Execution<TInput, TOutput>> Done { get; } = [];

        /// <summary>The run and its object. Thread 0 sets them before a meeting, and the others read them after it.</summary>
        public Execution<TInput, TOutput>? Current { get; set; }

        public TSystem System { get; set; } = default!;

        /// <summary>Waits until all threads have arrived for the given time. Returns false if the batch is abandoned.</summary>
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
