using Wetware.Rpc;

namespace Wetware.Host.Sessions;

/// <summary>Serves an <see cref="IWetwareService"/>, whose capability may belong to another process.</summary>
internal sealed class ApplicationService(IWetwareService service) : ISessionService
{
    public string Name => service.Name;

    public SessionPart Open(SessionContext session) => new(new Forwarder(service.Open(session.Account)));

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
}
