namespace Wetware.Rpc;

/// <summary>Detects and suppresses the synchronization context or task scheduler that an await would capture.</summary>
internal static class AwaitContext
{
    public static bool Exists => SynchronizationContext.Current is not null || TaskScheduler.Current != TaskScheduler.Default;

    /// <summary>
    /// Runs code on this thread without the current synchronization context and task scheduler, so that its awaits do not capture them.
    /// </summary>
    public static T RunOutside<T>(Func<T> code)
    {
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        // TaskScheduler.Current can only be changed by running a task, so run one inline on the default scheduler.
        var task = new Task<T>(code, TaskCreationOptions.DenyChildAttach);
        task.RunSynchronously(TaskScheduler.Default);
        SynchronizationContext.SetSynchronizationContext(context);
        return task.GetAwaiter().GetResult();
    }
}
