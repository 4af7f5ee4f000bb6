namespace Wetware.Core.Threading;

/// <summary>
/// Starts the library's threads, timers, work items and cancellation callbacks, and catches their exceptions. No code of the host
/// application is on those stacks, so an exception would otherwise end the process. Instead, only the owner of the code fails: a
/// connection, or a node. Safe for concurrent use.
/// </summary>
/// <remarks>
/// The methods here allocate. Hot paths use <see cref="IWorkItem"/>, <see cref="GuardedCancellation{T}"/> and
/// <see cref="GuardedContinuation"/>, which do not. Tasks need no guard, because they keep their exceptions.
/// </remarks>
/// <param name="fail">
/// Shuts down the owner, with the exception as the reason. It is called on the thread that has failed, after that thread's locks were
/// released.
/// </param>
internal sealed class Guard(Action<Exception> fail)
{
    /// <summary>
    /// Raised for each caught exception, before its owner is shut down. The test simulator uses it to rethrow the exception, which always
    /// means a bug.
    /// </summary>
    public static event Action<Exception>? Caught;

    /// <summary>Raised by <see cref="Report"/>.</summary>
    public static event Action<Exception>? Reported;

    /// <summary>For code that belongs to no connection or node. It only reports the exception.</summary>
    public static Guard Unowned { get; } = new(Report);

    /// <summary>
    /// Reports an exception that no caller can receive. If <c>Reported</c> has no handler, the exception goes to standard error and to
    /// <see cref="TaskScheduler.UnobservedTaskException"/>, which does not end the process.
    /// </summary>
    public static void Report(Exception failure)
    {
        try
        {
            if (Reported is { } listeners)
            {
                listeners(failure);
                return;
            }

            Console.Error.WriteLine($"Wetware: work without a caller has failed: {failure}");
        }
        catch (Exception another)
        {
            failure = new AggregateException(failure, another);
        }

        _ = Task.FromException(failure);
    }

    /// <summary>Queues an item to the thread pool, without the execution context.</summary>
    public static void Queue(IWorkItem item) => ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal: false);

    /// <summary>Queues work to the thread pool, without the execution context.</summary>
    public void Queue<T>(Action<T> work, T state) =>
        ThreadPool.UnsafeQueueUserWorkItem(
            static item => item.Guard.Run(item.work, item.state),
            (Guard: this, work, state),
            preferLocal: false
        );

    /// <summary>Returns a background thread that has not started.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="body">What it runs.</param>
    /// <param name="stackBytes">The size of its stack; 0 for the default.</param>
    public Thread CreateThread(string name, Action body, int stackBytes = 0) =>
        new(() => Run(body), stackBytes) { IsBackground = true, Name = name };

    /// <summary>
    /// Returns a timer that is not running yet, so that it cannot fire before its owner has stored it and is fully constructed.
    /// </summary>
    public ITimer CreateTimer(TimeProvider time, Action tick) =>
        time.CreateTimer(_ => Run(tick), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    /// <summary>Calls back when a token is canceled, without the execution context; at once if it is canceled already.</summary>
    public CancellationTokenRegistration Register(Action callback, CancellationToken token) =>
        token.UnsafeRegister(_ => Run(callback), null);

    /// <summary>Calls back when a task has completed in any way, without the execution context.</summary>
    public void ContinueAfter(Task task, Action callback) => task.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(() => Run(callback));

    /// <summary>Runs work on this thread.</summary>
    public void Run(Action work) => Run(static work => work(), work);

    /// <inheritdoc cref="Run(Action)"/>
    public void Run<T>(Action<T> work, T state)
    {
        try
        {
            work(state);
        }
        catch (Exception failure)
        {
            Fail(failure);
        }
    }

    /// <summary>
    /// Calls the owner's failure handler. If that throws too, as the host application's logger can, both exceptions are reported.
    /// </summary>
    public void Fail(Exception failure)
    {
        Caught?.Invoke(failure);
        try
        {
            fail(failure);
        }
        catch (Exception another)
        {
            Report(new AggregateException(failure, another));
        }
    }
}
