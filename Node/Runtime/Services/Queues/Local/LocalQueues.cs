using Wetware.Core;
using Wetware.Host.Replication;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>Finds the queues of this node's replicas, for work on one replica such as a repair.</summary>
internal static class LocalQueues
{
    public static ReplicaQueues? FindQueues(this IGroupRouter router, GroupId group) => (ReplicaQueues?)router.FindLocal(group)?.BuiltIn;

    public static IEnumerable<ReplicaQueues> ListQueues(this GroupRouter router) =>
        router.Local.Select(static local => (ReplicaQueues)local.BuiltIn);
}
