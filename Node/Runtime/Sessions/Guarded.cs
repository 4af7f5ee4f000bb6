using System.Runtime.CompilerServices;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Rpc;

namespace Wetware.Host.Sessions;

/// <summary>
/// Wraps an object of a session, and passes calls on while the rights of the account are valid. After that, it refuses calls, and cancels
/// those in progress. If a call returns further objects of the node, they are guarded in the same way, so that they stop working even if
/// the account has passed them on.
/// </summary>
/// <param name="server">The object, which this wrapper disposes of.</param>
/// <param name="life">The lifetime of the account's rights.</param>
internal sealed class Guarded(ICapabilityServer server, RightsLife life) : ICapabilityServer, IServerWrapper, IDisposable
{
    private static readonly GuardedCancellation<CallContext> s_cancel = new(Guard.Unowned, static call => call.Cancel());

    /// <summary>
    /// The wrapped object, for callers in this process. An object that can be called directly must check the rights itself.
    /// </summary>
    public ICapabilityServer Inner => server is LazyServer lazy ? lazy.Value : server;

    public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
    {
        if (life.Over.IsCancellationRequested)
        {
            return ValueTask.FromException(life.Denial);
        }

        var work = server.DispatchAsync(interfaceId, methodId, call);
        if (!work.IsCompletedSuccessfully)
        {
            return EndAsync(work, call);
        }

        GuardResults(call);
        return work;
    }

    public void Dispose()
    {
        Invariant.Check(server is not IAsyncDisposable);
        (server as IDisposable)?.Dispose();
    }

    [AsyncMethodBuilder(typeof(PooledTaskBuilder))]
    private async ValueTask EndAsync(ValueTask work, CallContext call)
    {
        await using var end = s_cancel.Register(call, life.Over).ConfigureAwait(false);
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (life.Over.IsCancellationRequested)
        {
            throw life.Denial;
        }

        GuardResults(call);
    }

    private void GuardResults(CallContext call)
    {
        if (call.ResultCapabilities is not { Count: > 0 } returned)
        {
            return;
        }

        for (var i = 0u; i < returned.Count; i++)
        {
            // Guard only the node's own objects. Services that store capabilities, such as anchors and channels, also return objects of
            // applications and other peers.
            if (
                returned[i] is Capability capability
                && capability.TryGetServer<ICapabilityServer>(out var made)
                && made is not Guarded
                && made.GetType().Assembly.IsDefined(typeof(NodeAssemblyAttribute), inherit: false)
            )
            {
                returned.Replace(i, Capability.Serve(new Guarded(new Held(capability.AddRef(), made), life)));
            }
        }
    }

    /// <summary>An object together with the reference that keeps it alive.</summary>
    private sealed class Held(Capability reference, ICapabilityServer server) : ICapabilityServer, IDisposable
    {
        public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call) =>
            server.DispatchAsync(interfaceId, methodId, call);

        public void Dispose() => reference.Dispose();
    }
}
