using System.Collections.Concurrent;
using Wetware.Capnp;
using Wetware.Core;
using Wetware.Host.Services.Groups;
using Wetware.Host.Services.Queues;
using Wetware.Protocol;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Services.Machines;

/// <summary>Finds the groups of machines, and asks their replicas how they are. Safe for concurrent use.</summary>
/// <param name="registered">The machines of this node.</param>
/// <param name="machines">The directory, read linearizably.</param>
/// <param name="local">The directory, as far as this node has it.</param>
/// <param name="groups">The places of the groups.</param>
/// <param name="router">Reaches the groups.</param>
internal sealed class MachineLocator(
    IReadOnlyList<MachineRegistration> registered,
    MachineDirectory machines,
    MachineDirectory local,
    GroupDirectory groups,
    GroupRouter router
)
{
    private readonly ConcurrentDictionary<string, GroupId> _known = new(StringComparer.Ordinal);

    /// <summary>The group of a machine; null if it has not started yet.</summary>
    /// <exception cref="WetwareException">There is no such machine, or the first group has no quorum.</exception>
    public async ValueTask<GroupId?> FindAsync(string name)
    {
        if (_known.TryGetValue(name, out var group))
        {
            return group;
        }

        var record = await local.FindAsync(name).ConfigureAwait(false) is { Switched: > 0 } stored
            ? stored
            : await machines.FindAsync(name).ConfigureAwait(false);
        if (record is not null)
        {
            return record.Switched > 0 ? _known[name] = record.Group : null;
        }

        // The level is asked for on the loop, because the status may be from before the read.
        if (await router.First.CallAsync(static machine => machine.Level).ConfigureAwait(false) < ClusterLevel.Second)
        {
            throw new WetwareException(FailureReason.Unsupported, $"machine '{name}' needs cluster level 2; run 'ww upgrade finalize'");
        }

        return
            registered.Any(machine => machine.Name == name)
            || (await local.ListHostsAsync().ConfigureAwait(false)).Exists(host => host.Name == name)
            ? null
            : throw new WetwareException(
                FailureReason.NotFound,
                $"there is no machine '{name}': no node has registered it; see 'ww machine ls'"
            );
    }

    /// <exception cref="WetwareException">The first group has no quorum.</exception>
    public async Task<MachineInfo[]> ListAsync(Func<string, bool> isShown, CancellationToken stop)
    {
        var records = (await machines.ListAsync().ConfigureAwait(false)).FindAll(record => isShown(record.Name));
        var places = await groups.ReadAsync().ConfigureAwait(false);
        return await Task.WhenAll(records.Select(DescribeAsync)).ConfigureAwait(false);

        async Task<MachineInfo> DescribeAsync(MachineRecord record)
        {
            var members = places.Find(place => place.Id == record.Group)?.Holders ?? [];
            var replicas = await Task.WhenAll(members.Select(member => AskAsync(member, record.Group, stop))).ConfigureAwait(false);
            return new(record.Name, record.Group, record.Switched, replicas);
        }
    }

    private async Task<MachineReplicaInfo> AskAsync(NodeId member, GroupId group, CancellationToken stop)
    {
        var request = new GroupRequest(group, RequestKind.StaleQuery, new MachineRequest(MachineRequestKind.Status).Encode());
        try
        {
            var outcome =
                member == router.Peers.Self
                    ? await router.ServeAsync(request, stop).ConfigureAwait(false)
                    : await router.Peers.CallAsync(member, GroupPeers.Patience, RelayAsync, stop).ConfigureAwait(false);
            if (outcome.Kind != OutcomeKind.Committed)
            {
                return new(member) { Trouble = "it has not caught up" };
            }

            using var message = new MessageReader();
            message.Open(outcome.Reply);
            return MachineCodec.Read(message.GetRoot<Protocol.Wire.MachineService.Replica.Reader>());
        }
        catch (WetwareException)
        {
            return new(member) { Trouble = "it does not answer" };
        }

        async Task<Outcome> RelayAsync(Protocol.Wire.Consensus.Client remote, CancellationToken limit)
        {
            using var answer = remote.Relay(group.Value, (byte)request.Kind, request.Bytes.Span, 0, 0, 0, limit);
            return OutcomeCodec.Read((await answer.ConfigureAwait(false)).Outcome);
        }
    }
}
