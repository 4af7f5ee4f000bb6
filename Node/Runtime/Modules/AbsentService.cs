using Wetware.Client;
using Wetware.Core;
using Wetware.Host.Sessions;
using Wetware.Rpc;

namespace Wetware.Host.Modules;

/// <summary>Stands in for a service of a module that the node does not have, so that a call says what is missing.</summary>
internal sealed class AbsentService(string name, string module) : ISessionService, ICapabilityServer
{
    public static IEnumerable<AbsentService> All =>
        [
            new(ServiceNames.Processes, "Programs"),
            new(ServiceNames.Detach, "Programs"),
            new(ServiceNames.Names, "Programs"),
            new(ServiceNames.Crawls, "Crawling"),
            new(ServiceNames.Http, "Crawling"),
            new(ServiceNames.PubSub, "Ephemeral"),
            new(ServiceNames.Channels, "Ephemeral"),
            new(ServiceNames.Registry, "Ephemeral"),
            new(ServiceNames.Anchors, "Ephemeral"),
        ];

    public string Name => name;

    public SessionPart Open(SessionContext session) => new(this);

    public ValueTask DispatchAsync(ulong interfaceId, ushort methodId, CallContext call) =>
        ValueTask.FromException(
            new WetwareException(
                FailureReason.Unsupported,
                $"the node does not serve '{name}'; use another node, or give this one the {module}Module of Wetware.Modules.{module}"
            )
        );
}
