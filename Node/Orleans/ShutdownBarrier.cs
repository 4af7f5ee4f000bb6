using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Wetware.Orleans;

/// <summary>
/// A silo that has left waits for those that are still leaving. They need a quorum to say so, and its embedded node stops after it. Each
/// has a key while it leaves, because silos that stop together can take seconds to change the membership table.
/// </summary>
internal sealed partial class ShutdownBarrier(KeyStore store, IOptions<WetwareOrleansOptions> options, ILogger<ShutdownBarrier> logger)
    : ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    /// <summary>A call that takes longer has lost its quorum, because the others have stopped.</summary>
    private static readonly TimeSpan s_callMax = TimeSpan.FromSeconds(3);

    private readonly Guid _id = Guid.NewGuid();

    private string Leaving => store.Root + "leaving/";

    private string Key => $"{Leaving}{_id:N}";

    /// <remarks>Stages stop in reverse order.</remarks>
    public void Participate(ISiloLifecycle lifecycle)
    {
        lifecycle.Subscribe(
            nameof(ShutdownBarrier),
            ServiceLifecycleStage.Last,
            static _ => Task.CompletedTask,
            stop => TryAsync(EnterAsync, stop)
        );
        lifecycle.Subscribe(nameof(ShutdownBarrier), ServiceLifecycleStage.First, static _ => Task.CompletedTask, WaitAsync);
    }

    private Task<bool> EnterAsync(CancellationToken stop) =>
        store.TryCommitAsync(Key, 0, change => change.Put(Key, default, 2 * options.Value.Timeout), stop);

    private async Task WaitAsync(CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(options.Value.Timeout);
        while (await TryAsync(LeaveAsync, limit.Token).ConfigureAwait(false))
        {
            await Task.Delay(s_interval, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Returns whether others are still leaving.</summary>
    private async Task<bool> LeaveAsync(CancellationToken stop)
    {
        await store.DeleteAllAsync(Key, stop).ConfigureAwait(false);
        return (await store.ListAsync(Leaving, stop).ConfigureAwait(false)).Count > 0;
    }

    private async Task<bool> TryAsync(Func<CancellationToken, Task<bool>> call, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(s_callMax);
        try
        {
            return await call(limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is OperationCanceledException or TimeoutException or OrleansException)
        {
            StopsAnyway(logger, failure.Message);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Information, "the silo stops without waiting for the others: {Reason}")]
    private static partial void StopsAnyway(ILogger logger, string reason);
}
