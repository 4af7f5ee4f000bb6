using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Protocol.Queues;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>Keeps the cluster's own refusals and outages from counting against one consumer's messages. Safe for concurrent use.</summary>
internal sealed class ClusterRefusals
{
    /// <summary>How long a refused handler keeps its place, so that the consumer waits instead of running through its queue.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>How long after a refusal handlers get an allowance. Their commands then go unbatched, so it must end.</summary>
    private static readonly TimeSpan s_allowanceLasts = TimeSpan.FromMinutes(1);

    // The timestamp of the last refusal for lack of room; 0 if there was none.
    private long _refusedAt;

    /// <summary>
    /// Finds the cluster's refusal or absence among the causes of a failure; null if there is none. A limit that the application has set
    /// on a queue is none: a handler that publishes to its own full queue would wait for ever. Nor is the failure of an RPC to another service.
    /// </summary>
    public static WetwareException? CauseOf(Exception? failure) =>
        failure switch
        {
            null => null,
            WetwareException
            {
                Limit.Name: nameof(QueueOptions.MessagesMax) or nameof(QueueOptions.BytesMax) or nameof(QueueOptions.AcceptedMax),
            } => null,
            RpcException { IsOfCluster: false } => null,
            UnansweredException
            or WetwareException { Reason: FailureReason.Exhausted or FailureReason.Unavailable or FailureReason.OutcomeUnknown }
            or WetwareException { Reason: FailureReason.Storage, InnerException: StorageException } => (WetwareException)failure,
            AggregateException all when all.InnerExceptions.Any(static one => CauseOf(one) is null) => null,
            _ => CauseOf(failure.InnerException),
        };

    /// <summary>
    /// Ends a lease, and tries again while the cluster refuses that, because an expiry would count as an attempt. A repeat is harmless: the
    /// operation acts only on the lease that its token names.
    /// </summary>
    public static async ValueTask SettleAsync(Lease lease, QueueOperation operation, CancellationToken stop)
    {
        for (var retry = Outages.NewRetry(); ; )
        {
            using var limit = new CancellationTokenSource(Lease.GiveBackMax);
            try
            {
                await lease.Binding.Commands.ExecuteAsync(QueueCommand.Transact(operation), limit.Token).ConfigureAwait(false);
                return;
            }
            catch (Exception failure) when (failure is WetwareException or OperationCanceledException or ObjectDisposedException)
            {
                if (stop.IsCancellationRequested || lease.IsLost || (CauseOf(failure) is null && !limit.IsCancellationRequested))
                {
                    return;
                }
            }

            await retry.DelayAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Whether a lease's queue gives no prompt answer, so that its handler may have been waiting for the cluster too.</summary>
    public static async Task<bool> IsAwayAsync(Lease lease)
    {
        using var limit = new CancellationTokenSource(s_pause);
        try
        {
            await lease.Binding.Commands.QueryAsync(QueueQuery.Stats(lease.Binding.Id), limit.Token).ConfigureAwait(false);
            return false;
        }
        catch (Exception failure) when (failure is WetwareException or OperationCanceledException or ObjectDisposedException)
        {
            return limit.IsCancellationRequested || CauseOf(failure) is not null;
        }
    }

    /// <summary>Gives the handler that the caller runs next an allowance, if the cluster has lately lacked room.</summary>
    public HandlerAllowance? Allow(Lease lease) =>
        Volatile.Read(ref _refusedAt) is not 0 and var at && TimeProvider.System.GetElapsedTime(at) < s_allowanceLasts
            ? HandlerAllowance.Begin(lease.Bytes)
            : null;

    /// <summary>Notes a refusal, and waits a moment.</summary>
    public async Task PauseAsync(WetwareException cause, CancellationToken stop)
    {
        if (cause.Reason == FailureReason.Exhausted)
        {
            Volatile.Write(ref _refusedAt, TimeProvider.System.GetTimestamp());
        }

        await Task.Delay(s_pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
