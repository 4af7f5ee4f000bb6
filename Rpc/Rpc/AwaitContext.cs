namespace Wetware.Rpc;

/// <summary>The context to which an await returns.</summary>
internal static class AwaitContext
{
    public static bool Exists => SynchronizationContext.Current is not null || TaskScheduler.Current != TaskScheduler.Default;

    /// <summary>Runs code on this thread, but hides the context from its awaits.</summary>
    public static T RunOutside<T>(Func<T> code)
    {
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        // Only a task can change the current scheduler.
        var task = new Task<T>(code, TaskCreationOptions.DenyChildAttach);
        task.RunSynchronously(TaskScheduler.Default);
        SynchronizationContext.SetSynchronizationContext(context);
        return task.GetAwaiter().GetResult();
    }
}
