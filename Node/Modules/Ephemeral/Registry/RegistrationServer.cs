using Wetware.Rpc;

namespace Wetware.Host.Services.Registry;

/// <summary>Keeps a service's location in the registry until the last reference to this object is released, or the entry expires.</summary>
/// <param name="hub">The list that contains the location.</param>
/// <param name="id">The id of the location's entry in that list.</param>
/// <param name="ended">Called once, when this object is disposed.</param>
internal sealed class RegistrationServer(ProviderHub hub, ulong id, Action ended) : Protocol.Wire.Registry.Registration.IServer, IDisposable
{
    public ValueTask RenewAsync(
        CallContext<Protocol.Wire.Registry.Registration.RenewParams.Reader, Protocol.Wire.Registry.Registration.RenewResults.Builder> call
    )
    {
        hub.Renew(id, call.Params.Ttl);
        return ValueTask.CompletedTask;
    }

    public void Dispose()
    {
        hub.Remove(id);
        ended();
    }
}
