using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;

namespace Wetware.Client.Hosting;

/// <summary>
/// Runs a hosted service whenever this host holds its lock. Invariant: it releases the lock only after the service has ended.
/// </summary>
/// <param name="locks">The client through which the lock is acquired.</param>
/// <param name="name">The name of the lock.</param>
/// <param name="options">Its options.</param>
/// <param name="scopes">Creates the scope of each run.</param>
/// <param name="create">Creates the service in a scope, which owns it.</param>
/// <param name="health">The health condition of the service.</param>
/// <param name="logger">The log.</param>
internal sealed partial class SingletonRunner(
    LockClient locks,
    string name,
    LockOptions? options,
    IServiceScopeFactory scopes,
    Func<IServiceProvider, LockHandle, IHostedService> create,
    SingletonHealth health,
    ILogger logger
) : BackgroundService
{
    private static readonly TimeSpan s_delay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_delayMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_refusalMax = TimeSpan.FromSeconds(5);

    private bool _hasFailedTrial;

    /// <summary>Cancelled when the host's shutdown is no longer graceful. Set before the stop begins.</summary>
    private CancellationToken _shutdownTimeout;

    /// <summary>
    /// Creates the service in a scope without its lock, which reveals a fault even in an instance of the application that does not run the
    /// service; null to skip this trial.
    /// </summary>
    public required Action<IServiceProvider> Trial { get; init; }

    /// <summary>Moves the service to the first running instance of a new build; null to leave it where it is.</summary>
    public SingletonCanary? Canary { get; init; }

    /// <exception cref="InvalidOperationException">The container cannot resolve the service.</exception>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (await TryCreateAsync().ConfigureAwait(false) is InvalidOperationException failure)
        {
            throw new InvalidOperationException($"singleton '{name}' cannot be created: {failure.Message}", failure);
        }

        await base.StartAsync(cancellationToken).ConfigureAwait(false);
    }

    public override Task StopAsync(CancellationToken cancellationToken)
    {
        _shutdownTimeout = cancellationToken;
        return base.StopAsync(cancellationToken);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(CompeteAsync(stoppingToken), Canary?.RunAsync(stoppingToken) ?? Task.CompletedTask);

    private async Task CompeteAsync(CancellationToken stoppingToken)
    {
        var retry = new Retry(s_delay) { DelayMax = s_delayMax };
        while (_hasFailedTrial && !stoppingToken.IsCancellationRequested)
        {
            await retry.DelayAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await TryCreateAsync().ConfigureAwait(false);
        }

        while (await TryAcquireAsync(stoppingToken).ConfigureAwait(false) is { } held)
        {
            var (started, hasFailed, yields) = (TimeProvider.System.GetTimestamp(), false, false);
            await using (held.ConfigureAwait(false))
            {
                yields = Canary is not null && await Canary.MustYieldAsync(stoppingToken).ConfigureAwait(false);
                hasFailed = !yields && !await TryRunAsync(held, stoppingToken).ConfigureAwait(false);
            }

            if (yields)
            {
                await Task.Delay(s_delay, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (TimeProvider.System.GetElapsedTime(started) > SingletonHealth.WorksAfter)
            {
                retry.Reset();
            }

            if (hasFailed)
            {
                await retry.DelayAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>Runs the <see cref="Trial"/>. Returns its exception, or null if it succeeded.</summary>
    private async Task<Exception?> TryCreateAsync()
    {
        try
        {
            var scope = scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                Trial(scope.ServiceProvider);
            }

            _hasFailedTrial = false;
            health.SetObstacle(null);
            return null;
        }
        catch (Exception failure)
        {
            Failed(logger, name, failure);
            _hasFailedTrial = true;
            health.SetObstacle($"it cannot be created: {ConsumerErrors.Describe(failure)}");
            return failure;
        }
    }

    /// <summary>Waits for the lock, and retries after failures. Returns null if the host stops, or its client is closed.</summary>
    private async Task<LockHandle?> TryAcquireAsync(CancellationToken stop)
    {
        for (var retry = new Retry(s_delay) { DelayMax = s_delayMax }; !stop.IsCancellationRequested; )
        {
            try
            {
                // The cluster refuses a caller without the right to the lock at once. So if the call has not failed after this short wait,
                // this instance has the right, and the reported problem can be cleared.
                var acquiring = AcquireAsync(stop);
                await ((Task)acquiring).WaitAsync(s_refusalMax, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!acquiring.IsFaulted)
                {
                    health.SetObstacle(null);
                }

                return await acquiring.ConfigureAwait(false);
            }
            catch (WetwareException failure)
            {
                NotAcquired(logger, name, failure.Message);
                if (failure.Reason is FailureReason.Denied or FailureReason.Invalid)
                {
                    health.SetObstacle($"it cannot take its lock: {failure.Message}");
                }

                await retry.DelayAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception failure) when (failure is ObjectDisposedException || stop.IsCancellationRequested)
            {
                break;
            }
        }

        return null;
    }

    private async Task<LockHandle> AcquireAsync(CancellationToken stop)
    {
        health.OnLockRequested();
        try
        {
            return await locks.AcquireAsync(name, options, stop).ConfigureAwait(false);
        }
        finally
        {
            health.OnLockRequestEnded();
        }
    }

    /// <summary>Returns false if the service has thrown.</summary>
    private async Task<bool> TryRunAsync(LockHandle held, CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(held.Lost, stop);
        var watching = Canary?.WatchAsync(end) ?? Task.CompletedTask;
        Exception? thrown = null;
        health.OnStarted();
        try
        {
            end.Token.ThrowIfCancellationRequested();
            Starts(logger, name, held.FencingToken);
            var scope = scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                await RunAsync(create(scope.ServiceProvider, held), held, end.Token).ConfigureAwait(false);
            }

            return true;
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            return true;
        }
        catch (Exception failure)
        {
            Failed(logger, name, failure);
            thrown = end.IsCancellationRequested ? null : failure;
            return false;
        }
        finally
        {
            health.OnEnded(thrown);
            await end.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task RunAsync(IHostedService service, LockHandle held, CancellationToken end)
    {
        try
        {
            await HostedLifecycle.StartAsync(service, end).ConfigureAwait(false);
            await WorkOf(service).WaitAsync(end).ConfigureAwait(false);
            await Task.Delay(Timeout.Infinite, end).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested || held.Lost.IsCancellationRequested)
        {
            if (held.Lost.IsCancellationRequested)
            {
                Lost(logger, name, held.RenewalFailure?.Message ?? "it was released, or not renewed in time");
            }
        }
        finally
        {
            try
            {
                using var abort = CancellationTokenSource.CreateLinkedTokenSource(held.Lost, _shutdownTimeout);
                await HostedLifecycle.StopAsync(service, abort.Token).ConfigureAwait(false);
            }
            finally
            {
                // StopAsync returns when its token is cancelled, even if the work continues.
                await WorkOf(service).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        if (WorkOf(service).IsFaulted)
        {
            await WorkOf(service).ConfigureAwait(false);
        }
    }

    private static Task WorkOf(IHostedService service) => (service as BackgroundService)?.ExecuteTask ?? Task.CompletedTask;

    [LoggerMessage(3120, LogLevel.Information, "singleton '{Name}' starts on this instance, with fencing token {FencingToken}")]
    private static partial void Starts(ILogger logger, string name, ulong fencingToken);

    [LoggerMessage(3121, LogLevel.Warning, "singleton '{Name}' has lost its lock, and stops on this instance: {Reason}")]
    private static partial void Lost(ILogger logger, string name, string reason);

    [LoggerMessage(3122, LogLevel.Error, "singleton '{Name}' has failed; it starts again here or on another instance")]
    private static partial void Failed(ILogger logger, string name, Exception failure);

    [LoggerMessage(3123, LogLevel.Warning, "singleton '{Name}' cannot acquire its lock, and tries again: {Reason}")]
    private static partial void NotAcquired(ILogger logger, string name, string reason);
}
