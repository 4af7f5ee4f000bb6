using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol.Wire;

namespace Wetware.Host.Sessions;

/// <summary>The services of a node. Safe for concurrent use.</summary>
/// <param name="node">This node.</param>
/// <param name="services">The services. Each can use those before it.</param>
internal sealed class NodeServices(LocalNode node, IReadOnlyList<IService> services)
{
    /// <summary>This node.</summary>
    public LocalNode Node => node;

    /// <summary>Opens a session. The caller must dispose it after passing it on.</summary>
    public NodeSession Open(SessionRights rights, bool textPeerIds = false) =>
        Open(rights, textPeerIds ? node with { HasTextPeerIds = true } : node, service => service.IsGranted(rights), reservedKeys: null);

    /// <summary>
    /// Opens a session for the HTTP API, which holds nothing but memory. It always has the queues, for its <see cref="IdempotencyKeys"/>.
    /// Each other key and queue still needs its right.
    /// </summary>
    public NodeSession OpenForHttp(SessionRights rights) =>
        Open(
            rights,
            node,
            service =>
                service.Name is ServiceNames.Queues
                || (service.Name is ServiceNames.View or ServiceNames.Machines && service.IsGranted(rights)),
            IdempotencyKeys.Of(rights)
        );

    private NodeSession Open(SessionRights rights, LocalNode local, Func<IService, bool> includes, string? reservedKeys)
    {
        var parts = new List<IServiceSession>(services.Count);
        var opening = new SessionOpening(local, rights, Describe, parts) { ReservedKeys = reservedKeys };
        foreach (var service in services)
        {
            if (includes(service))
            {
                parts.Add(service.Open(opening));
            }
        }

        // A login without any granted service is refused earlier.
        Invariant.Check(parts.Count > 0 && parts.Count <= services.Count);
        return new NodeSession(local, Describe, parts);

        void Describe(Session.Account.Builder wire) => rights.Write(wire, services.SelectMany(static service => service.Names));
    }
}
