namespace Wetware.Core.Threading;

/// <summary>Work for the thread pool that runs under a guard. <see cref="Guard.Queue(IWorkItem)"/> queues it without allocating.</summary>
internal interface IWorkItem : IThreadPoolWorkItem
{
    /// <summary>Gets an exception of <see cref="Run"/>.</summary>
    Guard Guard => Guard.Unowned;

    void Run();

    void IThreadPoolWorkItem.Execute()
    {
        try
        {
            Run();
        }
        catch (Exception failure)
        {
            Guard.Fail(failure);
        }
    }
}
