using Wetware.Client;
using Wetware.Host.Membership;
using Wetware.Host.Sessions;

namespace Wetware.Host.Services.Registry;

/// <summary>The services of the cluster and their providers.</summary>
/// <param name="hosts">The nodes of the cluster.</param>
internal sealed class RegistryService(IHosts hosts) : IService
{
    private readonly ProviderHub _hub = new(TimeProvider.System);

    public string Name => ServiceNames.Registry;

    public IServiceSession Open(SessionOpening session)
    {
        var registry = session.Rights.Serve<Protocol.Wire.Registry.Client>(new RegistryServer(_hub, hosts, session.Rights));
        return new Lent(wire => wire.SetRegistry(registry), registry);
    }

    public ValueTask DisposeAsync() => default;
}
