using Microsoft.Extensions.Logging;
using Wetware.Client;
using Wetware.Client.Hosting;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Raft.Log;

namespace Wetware.Host.Startup;

/// <summary>
/// Starts the runs of a node (each lasts from a start to a stop) one after another, and keeps the application's session across them. Safe
/// for concurrent use.
/// </summary>
/// <param name="isHosted">
/// Whether the node runs in a .NET generic host. It then restarts after a transient fault, and its first start succeeds even while the
/// configured peers are down.
/// </param>
/// <param name="logger">The logger of the node.</param>
// A CancellationTokenSource without a timer has no resources to release.
#pragma warning disable CA1001
internal sealed class NodeSupervisor(bool isHosted, ILogger logger)
#pragma warning restore CA1001
{
    private const string NotStarted = "the node has not started; it starts with the host";

    /// <summary>If the log is damaged again within this time, the disk is failing, and the node does not restart.</summary>
    private static readonly TimeSpan s_repairsApart = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_pauseMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_pauseMax = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _completion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TaskCompletionSource _nextRun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile NodeRun? _run;
    private long? _repairedAt;
    private int _isBegun;

    public SessionSwitch Session { get; } = new(NotStarted, WetwareClientOptions.Default.OutageMax) { Owner = { RetriesQueries = true } };

    /// <summary>Completes when the last run has ended.</summary>
    public Task Completion => _completion.Task;

    /// <summary>The latest run, which may have ended.</summary>
    /// <exception cref="InvalidOperationException">There has been none.</exception>
    public NodeRun Run => _run ?? throw new InvalidOperationException(NotStarted);

    /// <summary>The run that serves calls; null before the first, between two, and after the last.</summary>
    public NodeRun? Running => Session.IsAttached && _run is { Completion.IsCompleted: false } run ? run : null;

    /// <summary>
    /// Returns a task that completes when the task that <c>signal</c> picks from the latest run completes, or when the next run has
    /// started.
    /// </summary>
    public Task OrNextRun(Func<NodeRun, Task> signal)
    {
        var next = _nextRun.Task;
        return _run is not { } run ? next
            : isHosted ? Task.WhenAny(signal(run), next)
            : signal(run);
    }

    /// <summary>Waits for a run that serves calls.</summary>
    /// <exception cref="WetwareException">None has started in time, or the node has stopped.</exception>
    public async Task<NodeRun> WhenRunningAsync()
    {
        var next = _nextRun.Task;
        if (Running is { } run)
        {
            return run;
        }

        Session.Owner.OnWait?.Invoke();
        Task changed = Task.WhenAny(next, Completion);
        await changed.WaitAsync(Session.OutageMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return Running ?? throw new WetwareException(FailureReason.Unavailable, Session.Reason);
    }

    /// <summary>Starts the first run. If that fails, the node is not restarted.</summary>
    public async Task StartAsync(RuntimeOptions options, CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(Interlocked.Exchange(ref _isBegun, 1) != 0, this);
        try
        {
            PackageVersions.RequireSame();
            WarmUp.Begin();
            options.Validate();
            new Access.AccessMode(options).RequireProtection();
            Session.Owner.Log = SessionLog.For(logger);
            Session.Owner.Time = options.Clock ?? options.Time;
            Session.Owner.ExpectFounding(options.FoundAfter);
            Session.Detach("the node is still starting");
            await StartRunAsync(options, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            End($"the node could not start: {failure.Message}");
            throw;
        }

        _ = SuperviseAsync(options);
    }

    /// <param name="cancellationToken">Ends the graceful phase early.</param>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        if (Interlocked.Exchange(ref _isBegun, 1) == 0)
        {
            End("the node has stopped");
        }
        else if (_run is { } run)
        {
            await run.StopAsync(cancellationToken).ConfigureAwait(false);
        }

        await Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task StartRunAsync(RuntimeOptions options, CancellationToken cancellationToken)
    {
        _run = await NodeRun.StartAsync(options, Session, isHosted, logger, cancellationToken).ConfigureAwait(false);
        Interlocked.Exchange(ref _nextRun, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    private async Task SuperviseAsync(RuntimeOptions options)
    {
        var retry = new Retry(s_pauseMin, options.Time) { DelayMax = s_pauseMax };
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                if (!isFirst)
                {
                    await retry.DelayAsync(_stop.Token).ConfigureAwait(false);
                    await StartRunAsync(options, _stop.Token).ConfigureAwait(false);
                }

                // A stop that was requested during the start has not seen this run, so stop it here.
                await (_stop.IsCancellationRequested ? Run.StopAsync(CancellationToken.None) : Run.Completion).ConfigureAwait(false);
                break;
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                break;
            }
            catch (Exception failure) when (isHosted && IsTransient(failure, options))
            {
                Log.Restarting(logger, failure.Message);
                Session.Detach($"the node is restarting: {failure.Message}");
                if (retry.Elapsed > s_repairsApart)
                {
                    retry.Reset();
                }
            }
            catch (Exception failure)
            {
                End($"the node has stopped: {failure.Message}", failure);
                return;
            }
        }

        End("the node has stopped");
    }

    /// <summary>
    /// Whether a restart can recover from a failure. That includes a damaged log entry, which peers can repair, unless damage recurs too
    /// soon.
    /// </summary>
    private bool IsTransient(Exception failure, RuntimeOptions options)
    {
        if (failure is not LogDamagedException)
        {
            return failure is RestartException;
        }

        var isRare = _repairedAt is not { } last || options.Time.GetElapsedTime(last) > s_repairsApart;
        _repairedAt = options.Time.GetTimestamp();
        return isRare;
    }

    private void End(string reason, Exception? failure = null)
    {
        Session.End(reason);
        _ = failure is null ? _completion.TrySetResult() : _completion.TrySetException(failure);
    }
}
