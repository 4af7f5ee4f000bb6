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

    /// <summary>Gives an in-process call the exceptions of an RPC call, and resumes its caller on the thread pool.</summary>
    /// <remarks>
    /// The answer of another node arrives on the receiving thread of a connection. A caller that blocked there would stall that connection,
    /// and one that disposed its host would wait for ever for that very thread.
    /// </remarks>
    [AsyncMethodBuilder(typeof(PooledTaskBuilder<>))]
    public static async ValueTask<T> AsCallAsync<T>(ValueTask<T> work)
    {
        var waits = !work.IsCompleted;
        try
        {
            return await work.ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not (RpcException or OperationCanceledException))
        {
            throw RpcException.From(failure);
        }
        finally
        {
            if (waits && !Thread.CurrentThread.IsThreadPoolThread)
            {
                await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            }
        }
    }
}
