using Wetware.Client;

namespace Wetware.Host.Sessions;

/// <summary>The services of a node. Safe for concurrent use.</summary>
/// <param name="node">This node.</param>
/// <param name="services">The services. Each can use those before it.</param>
internal sealed class NodeServices(LocalNode node, IReadOnlyList<ISessionService> services)
{
    /// <summary>This node.</summary>
    public LocalNode Node => node;

    /// <summary>Opens a session. The caller must dispose it after passing it on.</summary>
    public NodeSession Open(SessionRights rights, bool textPeerIds = false) =>
        Open(
            rights,
            textPeerIds ? node with { HasTextPeerIds = true } : node,
            service => rights.Includes(service.Name),
            reservedKeys: null
        );

    /// <summary>
    /// Opens a session for the HTTP API, with only services that hold no resource except memory. It includes the queue service even if that
    /// is not granted, so that the account can use its own <see cref="IdempotencyKeys"/>. Every other key and queue still needs a grant.
    /// </summary>
    public NodeSession OpenForHttp(SessionRights rights) =>
        Open(
            rights,
            node,
            service =>
                service.Name is ServiceNames.Queues
                || (service.Name is ServiceNames.View or ServiceNames.Machines && rights.Includes(service.Name)),
            IdempotencyKeys.Of(rights)
        );

    /// <summary>
    /// Opens a session for the node's own work, with only the queue service. It can also use the reserved keys that start with the given
    /// prefix.
    /// </summary>
    public NodeSession OpenQueues(SessionRights rights, string reservedKeys) =>
        Open(rights, node, static service => service.Name is ServiceNames.Queues, reservedKeys);

    private NodeSession Open(SessionRights rights, LocalNode local, Func<ISessionService, bool> includes, string? reservedKeys)
    {
        var session = new NodeSession(local, rights, services.Select(static service => service.Name));
        var context = new SessionContext(session, reservedKeys);
        try
        {
            foreach (var service in services.Where(includes))
            {
                session.Add(service, service.Open(context));
            }

            return session;
        }
        catch
        {
            session.Dispose();
            throw;
        }
    }
}
