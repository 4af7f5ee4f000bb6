using Wetware.Core;
using Wetware.Rpc;

namespace Wetware.Client;

/// <summary>
/// Converts the failure of a call to <see cref="OperationCanceledException"/> if its caller cancelled it. Other failures are already <see
/// cref="WetwareException"/>s.
/// </summary>
internal static class RpcFailures
{
    /// <summary>Records that a failure comes from a call to the cluster. Returns false, so that an exception filter lets it pass.</summary>
    public static bool Mark(Exception failure)
    {
        (failure as RpcException)?.IsOfCluster = true;
        return false;
    }

    /// <summary>Runs a function that makes RPCs, and converts its failure if the caller's token is cancelled.</summary>
    /// <param name="call">Makes the calls.</param>
    /// <param name="cancellationToken">The caller's token, which is also passed to the calls.</param>
    /// <exception cref="WetwareException">A call failed.</exception>
    /// <exception cref="OperationCanceledException">The caller's token was cancelled.</exception>
    public static async Task<T> TranslateAsync<T>(Func<Task<T>> call, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            return await call().ConfigureAwait(false);
        }
        catch (WetwareException failure) when (Mark(failure) || cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(failure.Message, failure, cancellationToken);
        }
    }
}
