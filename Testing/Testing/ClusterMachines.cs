using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;

namespace Wetware.Testing;

/// <summary>
/// Lets a <see cref="TestCluster"/> wait for an application's state machines. It polls, because their threads raise no event.
/// </summary>
internal static class ClusterMachines
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// Waits until the Raft group of each state machine has all its voters, and each voter has started the machine or failed to start it.
    /// </summary>
    public static async Task WaitUntilPlacedAsync(IReadOnlyList<WetwareNode> nodes, TimeSpan timeout, CancellationToken stop)
    {
        var session = nodes[0].Session;
        var registered = nodes.Where(static node => node.Options.Votes).SelectMany(static node => node.Options.Machines);
        foreach (var hosts in registered.GroupBy(static machine => machine.Name))
        {
            var voters = Math.Min(hosts.Count(), hosts.Min(static machine => machine.Replicas));
            MachineInfo? machine = null;
            await PollAsync($"{voters} replicas of machine '{hosts.Key}'", IsPlacedAsync, timeout, stop).ConfigureAwait(false);
            foreach (var node in nodes.Where(node => node.Groups.Any(group => group.Group == machine!.Group)))
            {
                // Wait until each voter has applied the last change of members. Otherwise, it might not know yet that it is a voter, and
                // could not be elected if the node that founded the group fails.
                await node.Consensus.Loop.ReadAsync(machine!.Group, timeout, null).ConfigureAwait(false);
            }

            async Task<bool> IsPlacedAsync()
            {
                var groups = await session.Groups.ListAsync(stop).ConfigureAwait(false);
                machine = (await session.Machines.ListAsync(stop).ConfigureAwait(false)).FirstOrDefault(one => one.Name == hosts.Key);
                return machine is { Version: > 0 }
                    && groups.Any(group => group.Id == machine.Group && !group.IsMoving && group.Voters.Length >= voters)
                    && machine.Replicas.All(static replica => replica is { Version: > 0, Condition: not ConditionKind.MachineBehind });
            }
        }
    }

    /// <summary>
    /// Waits until the state machines on a node have fired their timers up to a time, in Unix milliseconds on the replicated clock.
    /// </summary>
    public static async Task FireTimersAsync(WetwareNode node, ulong time, TimeSpan timeout, CancellationToken stop)
    {
        if (node.Running?.Layers.Groups.Machines.Replicas is not { } replicas)
        {
            return;
        }

        foreach (var group in node.Groups.Select(static status => status.Group))
        {
            await PollAsync($"the timers of the machine in group {group}", () => replicas.FireTimersAsync(group, time, stop), timeout, stop)
                .ConfigureAwait(false);
        }
    }

    private static async Task PollAsync(string what, Func<Task<bool>> holds, TimeSpan timeout, CancellationToken stop)
    {
        var retry = new Retry(s_pause) { Timeout = timeout };
        WetwareException? last = null;
        do
        {
            try
            {
                if (await holds().ConfigureAwait(false))
                {
                    return;
                }
            }
            catch (WetwareException failure) when (failure.IsTransient)
            {
                last = failure;
            }
        } while (await retry.TryAgainAsync(stop).ConfigureAwait(false));

        throw new WetwareException(FailureReason.TimedOut, $"waited in vain for {what}", last);
    }
}
