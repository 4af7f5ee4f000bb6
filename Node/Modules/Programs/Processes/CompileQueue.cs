using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Wasm;

namespace Wetware.Host.Services.Processes;

/// <summary>
/// Schedules compilations in two queues, so that long ones do not hold up short ones. Each starts in the short queue. If it takes too long
/// there, it moves to the long queue; if the long queue has no free place, the compilation is cancelled, and starts again when a place
/// there is free. Safe for concurrent use.
/// </summary>
internal sealed class CompileQueue(TimeSpan shortTime)
{
    private readonly FairSemaphore<PeerId> _short = new(Limits.CompilationsMax, holdersPerKey: 1);
    private readonly FairSemaphore<PeerId> _long = new(Limits.CompilationsMax, holdersPerKey: 1);

    public async Task<IModule> RunAsync(PeerId account, Func<CancellationToken, IModule> compile, CancellationToken cancellationToken)
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<IModule>? running;
        await _short.AcquireAsync(account, weight: 1, cancellationToken).ConfigureAwait(false);
        try
        {
            running = StartAsync(compile, attempt.Token);
            await ((Task)running).WaitAsync(shortTime, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (running.IsCompleted || !_long.TryAcquire(account))
            {
                await attempt.CancelAsync().ConfigureAwait(false);
                return await running.ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            running = null;
        }
        finally
        {
            _short.Release(account);
        }

        if (running is null)
        {
            await _long.AcquireAsync(account, weight: 1, cancellationToken).ConfigureAwait(false);
        }

        try
        {
            return await (running ?? StartAsync(compile, cancellationToken)).ConfigureAwait(false);
        }
        finally
        {
            _long.Release(account);
        }
    }

    // Compile on a dedicated thread, because the few threads of the pool must serve the node's connections.
    private static Task<IModule> StartAsync(Func<CancellationToken, IModule> compile, CancellationToken stop) =>
        Task.Factory.StartNew(() => compile(stop), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
