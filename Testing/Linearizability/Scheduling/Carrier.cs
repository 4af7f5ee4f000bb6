namespace Wetware.Linearizability.Scheduling;

/// <summary>A real thread that runs controlled threads (the threads and work items of a test's run), one after another.</summary>
internal sealed class Carrier
{
    private readonly object _gate = new();
    private bool _mayRun;

    public Carrier(int number) => Number = number;

    public int Number { get; }

    public ControlledThread? Assigned { get; set; }

    /// <summary>The virtual clock and random source of the last run in which this thread took part.</summary>
    public VirtualHost? Host { get; set; }

    public PoolCapture? Pool { get; private set; }

    /// <summary>Starts the thread. It ends when it is woken while <c>Assigned</c> is null.</summary>
    public Carrier Start(Action<ControlledThread> run)
    {
        new Thread(Serve) { IsBackground = true, Name = $"controlled thread {Number}" }.UnsafeStart();
        return this;

        void Serve()
        {
            Pool = PoolCapture.TryInstall();
            var empty = ExecutionContext.Capture()!;
            while (Park(Timeout.InfiniteTimeSpan) && Assigned is { } thread)
            {
                ExecutionContext.Run(empty, _ => run(thread), null);
            }
        }
    }

    public void Wake()
    {
        lock (_gate)
        {
            _mayRun = true;
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Waits for <see cref="Wake"/> without spinning: the thread that runs next may need this core.</summary>
    public bool Park(TimeSpan timeout)
    {
        lock (_gate)
        {
            if (!_mayRun)
            {
                Monitor.Wait(_gate, timeout);
            }

            return Interlocked.Exchange(ref _mayRun, false);
        }
    }
}
