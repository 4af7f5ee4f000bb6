using Wetware.Client;
using Wetware.Host.Membership;
using Wetware.Host.Platform.Budget;
using Wetware.Host.Sessions;

namespace Wetware.Host.Services.Anchors;

/// <summary>The service for anchors: the named slots in the memory of all nodes, and sessions with those nodes.</summary>
/// <param name="hosts">The nodes of the cluster.</param>
/// <param name="budget">The node's memory budget, of which anchors get a part.</param>
internal sealed class AnchorsService(IHosts hosts, MemoryBudget budget) : ISessionService
{
    private readonly Lazy<AnchorTree> _tree = new(() => new(budget.Anchors));

    public string Name => ServiceNames.Anchors;

    /// <summary>
    /// True, so that this service opens after the other services of a session: a node's anchor holds a session that contains them.
    /// </summary>
    public bool OpensLast => true;

    public SessionPart Open(SessionContext session) => new(AnchorScope.NewRoot(hosts, _tree, session));
}
