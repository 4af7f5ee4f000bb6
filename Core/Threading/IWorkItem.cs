namespace Wetware.Core.Threading;

/// <summary>
/// Work for the thread pool whose exceptions go to a Guard instead of ending the process. <see cref="Guard.Queue(IWorkItem)"/> queues it
/// without allocating.
/// </summary>
internal interface IWorkItem : IThreadPoolWorkItem
{
    /// <summary>The guard that receives any exception from <see cref="Run"/>.</summary>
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
