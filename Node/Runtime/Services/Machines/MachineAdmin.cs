using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Control.Machines;
using Wetware.Host.Replication;
using Wetware.Host.Services.Machines.Runner;
using Wetware.Host.Services.Queues;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Services.Machines;

/// <summary>
/// Carries out an operator's changes of application state machines, such as an upgrade or a removal. Each is decided by one transaction in
/// the replicated directory of machines, and <see cref="MachinePlacement"/> completes it, so a caller that dies leaves nothing half done.
/// Safe for concurrent use.
/// </summary>
internal sealed class MachineAdmin(
    MachineDirectory machines,
    GroupDirectory groups,
    GroupRouter router,
    VersionSwitch versions,
    MachineLocator locator,
    MachinePeers peers,
    TimeSpan timeout
)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    /// <exception cref="WetwareException">The change is not possible, or has not ended in time.</exception>
    public async Task ChangeAsync(MachineChange change, string name, string newName, CancellationToken stop)
    {
        var retry = new Retry(s_pause, router.Time) { Timeout = timeout };
        GroupId? group;
        while ((group = await TryAsync(change, name, newName, retry, stop).ConfigureAwait(false)) is null)
        {
            await WaitAsync($"machine '{name}' is starting or changing; see 'ww machine ls'").ConfigureAwait(false);
        }

        while ((await machines.ListPendingAsync().ConfigureAwait(false)).Exists(pending => pending.Group == group))
        {
            await WaitAsync($"the change is recorded, and ends when group {group} has a leader; see 'ww group ls'").ConfigureAwait(false);
        }

        async Task WaitAsync(string why)
        {
            if (!await retry.TryAgainAsync(stop).ConfigureAwait(false))
            {
                throw new WetwareException(FailureReason.TimedOut, why);
            }
        }
    }

    private static WetwareException Conflict(string why) => new(FailureReason.Conflict, why);

    private static MachineRecord? WithoutName(MachineRecord record, string name, List<MachineHost> hosts)
    {
        var isFormer = name == record.Former;
        if (hosts.FindAll(host => isFormer ? host.Name == name : record.Has(host.Name)) is [_, ..] users)
        {
            throw Conflict(
                $"machine '{name}' is registered on {string.Join(' ', users.Select(static host => host.Node))}; "
                    + "deploy a build without it, and remove members that are gone"
            );
        }

        return isFormer ? record with { Former = null } : null;
    }

    /// <returns>The group of the machine; null if the attempt must be repeated.</returns>
    private async Task<GroupId?> TryAsync(MachineChange change, string name, string newName, Retry retry, CancellationToken stop)
    {
        var revision = (await router.AskAsync(QueueQuery.Get(GroupDirectory.Version.ToArray()), stop).ConfigureAwait(false))
            .Keys.SingleOrDefault()
            .Revision;
        var record = await machines.FindAsync(name).ConfigureAwait(false)
            ?? throw new WetwareException(FailureReason.NotFound, $"there is no machine '{name}'; see 'ww machine ls'");
        var hosts = await machines.ListHostsAsync().ConfigureAwait(false);
        var attempt = change switch
        {
            // Retry while the directory still lists a machine that this node no longer registers, as right after the node's start.
            _ when hosts.Exists(host => host.Node == router.Peers.Self && !locator.IsRegisteredHere(host.Name)) => Task.FromResult(false),
            MachineChange.Remove => ReplaceAsync(record, WithoutName(record, name, hosts), revision, stop),
            _ when record.Switched < record.Version => Task.FromResult(false),
            MachineChange.Upgrade => UpgradeAsync(record, hosts.FindAll(host => record.Has(host.Name)), retry, stop),
            MachineChange.Rename => RenameAsync(record, newName, hosts, revision, stop),
            MachineChange.Accept => AcceptAsync(record, revision, retry, stop),
            _ => throw new WetwareException(FailureReason.Unsupported, $"this node does not know change {change} of a machine"),
        };
        return await attempt.ConfigureAwait(false) ? record.Group : null;
    }

    private async Task<bool> AcceptAsync(MachineRecord record, ulong revision, Retry retry, CancellationToken stop)
    {
        var place = (await groups.ReadAsync().ConfigureAwait(false)).First(one => one.Id == record.Group);
        var replicas = await peers.DescribeAsync(place, stop).ConfigureAwait(false);
        if (Array.TrueForAll(replicas, static one => one.IsSound) || router.LevelOf(record.Group) < FeatureLevel.AdoptedStates)
        {
            var entry = MachineRequests.Accept(place.Wanted.Length).Encode();
            return await machines.ReplaceAsync(record, record, entry, revision, stop).ConfigureAwait(false);
        }

        // A replica that still answers comes first, because clients have seen its state. Otherwise, the operator chooses by the node.
        var source = replicas
            .Where(one => place.Wanted.Contains(one.Node) && (one.IsSound || one.Condition == ConditionKind.MachineDiverged))
            .MaxBy(one => (one.IsSound, one.Node == router.Peers.Self, one.IsLeader));
        if (source is null || Array.Exists(replicas, static one => one.Condition == ConditionKind.MachineBehind && !one.IsSound))
        {
            return false;
        }

        var request = new GroupRequest(record.Group, RequestKind.Command, MachineRequests.Adopt(source.Node).Encode());
        if (await router.SendAsync(request, stop).ConfigureAwait(false) is not { Kind: OutcomeKind.Committed, Index: var asked })
        {
            return false;
        }

        while (!await HaveAgreedAsync(place, asked, stop).ConfigureAwait(false))
        {
            if (!await retry.TryAgainAsync(stop).ConfigureAwait(false))
            {
                throw new WetwareException(
                    FailureReason.TimedOut,
                    $"the replicas of machine '{record.Name}' do not have the state of member {source.Node} yet; a large state takes longer, "
                        + "so see 'ww machine ls', and that member's log"
                );
            }
        }

        return true;
    }

    /// <summary>Whether the replicas that run have passed an entry, and none of them is in doubt.</summary>
    private async Task<bool> HaveAgreedAsync(GroupPlace place, LogIndex entry, CancellationToken stop)
    {
        var replicas = await peers.DescribeAsync(place, stop).ConfigureAwait(false);
        return Array.Exists(replicas, static one => one.IsSound)
            && !Array.Exists(replicas, one => one.Condition == ConditionKind.MachineDiverged || (one.IsSound && one.Applied <= entry));
    }

    private async Task<bool> UpgradeAsync(MachineRecord record, List<MachineHost> hosts, Retry retry, CancellationToken stop)
    {
        var place = (await groups.ReadAsync().ConfigureAwait(false)).First(one => one.Id == record.Group);
        var newest = hosts.Where(host => place.Holders.Contains(host.Node)).Select(static host => host.Version).DefaultIfEmpty().Max();
        if (newest <= record.Version)
        {
            // Right after a deployment, the directory can still list the former builds. Try again until it has the new ones.
            return !await versions.HasNewerAsync(record, place, stop).ConfigureAwait(false);
        }

        var blocking = await versions.TryRecordAsync(record, place, newest, stop).ConfigureAwait(false);
        var mayPass = Array.TrueForAll(blocking, static one => one.Condition is ConditionKind.MachineBehind or ConditionKind.CatchingUp);
        if (blocking.Length > 0 && (!mayPass || retry.HasExpired))
        {
            var reasons = blocking.Select(static one => $"{one.Node}: {(one.IsSound ? $"it has version {one.Version}" : one.Trouble)}");
            throw Conflict($"machine '{record.Name}' cannot switch to version {newest}; {string.Join("; ", reasons)}");
        }

        return false;
    }

    private async Task<bool> RenameAsync(MachineRecord record, string name, List<MachineHost> hosts, ulong revision, CancellationToken stop)
    {
        if (name == record.Name)
        {
            return true;
        }

        if (
            !record.Has(name)
            && (hosts.Exists(host => host.Name == name) || await machines.FindAsync(name).ConfigureAwait(false) is not null)
        )
        {
            throw Conflict($"there is a machine '{name}' already; rename a machine before a build registers the new name");
        }

        return record.Former is null || record.Former == name
            ? await ReplaceAsync(record, record with { Name = name, Former = record.Name }, revision, stop).ConfigureAwait(false)
            : throw Conflict($"machine '{record.Name}' still has its former name; run 'ww machine rm {record.Former}' first");
    }

    private Task<bool> ReplaceAsync(MachineRecord before, MachineRecord? after, ulong revision, CancellationToken stop)
    {
        var entry = after is null
            ? new MachineRequest(MachineRequestKind.Remove).Encode()
            : new MachineRequest(MachineRequestKind.Rename).Encode(new MachineNames(after.Name, after.Former).Encode());
        return machines.ReplaceAsync(before, after, entry, revision, stop);
    }
}
