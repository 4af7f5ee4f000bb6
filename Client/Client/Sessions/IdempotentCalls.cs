using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>Calls that can be repeated on another node, because they have no effect, or the same one each time.</summary>
internal static class IdempotentCalls
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Asks the node to which the session is connected. If that node is lost, or knows no leader while another node does, asks the node to
    /// which the session switches.
    /// </summary>
    /// <param name="source">Provides the connected node.</param>
    /// <param name="ask">Asks one node.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="WetwareException">The node refuses the call, or there is no other node.</exception>
    public static async Task<T> AskAsync<T>(
        this ISessionSource source,
        Func<GrantedServices, Task<T>> ask,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            var services = source.Current;
            try
            {
                return await UntilCanceledAsync(ask(services), cancellationToken).ConfigureAwait(false);
            }
            catch (RpcException failure)
            {
                RpcFailures.Mark(failure);
                if (!await source.RecoverAsync(services, failure, cancellationToken).ConfigureAwait(false))
                {
                    throw;
                }
            }
        }
    }

    /// <summary>
    /// Like <see cref="AskAsync"/>, but a failure after the caller has cancelled becomes an <c>OperationCanceledException</c>.
    /// </summary>
    public static Task<T> CallAsync<T>(
        this ISessionSource source,
        Func<GrantedServices, Task<T>> ask,
        CancellationToken cancellationToken
    ) => RpcFailures.TranslateAsync(() => source.AskAsync(ask, cancellationToken), cancellationToken);

    /// <summary>Waits for the next node after a call has failed.</summary>
    /// <returns>True if the session has switched to another node, so that the call should be repeated.</returns>
    /// <exception cref="WetwareException">The node's release does not support the call, or no node answered in time.</exception>
    public static async Task<bool> RecoverAsync(
        this ISessionSource source,
        GrantedServices services,
        RpcException failure,
        CancellationToken cancellationToken
    ) =>
        failure.Type == RpcErrorType.Disconnected ? await RenewAsync(source, services, failure, cancellationToken).ConfigureAwait(false)
        : failure.Type == RpcErrorType.Unimplemented && ReleaseOf(services) != Protocol.Release.Current
            ? throw new RpcException(
                failure.Type,
                $"the node runs Wetware {ReleaseOf(services)}, and does not support this call of {Protocol.Release.Current}: "
                    + failure.Message,
                inner: failure
            )
        : failure.Reason == FailureReason.Unavailable && await source.LeavesAsync(services, cancellationToken).ConfigureAwait(false);

    /// <summary>Waits for the next attempt of a query that has found no quorum, or an unavailable node.</summary>
    /// <param name="source">Provides the retry settings of the session.</param>
    /// <param name="failure">The failure of the last attempt.</param>
    /// <param name="since">The timestamp of the first attempt.</param>
    /// <param name="stop">Stops waiting. The cancellation exception then has the last failure as its inner exception.</param>
    /// <returns>
    /// Whether to try again. False after any other failure, once <c>OutageMax</c> has passed, and if the session's owner does not retry
    /// queries.
    /// </returns>
    public static async Task<bool> RetryQueryAsync(this ISessionSource source, WetwareException failure, long since, CancellationToken stop)
    {
        try
        {
            return source.Owner is { RetriesQueries: true }
                && failure
                    is { Reason: FailureReason.Unavailable, NeedsOperator: false }
                        and not RpcException { Type: RpcErrorType.Disconnected }
                && await new Retry(s_pause) { Started = since, Timeout = source.OutageMax }
                    .TryAgainAsync(stop)
                    .ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            throw new OperationCanceledException(failure.Message, failure, stop);
        }
    }

    /// <summary>The build of the node that serves a session.</summary>
    public static Protocol.Release ReleaseOf(GrantedServices services) => Protocol.Release.Read(services.Session.Wire.Local.Release);

    /// <summary>Waits for the next node. If the client is disposed first, the call fails with that reason, not with the lost node.</summary>
    private static async Task<bool> RenewAsync(
        ISessionSource source,
        GrantedServices services,
        RpcException lost,
        CancellationToken stop
    ) =>
        await source.RenewAsync(services, stop).ConfigureAwait(false)
        || (
            source.Owner?.EndReason is { } reason && reason != lost.Message ? throw new RpcException(lost.Type, reason, inner: lost) : false
        );

    /// <summary>
    /// Lets the caller stop waiting on cancellation. Otherwise, a call to a node in this process ends only with its handler, which can wait
    /// for a quorum.
    /// </summary>
    private static Task<T> UntilCanceledAsync<T>(Task<T> asking, CancellationToken cancellationToken)
    {
        const TaskContinuationOptions OnFault = TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously;
        if (cancellationToken.CanBeCanceled)
        {
            // Observe the task's exception, so that a failure after the cancellation is not reported as unobserved.
            _ = asking.ContinueWith(static failed => failed.Exception, CancellationToken.None, OnFault, TaskScheduler.Default);
        }

        return asking.WaitAsync(cancellationToken);
    }
}
