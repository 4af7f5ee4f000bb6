using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Wetware.Orleans;

/// <summary>
/// A silo that has left waits for those that are still leaving. They need a quorum to say so, and its embedded node stops after it.
/// </summary>
internal sealed partial class ShutdownBarrier(
    IMembershipTable table,
    IOptions<WetwareOrleansOptions> options,
    ILogger<ShutdownBarrier> logger
) : ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    /// <summary>A read that takes longer has lost its quorum, because the others have stopped.</summary>
    private static readonly TimeSpan s_readMax = TimeSpan.FromSeconds(3);

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(ShutdownBarrier), ServiceLifecycleStage.First, static _ => Task.CompletedTask, WaitAsync);

    private async Task WaitAsync(CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(options.Value.Timeout);
        try
        {
            while (await IsAnyLeavingAsync(limit.Token).ConfigureAwait(false))
            {
                await Task.Delay(s_interval, limit.Token).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or TimeoutException or OrleansException)
        {
            StopsAnyway(logger, failure.Message);
        }
    }

    private async Task<bool> IsAnyLeavingAsync(CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(s_readMax);
        var all = await table.ReadAllAsync(limit.Token).ConfigureAwait(false);
        return all.Members.Any(static member => member.Item1.Status is SiloStatus.ShuttingDown or SiloStatus.Stopping);
    }

    [LoggerMessage(LogLevel.Information, "the silo stops without knowing that the others have left: {Reason}")]
    private static partial void StopsAnyway(ILogger logger, string reason);
}
