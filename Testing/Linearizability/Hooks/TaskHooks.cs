using System.Runtime.CompilerServices;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Hooks;

/// <summary>
/// Hooks for the ways to wait for a task. Awaits need no hook, because <see cref="PoolCapture"/> hands their continuations to the test's
/// scheduler.
/// </summary>
internal static class TaskHooks
{
    [Replaces(typeof(Task))]
    public static YieldAwaitable Yield() => default;

    [Replaces(typeof(Task))]
    public static Task Delay(WaitLimit limit) => Task.Delay(limit.Time, ClockHooks.System(), limit.Token);

    [Replaces]
    public static Task WaitAsync(Task task, WaitLimit limit) => task.WaitAsync(limit.Time, ClockHooks.Timeouts, limit.Token);

    [Replaces]
    public static Task<T> WaitAsync<T>(Task<T> task, WaitLimit limit) => task.WaitAsync(limit.Time, ClockHooks.Timeouts, limit.Token);

    [Replaces]
    public static void RunSynchronously(Task task) => RunSynchronously(task, TaskScheduler.Current);

    /// <summary>
    /// Runs a task inline. The real method could block where the scheduler cannot see it: on the task's children, or on a task
    /// scheduler that does not run it inline.
    /// </summary>
    [Replaces]
    public static void RunSynchronously(Task task, TaskScheduler scheduler)
    {
        if (
            ControlledThread.Current?.Carrier!.Pool is not { } pool
            || scheduler != TaskScheduler.Default
            || task.Status != TaskStatus.Created
        )
        {
            task.RunSynchronously(scheduler);
            return;
        }

        task.Start(scheduler);
        pool.RunLatest();
        _ = Ended(task);
    }

    [Replaces]
    public static void Wait(Task task) => Wait(task, WaitLimit.Of());

    [Replaces]
    public static bool Wait(Task task, WaitLimit limit) =>
        Ends(task, limit, () => task.IsCompleted) && task.Wait((int)limit.Time.TotalMilliseconds, limit.Token);

    /// <summary>
    /// Checks the token before the task, as the real overload with these parameters does. The other overloads check the task first.
    /// </summary>
    [Replaces]
    public static bool Wait(Task task, TimeSpan timeout, CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        return Wait(task, WaitLimit.Of(timeout, token));
    }

    [Replaces(typeof(Task))]
    public static bool WaitAll(Task[] tasks, WaitLimit limit) =>
        Ends(tasks, limit, () => Array.TrueForAll(tasks, static task => task.IsCompleted))
        && Task.WaitAll(tasks, (int)limit.Time.TotalMilliseconds, limit.Token);

    [Replaces(typeof(Task))]
    public static void WaitAll(ReadOnlySpan<Task> tasks) => WaitAll(tasks.ToArray(), WaitLimit.Of());

    [Replaces(typeof(Task))]
    public static bool WaitAll(IEnumerable<Task> tasks, WaitLimit limit) => WaitAll([.. tasks], limit);

    [Replaces(typeof(Task))]
    public static int WaitAny(Task[] tasks, WaitLimit limit) =>
        Ends(tasks, limit, () => tasks.Length == 0 || Array.Exists(tasks, static task => task.IsCompleted))
            ? Task.WaitAny(tasks, (int)limit.Time.TotalMilliseconds, limit.Token)
            : -1;

    [Replaces]
    public static T Result<T>(Task<T> task) => Ended(task).Result;

    [Replaces]
    public static T Result<T>(ref ValueTask<T> task) => task.IsCompleted ? task.Result : Ended(task.AsTask()).GetAwaiter().GetResult();

    [Replaces]
    public static void GetResult(ref TaskAwaiter awaiter) => Polled(awaiter, static one => one.IsCompleted).GetResult();

    [Replaces]
    public static T GetResult<T>(ref TaskAwaiter<T> awaiter) => Polled(awaiter, static one => one.IsCompleted).GetResult();

    // With ForceYielding, these two awaiters never report IsCompleted, so poll their task. It is their first field, as the runtime
    // itself assumes.
    [Replaces]
    public static void GetResult(ref ConfiguredTaskAwaitable.ConfiguredTaskAwaiter awaiter) =>
        Polled(awaiter, HasCompletedTask).GetResult();

    [Replaces]
    public static T GetResult<T>(ref ConfiguredTaskAwaitable<T>.ConfiguredTaskAwaiter awaiter) =>
        Polled(awaiter, HasCompletedTask).GetResult();

    [Replaces]
    public static void GetResult(ref ValueTaskAwaiter awaiter) => (awaiter.IsCompleted ? awaiter : Notified(awaiter)).GetResult();

    [Replaces]
    public static T GetResult<T>(ref ValueTaskAwaiter<T> awaiter) => (awaiter.IsCompleted ? awaiter : Notified(awaiter)).GetResult();

    [Replaces]
    public static void GetResult(ref ConfiguredValueTaskAwaitable.ConfiguredValueTaskAwaiter awaiter) =>
        (awaiter.IsCompleted ? awaiter : Notified(awaiter)).GetResult();

    [Replaces]
    public static T GetResult<T>(ref ConfiguredValueTaskAwaitable<T>.ConfiguredValueTaskAwaiter awaiter) =>
        (awaiter.IsCompleted ? awaiter : Notified(awaiter)).GetResult();

    /// <summary>Fails the run with the exception of an <c>async void</c> method, which would otherwise end the process.</summary>
    [Replaces]
    public static void SetException(ref AsyncVoidMethodBuilder builder, Exception failure)
    {
        if (ControlledThread.Current is { } thread)
        {
            thread.Scheduler.Fail(failure);
        }
        else
        {
            builder.SetException(failure);
        }
    }

    /// <summary>Blocks in the scheduler, so that other threads run, until the task has completed. Returns the task.</summary>
    public static TTask Ended<TTask>(TTask task)
        where TTask : Task => Polled(task, static one => one.IsCompleted);

    /// <summary>
    /// Waits in the scheduler, and returns false after a timeout. It avoids the real wait, which even with a zero timeout would hand the
    /// thread's local work queue to the real thread pool, outside the scheduler's control.
    /// </summary>
    private static bool Ends(object resource, WaitLimit limit, Func<bool> hasEnded)
    {
        if (limit.Await(resource, hasEnded) != 0 || hasEnded())
        {
            return true;
        }

        limit.Token.ThrowIfCancellationRequested();
        return false;
    }

    private static bool HasCompletedTask<T>(T awaiter) => Unsafe.As<T, TaskAwaiter>(ref awaiter).IsCompleted;

    private static T Polled<T>(T awaiter, Func<T, bool> isCompleted)
    {
        WaitLimit.Of().Await(Task.CompletedTask, () => isCompleted(awaiter));
        return awaiter;
    }

    /// <summary>
    /// Waits for an awaiter through its completion callback. A value task's source may be rewritten code, which the scheduler must
    /// not poll.
    /// </summary>
    private static T Notified<T>(T awaiter)
        where T : ICriticalNotifyCompletion
    {
        if (ControlledThread.Current is not null)
        {
            var done = new TaskCompletionSource();
            awaiter.UnsafeOnCompleted(done.SetResult);
            _ = Ended(done.Task);
        }

        return awaiter;
    }
}
