namespace Wetware.Linearizability.Tests.Primitives;

/// <summary>Threads that do the steps of a program when they are told to. The same code runs on real threads and under the scheduler.</summary>
internal sealed class Crew
{
    public const int Threads = 4;

    /// <summary>The result of a step whose thread waits.</summary>
    public const string Open = "-";

    /// <summary>The result of a step that has returned a task, which has not ended.</summary>
    public const string Pending = "~";

    /// <summary>What the calling thread does in <see cref="MayStall"/>.</summary>
    [ThreadStatic]
    private static Action? s_stall;

    private readonly Dictionary<string, Func<object?>> _operations;
    private readonly Member[] _members;
    private readonly string[] _results;
    private readonly Dictionary<int, Action> _held = [];
    private int _steps;

    public Crew(string primitive, int steps, bool isReal)
    {
        _operations = Catalog.All[primitive]();
        _results = new string[steps];
        _members = [.. Enumerable.Range(0, Threads).Select(_ => new Member(isReal))];
    }

    /// <summary>The milliseconds by which a timeout of the calling thread expires late, as a real one may.</summary>
    [field: ThreadStatic]
    public static int Lateness { get; private set; }

    /// <summary>The results of the steps so far.</summary>
    public string State => string.Join(' ', Enumerable.Range(0, _steps).Select(step => Volatile.Read(ref _results[step])));

    /// <summary>Whether each real thread has done its step, or has stopped spinning and sleeps in the kernel.</summary>
    public bool IsAtRest => Array.TrueForAll(_members, static member => member.IsAtRest);

    /// <summary>The steps whose threads have not yet made their call.</summary>
    public int[] Held => [.. _held.Keys.Order()];

    /// <summary>Marks a place inside an operation at which a real thread may be preempted. Returns true.</summary>
    public static bool MayStall()
    {
        s_stall?.Invoke();
        return true;
    }

    /// <summary>Makes a call before which a real thread may be preempted until the timeouts of the others have expired, even late ones.</summary>
    public static void MayOutlastTimeouts(Action call)
    {
        // The thread spins, because a sleeping one would look as if its operation blocked.
        var end = Environment.TickCount64 + (Lateness * 3 / 2);
        while (Lateness > 0 && Environment.TickCount64 < end)
        {
            Thread.Yield();
        }

        call();
    }

    /// <summary>A thread that still waits skips the step.</summary>
    /// <param name="step">The step.</param>
    /// <param name="isHeld">Whether the thread is preempted just before its call, until <see cref="Release"/>.</param>
    /// <param name="lateness">See <see cref="Lateness"/>. Above zero, the thread also lets all others come to rest in <see cref="MayStall"/>.</param>
    public void Begin(Step step, bool isHeld = false, int lateness = 0)
    {
        var (number, member) = (_steps++, _members[step.Thread]);
        _results[number] = member.IsBusy ? "skipped" : Open;
        if (member.IsBusy)
        {
            return;
        }

        member.Reserve();
        _held[number] = () =>
            member.Begin(() =>
            {
                Lateness = lateness;
                s_stall =
                    lateness > 0 ? () => SpinWait.SpinUntil(() => Array.TrueForAll(_members, one => one == member || one.IsAtRest)) : null;
                Do(_operations[step.Operation], result => Volatile.Write(ref _results[number], result));
            });
        if (!isHeld)
        {
            Release(number);
        }
    }

    public void Release(int step)
    {
        _held.Remove(step, out var begin);
        begin!();
    }

    /// <summary>Ends real threads.</summary>
    public void Dismiss()
    {
        _operations.GetValueOrDefault(Comparison.Cleanup)?.Invoke();
        Array.ForEach(_members, static member => member.Dismiss());
    }

    private static void Do(Func<object?> operation, Action<string> end)
    {
        try
        {
            var result = operation();
            if (result is Task task)
            {
                end(Pending);
                _ = task.ContinueWith(
                    _ => end(ResultOf(task)),
                    default,
                    TaskContinuationOptions.ExecuteSynchronously,
                    TaskScheduler.Default
                );
            }
            else
            {
                end($"{result}");
            }
        }
        catch (Exception failure) when (failure is not ThreadInterruptedException && failure.GetType().Name != "RunAbortedException")
        {
            end(failure.GetType().Name);
        }
    }

    private static string ResultOf(Task task) =>
        task switch
        {
            { IsCanceled: true } => "canceled",
            { Exception.InnerException: { } failure } => failure.GetType().Name,
            Task<bool> or Task<int> or Task<string> => $"{task.GetType().GetProperty("Result")!.GetValue(task)}",
            _ => "done",
        };

    private sealed class Member
    {
        private readonly System.Collections.Concurrent.BlockingCollection<Action> _work = [];
        private readonly Thread _thread;
        private volatile string? _status;
        private volatile bool _isBusy;
        private volatile bool _isReserved;
        private volatile bool _hasBegun;

        public Member(bool isReal)
        {
            _thread = new(() => Serve(isReal)) { IsBackground = true };
            _thread.Start();
        }

        public bool IsBusy => _isBusy;

        public bool IsAtRest => !_isBusy || _isReserved || IsAsleep;

        private bool IsAsleep =>
            _hasBegun && File.ReadAllText(_status!).Split(") ")[^1][0] == 'S' && _thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin);

        public void Reserve()
        {
            _isReserved = true;
            _isBusy = true;
        }

        public void Begin(Action work)
        {
            _hasBegun = false;
            _isReserved = false;
            _work.Add(work);
        }

        public void Dismiss() => _thread.Interrupt();

        private void Serve(bool isReal)
        {
            try
            {
                _status = isReal ? $"/proc/{new DirectoryInfo("/proc/thread-self").LinkTarget}/stat" : null;
                while (true)
                {
                    var work = _work.Take();
                    _hasBegun = true;
                    work();
                    _isBusy = false;
                }
            }
            catch (ThreadInterruptedException)
            {
                _isBusy = false;
            }
        }
    }
}
