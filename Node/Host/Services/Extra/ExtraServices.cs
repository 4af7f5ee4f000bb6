using Wetware.Host.Sessions;
using Wetware.Protocol.Wire;
using Wetware.Rpc;

namespace Wetware.Host.Services.Extra;

/// <summary>The services of the application that embeds the node. Each is granted by its own name.</summary>
internal sealed class ExtraServices(IReadOnlyList<IWetwareService> services) : IService
{
    public string Name => "extra";

    public IEnumerable<string> Names => services.Select(static service => service.Name);

    /// <summary>The policy decides about each service separately.</summary>
    public bool IsGranted(SessionRights rights) => true;

    public IServiceSession Open(SessionOpening session)
    {
        var opened = new List<(string Name, Capability Capability)>();
        foreach (var service in services)
        {
            if (session.Rights.Includes(service.Name))
            {
                opened.Add((service.Name, session.Rights.Serve(new Forwarder(service.Open(session.Rights.Account)))));
            }
        }

        return new ExtraSession(opened);
    }

    /// <summary>Passes calls on to the application's object. Owns the reference to it.</summary>
    private sealed class Forwarder(Capability target) : ICapabilityServer, IDisposable
    {
        public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call)
        {
            if (target.TryGetServer<ICapabilityServer>(out var server))
            {
                return server.DispatchAsync(interfaceId, methodId, call);
            }

            var request = target.NewRequest(interfaceId, methodId);
            request.Params.Set(call.Parameters);
            call.ReleaseParams();
            call.TailCall(in request);
            return default;
        }

        public void Dispose() => target.Dispose();
    }

    private sealed class ExtraSession(List<(string Name, Capability Capability)> opened) : IServiceSession
    {
        public void Bind(Session.Builder wire, bool isOwner)
        {
            var extra = wire.InitExtra(opened.Count);
            for (var i = 0; i < opened.Count; i++)
            {
                extra[i].SetName(opened[i].Name);
                extra[i].SetCapability(opened[i].Capability);
            }
        }

        public void Dispose() => opened.ForEach(static one => one.Capability.Dispose());
    }
}
