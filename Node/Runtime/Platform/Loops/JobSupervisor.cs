using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Protocol.Health;

namespace Wetware.Host.Platform.Loops;

/// <summary>
/// Watches the background jobs of a node. It logs each failure, and keeps a health condition for it. Safe for concurrent use.
/// </summary>
internal sealed class JobSupervisor(ILogger logger, TimeProvider time)
{
    /// <summary>
    /// The number of consecutive rounds of a job that may fail for an expected reason, such as an election, before a health condition is
    /// reported.
    /// </summary>
    private const int FailedRoundsMax = 10;

    private readonly ConcurrentDictionary<string, HealthCondition> _failed = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource _faulted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isStopping;

    /// <summary>
    /// Runs the threads, timers and callbacks of the node. Unlike a job, such code changes state that other parts rely on. So the node stops
    /// after an exception in it.
    /// </summary>
    public Guard Guard => field ??= new(Fail);

    /// <summary>Wakes the jobs that run at an interval. The Raft loop drives it.</summary>
    public Pulse Pulse => field ?? Interlocked.CompareExchange(ref field, new(time, Guard), null) ?? field;

    /// <summary>Fails at the first exception under the <see cref="Guard"/>, and never completes otherwise.</summary>
    public Task Faulted => _faulted.Task;

    /// <summary>The clock by which the jobs run.</summary>
    public TimeProvider Time => time;

    /// <summary>A health condition for each job that has died, or keeps failing.</summary>
    public IEnumerable<HealthCondition> Conditions => _failed.Values;

    /// <summary>Watches a job. If the job fails, the node keeps running without it.</summary>
    /// <param name="name">The job's name.</param>
    /// <param name="job">The running job.</param>
    /// <param name="stop">
    /// The job's own signal to end. Any other cancellation counts as a failure, such as a timeout that has escaped.
    /// </param>
    /// <returns>A task that completes when the job ends, and never faults.</returns>
    public async Task WatchAsync(string name, Task job, CancellationToken stop)
    {
        try
        {
            await job.ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            var isEnding = _isStopping || stop.IsCancellationRequested;
            if (!isEnding || failure is not (OperationCanceledException or ObjectDisposedException or WetwareException))
            {
                Log.JobDied(logger, name, failure);
                _failed[name] = new(ConditionKind.JobFailed, new(default, name), $"the upkeep of {name} has ended: {failure.Message}");
            }
        }
    }

    /// <summary>Called when one round (run) of a repeating job has failed.</summary>
    /// <param name="name">The job.</param>
    /// <param name="failure">The reason.</param>
    /// <param name="rounds">How many have failed in a row.</param>
    /// <param name="isRetried">False if the work of this round is lost, which is always worth a warning.</param>
    public void ReportRound(string name, Exception failure, long rounds, bool isRetried = true)
    {
        var bug = failure is WetwareException ? null : failure;

        // Each healthy start has such moments: a new group has its leader before the directory says that it is founded.
        if (isRetried && rounds == 1 && failure is WetwareException { Reason: FailureReason.Unavailable })
        {
            Log.ChoreWaits(logger, name, failure.Message);
        }
        else if (rounds is 1 or FailedRoundsMax + 1)
        {
            Log.ChoreFailed(logger, name, failure.Message, bug);
        }

        if (bug is not null || rounds > FailedRoundsMax)
        {
            _failed[name] = new(ConditionKind.JobFailed, new(default, name), $"the upkeep of {name} fails: {failure.Message}")
            {
                Severity = ConditionSeverity.Warning,
            };
        }
    }

    /// <summary>Called when a job works again, or is no longer needed.</summary>
    public void Clear(string name) => _failed.TryRemove(name, out _);

    /// <summary>
    /// Called when the node stops. Jobs then lose their resources, so their cancellations and disposal errors are no longer reported.
    /// </summary>
    public void Stop() => _isStopping = true;

    private void Fail(Exception failure)
    {
        _faulted.TrySetException(new WetwareException($"background work of the node has failed: {failure.Message}", failure));
        Log.WorkFailed(logger, failure);
    }
}
