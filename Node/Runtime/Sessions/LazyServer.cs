using Wetware.Rpc;

namespace Wetware.Host.Sessions;

/// <summary>An object that is created at its first call. Safe for concurrent use.</summary>
/// <param name="create">Creates it.</param>
/// <param name="released">Called at the last release, whether or not the object exists.</param>
internal sealed class LazyServer(Func<ICapabilityServer> create, Action? released = null) : ICapabilityServer, IDisposable
{
    private readonly Lazy<ICapabilityServer> _server = new(create);

    public ICapabilityServer Value => _server.Value;

    public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call) =>
        Value.DispatchAsync(interfaceId, methodId, call);

    public void Dispose()
    {
        if (_server.IsValueCreated)
        {
            (Value as IDisposable)?.Dispose();
        }

        released?.Invoke();
    }
}
