using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Core.Threading;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Replication;
using Wetware.Protocol.Health;
using Wetware.Protocol.Members;
using Wetware.Raft;
using Wetware.Raft.Log;
using Peer = Wetware.Protocol.Wire.Consensus.Client;

namespace Wetware.Host.Control.Repair;

/// <summary>
/// Fetches copies of the log entries that were found damaged when the node started, and gives them to the group's
/// <see cref="EntryRepair"/>. Normally, a leader sends them again. But a member with a damaged entry does not campaign, so the group might
/// have no leader. This class acts only in that case.
/// </summary>
/// <remarks>
/// Invariants:
/// 1. Only an entry that this node has stored and cannot read is asked for. So a fetch neither replaces a readable entry nor makes the log
///    longer. This class checks that before it asks, and <see cref="EntryRepair.TryRestore"/> before it writes.
/// 2. A round asks for the entries of a group in rising order, and for each at most once, so the round ends.
/// A member's answer is not trusted: <see cref="EntryRepair"/> refuses a copy that it cannot prove to be the lost entry.
/// </remarks>
internal sealed class EntryFetcher(RaftLoop loop, WriteAheadLog log, GroupRouter router, ILogger logger)
{
    /// <summary>The pause before each round. It gives a leader the time to send the entries, which needs no restart of this node.</summary>
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(3);

    /// <summary>The least time between two restarts that fetch a snapshot. Meanwhile, the node serves its other groups.</summary>
    private static readonly TimeSpan s_statePause = TimeSpan.FromMinutes(1);

    private readonly MemberDirectory _logged = new();
    private volatile HealthCondition? _condition;

    /// <summary>Which entry no member has provided in the last round; null if there is none. Safe for concurrent use.</summary>
    public HealthCondition? Condition => _condition;

    /// <summary>Runs until no entry is damaged.</summary>
    /// <param name="followsStateRepair">Whether this start of the node has already tried to fetch snapshots from other members.</param>
    /// <param name="stop">Ends it.</param>
    /// <returns>
    /// Whether the node must restart to complete the repair: it then reads the restored entries, or fetches a snapshot that replaces them.
    /// </returns>
    public async Task<bool> RunAsync(bool followsStateRepair, CancellationToken stop)
    {
        var retry = new Retry(s_interval, loop.Time) { HasJitter = false };
        while (
            await OnLoopAsync(() => log.Groups.Where(static group => group.HasUnknown).ToArray()).ConfigureAwait(false) is [_, ..] groups
        )
        {
            await retry.DelayAsync(stop).ConfigureAwait(false);
            var needsStart = false;
            HealthCondition? condition = null;
            foreach (var group in groups)
            {
                if (
                    router.FindLocal(group.Id)?.Group.Status is not { } status
                    || status.Leader != NodeId.None
                    || await OnLoopAsync(group.Repair).ConfigureAwait(false) is not { } repair
                )
                {
                    continue;
                }

                var logged = await OnLoopAsync(() => LoggedMembers.Read(group)).ConfigureAwait(false);
                logged.ForEach(_logged.Set);
                NodeId[] members =
                [
                    .. status.Voters.Concat(status.Learners).Concat(logged.Select(static one => one.Node)).Except([status.Node]),
                ];
                var compacted = await LearnAsync(group.Id, repair, members, stop).ConfigureAwait(false);
                var left = await RestoreAsync(group, repair, members, stop).ConfigureAwait(false);

                // Even a partial repair is worth a restart, because the restored entries may name the members that have the rest.
                needsStart |= await OnLoopAsync(() => repair.HasRestored).ConfigureAwait(false);
                if (left is not { } missing)
                {
                    continue;
                }

                if (
                    compacted.Exists(last => last >= missing && GroupEpoch.Of(last) == GroupEpoch.Of(missing))
                    && (!followsStateRepair || retry.Elapsed > s_statePause)
                    && await OnLoopAsync(log.Snapshots.TryMarkSuspect).ConfigureAwait(false)
                )
                {
                    needsStart = true;
                }
                else if (members.Length > 0)
                {
                    condition ??= Unrepaired(group.Id, missing) with { Replica = status.Node };
                }
            }

            _condition = condition;
            if (needsStart)
            {
                return true;
            }
        }

        _condition = null;
        return false;
    }

    private static HealthCondition Unrepaired(GroupId group, LogIndex index) =>
        new(
            ConditionKind.StateDamaged,
            new(group),
            $"entry {index} in the log of group {group} is damaged, the group has no leader, and no member has provided a copy; "
                + "start all members, with room on their disks. If that does not help, see 'ww recover'"
        );

    /// <summary>The next entry that needs a copy; null if there is none. Must be called on the Raft loop.</summary>
    private static LogIndex? NextMissing(GroupLog group, EntryRepair repair)
    {
        var next = repair.Next;
        Invariant.Check(next is null || (next > group.LastIndex && next <= group.StoredLast));
        return next;
    }

    private static async Task<LogTerms?> ReadTermsAsync(Peer remote, GroupId group, CancellationToken limit)
    {
        using var answer = remote.StoredTerms(group.Value, limit);
        var results = await answer.ConfigureAwait(false);
        var ranges = new List<TermRange>();
        foreach (var range in results.Ranges)
        {
            ranges.Add(new(new(range.Term), new(range.First), new(range.Last)));
        }

        return new(new(results.Compacted), new(results.Commit), ranges);
    }

    private static async Task<Entry?> ReadEntryAsync(Peer remote, GroupId group, LogIndex index, CancellationToken limit)
    {
        using var answer = remote.StoredEntry(group.Value, index.Value, limit);
        var results = await answer.ConfigureAwait(false);
        return new(new(results.Term), index, (EntryType)results.Kind, results.Bytes.ToArray());
    }

    /// <summary>Asks the members for the terms of their logs, from which the repair learns which entries it needs.</summary>
    /// <returns>For each member that has answered, the last entry that it has only in a snapshot.</returns>
    private async Task<List<LogIndex>> LearnAsync(GroupId group, EntryRepair repair, NodeId[] members, CancellationToken stop)
    {
        var asked = members.Select(member => AskAsync(member, (remote, limit) => ReadTermsAsync(remote, group, limit), stop));
        var answers = (await Task.WhenAll(asked).ConfigureAwait(false)).OfType<LogTerms>().ToList();
        return await OnLoopAsync(() =>
            {
                answers.ForEach(repair.Learn);
                return answers.ConvertAll(static terms => terms.Compacted);
            })
            .ConfigureAwait(false);
    }

    /// <returns>The first entry that no member has provided; null if there is none.</returns>
    private async Task<LogIndex?> RestoreAsync(GroupLog group, EntryRepair repair, NodeId[] members, CancellationToken stop)
    {
        var previous = LogIndex.Zero;
        while (await OnLoopAsync(() => NextMissing(group, repair)).ConfigureAwait(false) is { } index)
        {
            Invariant.Check(index > previous);
            previous = index;

            // The node's own copy is tried first, because it can be intact: an entry is also in doubt if a later write to the log was lost,
            // and might have replaced it.
            if (
                !await OnLoopAsync(() => group.ReadStored(index) is { } own && repair.TryRestore(own)).ConfigureAwait(false)
                && !await FetchAsync(group.Id, repair, index, members, stop).ConfigureAwait(false)
            )
            {
                return await OnLoopAsync(() => repair.Next).ConfigureAwait(false);
            }
        }

        return null;
    }

    /// <summary>
    /// Asks the members for one entry. The member that has it is moved to the front, so that a silent member does not delay each further
    /// entry.
    /// </summary>
    private async Task<bool> FetchAsync(GroupId group, EntryRepair repair, LogIndex index, NodeId[] members, CancellationToken stop)
    {
        foreach (var (i, member) in members.Index())
        {
            if (
                await AskAsync(member, (remote, limit) => ReadEntryAsync(remote, group, index, limit), stop).ConfigureAwait(false)
                    is { } copy
                && await OnLoopAsync(() => repair.TryRestore(copy)).ConfigureAwait(false)
            )
            {
                (members[0], members[i]) = (member, members[0]);
                Metrics.Repaired.Add(1);
                Log.EntryRepaired(logger, index.Value, group.Value, member.ToString());
                return true;
            }
        }

        return false;
    }

    /// <returns>The answer; null if there is none.</returns>
    private async Task<T?> AskAsync<T>(NodeId member, Func<Peer, CancellationToken, Task<T>> ask, CancellationToken stop)
    {
        try
        {
            return await router.Peers.Including(_logged.Find).CallAsync(member, GroupPeers.Patience, ask, stop).ConfigureAwait(false);
        }
        catch (WetwareException)
        {
            return default;
        }
    }

    private Task<T> OnLoopAsync<T>(Func<T> call) => loop.CallAsync(GroupInfo.First, call);
}
