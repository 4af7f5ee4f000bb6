using Wetware.Core.Threading;

namespace Wetware.Host.Platform.Loops;

/// <summary>
/// Runs one expensive read at a time for all its callers. Those that call during a read share the next one, so no result is older than its
/// call. Safe for concurrent use.
/// </summary>
/// <param name="read">Does the read. It must have its own timeout. The callers share its result, so they must not change it.</param>
internal sealed class ReadCoalescer<T>(Func<Task<T>> read) : Batcher<TaskCompletionSource<T>>
{
    public Task<T> ReadAsync()
    {
        var caller = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Add(caller);
        return caller.Task;
    }

    protected override bool AllowsBatch(int inFlight, bool hasCompleted) => inFlight == 0;

    protected override async ValueTask StartAsync(List<TaskCompletionSource<T>> batch)
    {
        var reading = Task.Run(read);
        await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        batch.ForEach(caller => caller.SetFromTask(reading));
        Complete();
    }
}
