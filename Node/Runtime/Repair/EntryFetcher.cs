using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Replication;
using Wetware.Protocol.Members;
using Wetware.Raft.Log;

namespace Wetware.Host.Repair;

/// <summary>
/// Repairs the entries that a start has found damaged, from any member. A leader would send them, but a member with such an entry does not
/// campaign, so there may be none. The checksum of the stored record decides whether a copy is that entry.
/// </summary>
internal sealed class EntryFetcher(RaftLoop loop, WriteAheadLog log, GroupRouter router, ILogger logger)
{
    /// <summary>Entries that are listed in one call on the loop.</summary>
    private const int PageCount = 256;

    /// <summary>The pause before each round. It leaves the repair to a leader, which needs no restart.</summary>
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(3);

    /// <summary>Runs until no entry is damaged.</summary>
    /// <returns>Whether a group's entries were repaired on the disk, so that the log must be opened again.</returns>
    public async Task<bool> RunAsync(CancellationToken stop)
    {
        var retry = new Retry(s_interval, loop.Time) { HasJitter = false };
        while (
            await OnLoopAsync(() => log.Groups.Where(static group => group.HasUnknown).ToArray()).ConfigureAwait(false) is [_, ..] groups
        )
        {
            await retry.DelayAsync(stop).ConfigureAwait(false);
            var isRepaired = false;
            foreach (var group in groups)
            {
                isRepaired |=
                    router.FindLocal(group.Id)?.Group.Status is { } status
                    && status.Leader == NodeId.None
                    && await RepairAsync(group, [.. status.Voters.Concat(status.Learners).Except([status.Node])], stop)
                        .ConfigureAwait(false);
            }

            if (isRepaired)
            {
                return true;
            }
        }

        return false;
    }

    /// <returns>Whether there were damaged entries, and all are repaired.</returns>
    private async Task<bool> RepairAsync(GroupLog group, NodeId[] members, CancellationToken stop)
    {
        var last = LogIndex.Zero;
        while (await OnLoopAsync(() => ListAfter(group, last)).ConfigureAwait(false) is [_, ..] page)
        {
            foreach (var entry in page)
            {
                if (entry.Term is null || !await RepairAsync(group, entry.Index, members, stop).ConfigureAwait(false))
                {
                    return false;
                }

                last = entry.Index;
            }
        }

        return last != LogIndex.Zero;
    }

    private async Task<bool> RepairAsync(GroupLog group, LogIndex index, NodeId[] members, CancellationToken stop)
    {
        // An earlier round may have repaired it.
        if (await OnLoopAsync(() => group.ReadStored(index) is not null).ConfigureAwait(false))
        {
            return true;
        }

        foreach (var member in members)
        {
            if (
                await AskAsync(member, group.Id, index, stop).ConfigureAwait(false) is [_, ..] copy
                && await OnLoopAsync(() => group.TryRestore(index, copy)).ConfigureAwait(false)
            )
            {
                Metrics.Repaired.Add(1);
                Log.EntryRepaired(logger, index.Value, group.Id.Value, member.ToString());
                return true;
            }
        }

        return false;
    }

    private static UnknownEntry[] ListAfter(GroupLog group, LogIndex last) =>
        [.. group.Unknown().Where(entry => entry.Index > last).Take(PageCount)];

    /// <returns>The member's copy; empty if it has none or does not answer.</returns>
    private async Task<byte[]> AskAsync(NodeId member, GroupId group, LogIndex index, CancellationToken stop)
    {
        try
        {
            return await router
                .Peers.CallAsync(
                    member,
                    GroupPeers.Patience,
                    async (remote, limit) =>
                    {
                        using var answer = remote.StoredEntry(group.Value, index.Value, limit);
                        return (await answer.ConfigureAwait(false)).Bytes.ToArray();
                    },
                    stop
                )
                .ConfigureAwait(false);
        }
        catch (WetwareException)
        {
            return [];
        }
    }

    private Task<T> OnLoopAsync<T>(Func<T> call) => loop.CallAsync(GroupInfo.First, call);
}
