using Wetware.Rpc;

namespace Wetware.Host.Services.Registry;

/// <summary>Keeps a location listed as long as there is a reference to this object.</summary>
/// <param name="hub">The list that contains the location.</param>
/// <param name="id">The id of the location's entry in that list.</param>
/// <param name="ended">Called once, when the entry has ended.</param>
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
