namespace Wetware.Rpc.Tests;

/// <summary>Serves every method with one function.</summary>
internal sealed class DelegateServer(Func<CallContext, ValueTask> handle) : ICapabilityServer
{
    public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call) => handle(call);
}
