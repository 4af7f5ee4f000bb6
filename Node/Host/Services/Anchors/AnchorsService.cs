using Wetware.Client;
using Wetware.Host.Budget;
using Wetware.Host.Membership;
using Wetware.Host.Sessions;

namespace Wetware.Host.Services.Anchors;

/// <summary>The registers of all nodes, and sessions with those nodes. It must follow all other services of a session.</summary>
/// <param name="hosts">The nodes of the cluster.</param>
/// <param name="budget">The memory of the node.</param>
internal sealed class AnchorsService(IHosts hosts, MemoryBudget budget) : IService
{
    private readonly Lazy<AnchorTree> _tree = new(() => new(budget.Anchors));

    public string Name => ServiceNames.Anchors;

    public IServiceSession Open(SessionOpening session)
    {
        var root = AnchorScope.NewRoot(hosts, _tree, session);
        return new Lent(wire => wire.SetAnchor(root), root);
    }
}
