using System.Runtime.CompilerServices;
using Wetware.Core.Threading;
using Wetware.Rpc;

namespace Wetware.Host.Sessions;

/// <summary>
/// Callers in this process can call a service's methods directly, which bypasses <see cref="Guarded"/>. These methods make such a call fail
/// in the same cases, and with the same exceptions, as an RPC call.
/// </summary>
internal static class DirectCalls
{
    /// <exception cref="RpcException">The session's rights have been revoked or changed.</exception>
    public static void RequireAlive(SessionRights rights)
    {
        if (rights.Life.Over.IsCancellationRequested)
        {
            throw RpcException.From(rights.Life.Denial);
        }
    }

    /// <summary>Converts the exceptions of an in-process call to those that an RPC call would throw.</summary>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public static async ValueTask<T> AsCallAsync<T>(ValueTask<T> work)
    {
        try
        {
            return await work.ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not (RpcException or OperationCanceledException))
        {
            throw RpcException.From(failure);
        }
    }
}
