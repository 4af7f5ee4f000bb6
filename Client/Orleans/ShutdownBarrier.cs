using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Wetware.Orleans;

/// <summary>
/// Makes a silo that has left the Orleans cluster wait for the silos that are still leaving. They need a Wetware quorum to record their
/// departure, and this silo's embedded node, which may be part of that quorum, stops right after the silo. Each silo marks itself as
/// leaving with a replicated key. The membership table would show that too late, because silos that stop together can take seconds to
/// change it.
/// </summary>
/// <remarks>
/// Orleans retries each change of a silo's status for <see cref="ClusterMembershipOptions.MaxJoinAttemptTime"/>, whatever the exception and
/// the host's timeout. A stopping silo no longer needs that time for joining, so this class lowers it when the stop begins.
/// </remarks>
internal sealed partial class ShutdownBarrier(
    KeyStore store,
    IOptions<WetwareOrleansOptions> options,
    IOptions<ClusterMembershipOptions> membership,
    ILogger<ShutdownBarrier> logger
) : ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The timeout of a call during shutdown. A slower call is taken to mean that the quorum is lost, because the other nodes have stopped.
    /// </summary>
    private static readonly TimeSpan s_callMax = TimeSpan.FromSeconds(3);

    private readonly Guid _id = Guid.NewGuid();

    private string Leaving => store.Root + "leaving/";

    private string Key => $"{Leaving}{_id:N}";

    /// <remarks>Stages stop in reverse order.</remarks>
    public void Participate(ISiloLifecycle lifecycle)
    {
        OnStop(ServiceLifecycleStage.Last, EnterAsync);

        // Check the quorum again one stage before the silo declares itself dead, because the quorum may have been lost since the stop
        // began.
        OnStop(ServiceLifecycleStage.RuntimeInitialize + 2, _ => RequireQuorumAsync(token => store.GetAsync(Key, token)));
        OnStop(ServiceLifecycleStage.First, WaitAsync);

        void OnStop(int stage, Func<CancellationToken, Task> stop) =>
            lifecycle.Subscribe(nameof(ShutdownBarrier), stage, static _ => Task.CompletedTask, stop);
    }

    private Task EnterAsync(CancellationToken stop)
    {
        LimitRetries(options.Value.Timeout);
        return RequireQuorumAsync(token =>
            store.TryCommitAsync(Key, 0, change => change.Put(Key, default, 2 * options.Value.Timeout), token)
        );
    }

    /// <summary>Makes a call that needs a quorum. If it fails, each remaining step of the shutdown gets only one short attempt.</summary>
    private async Task RequireQuorumAsync(Func<CancellationToken, Task> call)
    {
        if (!await TryAsync(AskAsync, CancellationToken.None).ConfigureAwait(false))
        {
            LimitRetries(s_callMax);
            store.LimitTimeout(s_callMax);
        }

        async Task<bool> AskAsync(CancellationToken limit)
        {
            await call(limit).ConfigureAwait(false);
            return true;
        }
    }

    private void LimitRetries(TimeSpan limit)
    {
        if (membership.Value.MaxJoinAttemptTime > limit)
        {
            membership.Value.MaxJoinAttemptTime = limit;
        }
    }

    private async Task WaitAsync(CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(options.Value.Timeout);
        while (await TryAsync(LeaveAsync, limit.Token).ConfigureAwait(false))
        {
            await Task.Delay(s_interval, CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Deletes the key that marks this silo as leaving. Returns whether other silos are still leaving.</summary>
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
