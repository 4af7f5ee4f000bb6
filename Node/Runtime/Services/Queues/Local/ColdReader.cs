using Wetware.Queue.Storage;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>Reads from the disk for queries, so that the Raft loop continues meanwhile. Safe for concurrent use.</summary>
internal sealed class ColdReader(TimeProvider time)
{
    /// <summary>Each read blocks a thread of the application's pool.</summary>
    private const int ConcurrentMax = 2;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(1);

    private readonly TaskScheduler _threads = new ConcurrentExclusiveSchedulerPair(
        TaskScheduler.Default,
        ConcurrentMax
    ).ConcurrentScheduler;

    /// <summary>Returns false after a failure or a timeout.</summary>
    public async Task<bool> TryFetchAsync(ColdRead read)
    {
        var fetch = Task.Factory.StartNew(read.TryFetch, CancellationToken.None, TaskCreationOptions.None, _threads);
        try
        {
            return await fetch.WaitAsync(s_timeout, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return false;
        }
    }
}
