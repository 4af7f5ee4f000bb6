using Wetware.Capnp;
using Wetware.Core;
using Wetware.Host.Replication;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines;

/// <summary>Asks single replicas of application state machines, on any member. This needs no leader. Safe for concurrent use.</summary>
internal sealed class MachinePeers(GroupRouter router)
{
    /// <summary>
    /// The status of a machine's voters, and of its running spares (standby learners). Stopped spares are omitted, because they are normal
    /// after a deployment that starts new nodes before it stops the old ones.
    /// </summary>
    public async Task<MachineReplicaInfo[]> DescribeAsync(GroupPlace place, CancellationToken stop) =>
        Array.FindAll(await DescribeAsync(place.Id, place.Holders.Union(place.Spares), stop).ConfigureAwait(false), replica =>
            replica.Condition != ConditionKind.Unreachable || place.Holders.Contains(replica.Node)
        );

    public Task<MachineReplicaInfo[]> DescribeAsync(GroupId group, IEnumerable<NodeId> members, CancellationToken stop) =>
        Task.WhenAll(members.Select(member => DescribeAsync(group, member, stop)));

    /// <summary>
    /// Sends one replica a request that does not enter the log, such as a status query. Returns null if the member does not answer.
    /// </summary>
    public async Task<Outcome?> AskAsync(GroupId group, NodeId member, byte[] request, CancellationToken stop)
    {
        try
        {
            return await router.SendToAsync(member, new(group, RequestKind.StaleQuery, request), stop).ConfigureAwait(false);
        }
        catch (WetwareException)
        {
            return null;
        }
    }

    private static MachineReplicaInfo Absent(NodeId member, ConditionKind kind, string why) =>
        new(member)
        {
            Condition = kind,
            Severity = ConditionSeverity.Error,
            Trouble = why,
        };

    private async Task<MachineReplicaInfo> DescribeAsync(GroupId group, NodeId member, CancellationToken stop)
    {
        var outcome = await AskAsync(group, member, new MachineRequest(MachineRequestKind.Status).Encode(), stop).ConfigureAwait(false);
        if (outcome is not { Kind: OutcomeKind.Committed, Reply: var reply })
        {
            return outcome is null
                ? Absent(member, ConditionKind.Unreachable, "it does not answer")
                : Absent(member, ConditionKind.CatchingUp, "it has not caught up");
        }

        using var message = new MessageReader();
        message.Open(reply);
        return MachineCodec.Read(message.GetRoot<Protocol.Wire.MachineService.Replica.Reader>());
    }
}
