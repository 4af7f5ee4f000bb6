namespace Wetware.Linearizability.Tests.Primitives;

/// <summary>Threads that do the steps of a program when they are told to. The same code runs on real threads and under the scheduler.</summary>
internal sealed class Crew
{
    public const int Threads = 4;

    /// <summary>The result of a step that has not ended.</summary>
    public const string Open = "-";

    private readonly Dictionary<string, Func<object?>> _operations;
    private readonly Member[] _members;
    private readonly string[] _results;
    private int _steps;

    public Crew(string primitive, int steps, bool isReal)
    {
        _operations = Catalog.All[primitive]();
        _results = new string[steps];
        _members = [.. Enumerable.Range(0, Threads).Select(_ => new Member(isReal))];
    }

    /// <summary>The results of the steps so far.</summary>
    public string State => string.Join(' ', Enumerable.Range(0, _steps).Select(step => Volatile.Read(ref _results[step])));

    /// <summary>Whether each real thread has done its step, or has stopped spinning and sleeps in the kernel.</summary>
    public bool IsAtRest => Array.TrueForAll(_members, static member => !member.IsBusy || member.IsAsleep);

    /// <summary>A thread that still waits skips the step.</summary>
    public void Begin(Step step)
    {
        var (number, member) = (_steps++, _members[step.Thread]);
        _results[number] = member.IsBusy ? "skipped" : Open;
        if (!member.IsBusy)
        {
            member.Begin(() => Do(_operations[step.Operation], result => Volatile.Write(ref _results[number], result)));
        }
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
        private volatile bool _hasBegun;

        public Member(bool isReal)
        {
            _thread = new(() => Serve(isReal)) { IsBackground = true };
            _thread.Start();
        }

        public bool IsBusy => _isBusy;

        public bool IsAsleep =>
            _hasBegun && File.ReadAllText(_status!).Split(") ")[^1][0] == 'S' && _thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin);

        public void Begin(Action work)
        {
            _hasBegun = false;
            _isBusy = true;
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
