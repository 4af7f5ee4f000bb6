using Microsoft.Extensions.Logging;
using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Protocol;
using Wetware.Protocol.Health;

namespace Wetware.Host.Control.Digests;

/// <summary>
/// Compares the digests (state hashes) of this node's replicas with those of the other members, in one round a second. A leader asks all
/// members of its group, the others ask the voters. Once the replicas of a group agree at the last applied entry, no more calls are made
/// until another entry is applied. If this node's replica differs from the majority, the node restarts to replace its log with a copy from
/// the others.
/// </summary>
/// <param name="loop">The groups of this node.</param>
/// <param name="exchange">Asks the other members.</param>
/// <param name="release">The build of this node.</param>
/// <param name="logger">The log.</param>
internal sealed class DigestMonitor(RaftLoop loop, DigestExchange exchange, Release release, ILogger logger)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// If the log could not be replaced when the node started, the node waits this many rounds before it restarts to try again.
    /// </summary>
    private const int RetryRounds = 60;

    /// <summary>
    /// For how many rounds a mismatch is remembered while its member does not answer. It is then dropped, as the member may be gone for
    /// good.
    /// </summary>
    private const int MismatchRounds = 30;

    private readonly Dictionary<RaftGroup, Replica> _replicas = [];
    private long _round;

    /// <summary>Compares until the node stops.</summary>
    /// <param name="marker">The file that tells the next start to replace the log.</param>
    /// <param name="canReplace">Returns whether the old log can be set aside. The data folder keeps only a few such logs.</param>
    /// <param name="stop">Ends the work.</param>
    /// <exception cref="RestartException">
    /// A replica of this node differs from the majority. The node must restart, which replaces it.
    /// </exception>
    public async Task RunAsync(DivergenceMarker marker, Func<bool> canReplace, CancellationToken stop)
    {
        var marked = marker.Read();
        for (var changed = loop.Groups.Changed; marked is null && IsOnlyReplica(); changed = loop.Groups.Changed)
        {
            await changed.WaitAsync(stop).ConfigureAwait(false);
            await loop.Jobs.Pulse.NextAsync(s_interval, stop).ConfigureAwait(false);
        }

        await WatchAsync(marker, marked, canReplace, stop).ConfigureAwait(false);
    }

    private bool IsOnlyReplica() => loop.Groups.All is [{ Status: { Voters.Length: <= 1, Learners.Length: 0 } }];

    private async Task WatchAsync(DivergenceMarker marker, GroupId? marked, Func<bool> canReplace, CancellationToken stop)
    {
        var firstRestart = marked is null ? 0 : RetryRounds;
        while (true)
        {
            if (marked is null && IsAtRest())
            {
                // Take the signal before checking again, so that no change is missed.
                var changed = loop.Groups.Changed;
                await (IsAtRest() ? changed.WaitAsync(stop) : Task.CompletedTask).ConfigureAwait(false);
            }

            await loop.Jobs.Pulse.NextAsync(s_interval, stop).ConfigureAwait(false);
            if (loop.Ended.IsCompleted)
            {
                return;
            }

            await CompareAsync(stop).ConfigureAwait(false);
            var (group, replica) = _replicas.FirstOrDefault(static one => one.Value.Verdict.IsRepairable);
            if (group is not null && _round >= firstRestart && canReplace() && marker.Write(group.Id))
            {
                throw new RestartException($"group {group.Id}: {replica.Verdict.Finding}", null);
            }

            if (marked is { } id && loop.Find(id)?.Mismatch.State != DigestState.Diverged && marker.Write(null))
            {
                marked = null;
            }
        }
    }

    private static IEnumerable<NodeId> OthersOf(GroupStatus status) =>
        status.Voters.Concat(status.IsLeader ? status.Learners : []).Where(member => member != status.Node);

    /// <summary>Whether a round would do nothing until a group changes.</summary>
    private bool IsAtRest() =>
        _replicas.Count == loop.Groups.All.Length
        && loop.Groups.All.All(group =>
            group.Mismatch.State == DigestState.Agreed && _replicas.TryGetValue(group, out var replica) && replica.IsAtRest(group.Status)
        );

    private async Task CompareAsync(CancellationToken stop)
    {
        _round++;
        var groups = loop.Groups.All;
        foreach (var gone in _replicas.Keys.Except(groups).ToArray())
        {
            _replicas.Remove(gone);
        }

        var asked = new List<(RaftGroup Group, LogIndex Index)>();
        foreach (var group in groups)
        {
            var replica = _replicas.TryGetValue(group, out var known) ? known : _replicas[group] = new();
            var status = group.Status;
            replica.Forget(OthersOf(status), _round - MismatchRounds);
            if (!replica.AgreesAt(status.Applied, OthersOf(status)))
            {
                asked.Add((group, status.Applied));
            }
            else if (replica.BecomesIdle(status.Applied))
            {
                _ = loop.Post(new RaftEvent(RaftEventKind.Call, group.Id) { Subject = (Action)group.Digests.Trim });
            }
        }

        await AskAsync(asked, stop).ConfigureAwait(false);
        // Under load, members answer for different indexes. A majority must agree at one index, so ask again for the latest mismatch.
        var again = asked.Select(one => (one.Group, Index: _replicas[one.Group].LatestMismatch(_round)));
        await AskAsync([.. again.Where(static one => one.Index > LogIndex.Zero)], stop).ConfigureAwait(false);
        foreach (var (group, replica) in _replicas)
        {
            Judge(group, replica);
        }
    }

    private async Task AskAsync(List<(RaftGroup Group, LogIndex Index)> asked, CancellationToken stop)
    {
        var calls =
            from one in asked
            from member in OthersOf(one.Group.Status)
            group (one.Group.Id, one.Index) by member into ofMember
            select exchange.CompareAsync(ofMember.Key, [.. ofMember], stop);
        var byId = asked.ToDictionary(static one => one.Group.Id, one => _replicas[one.Group]);
        foreach (var (group, result) in (await Task.WhenAll(calls).ConfigureAwait(false)).SelectMany(static answer => answer))
        {
            byId.GetValueOrDefault(group)?.Add(result, _round);
        }
    }

    private void Judge(RaftGroup group, Replica replica)
    {
        var status = group.Status;
        var before = group.Mismatch.State;
        var verdict = DigestVerdict.Of(status.Node, release, status.Voters, replica.Comparisons);
        replica.DivergedAt = before == DigestState.Diverged ? replica.DivergedAt ?? status.Commit : null;
        // A replica that has diverged serves clients again only when a majority confirms its state, not when its peers fall silent.
        if (before == DigestState.Diverged && verdict.State != before && !replica.IsConfirmed(status))
        {
            replica.Verdict = replica.Verdict with { IsRepairable = false };
            return;
        }

        replica.Verdict = verdict;
        if (verdict.State == DigestState.Diverged && status.IsLeader)
        {
            _ = loop.Post(new RaftEvent(RaftEventKind.Call, group.Id) { Subject = (Action)group.TransferLeadership });
        }

        var mismatch = Describe(status, verdict, replica.Comparisons);
        if (mismatch != group.Mismatch)
        {
            group.Mismatch = mismatch;
            _ = loop.Post(new RaftEvent(RaftEventKind.Call, group.Id) { Subject = static () => { } });
        }

        if (verdict.State != before)
        {
            Report(group.Id, before, verdict);
        }
    }

    private static DigestMismatch Describe(GroupStatus status, DigestVerdict verdict, DigestComparison[] comparisons)
    {
        if (verdict.State == DigestState.Agreed)
        {
            return DigestMismatch.None;
        }

        var condition = new HealthCondition(ConditionKind.DigestMismatch, new(status.Group), verdict.Finding)
        {
            Severity = verdict.State == DigestState.OthersDiffer ? ConditionSeverity.Error : ConditionSeverity.Critical,
            Replica = verdict.State switch
            {
                DigestState.OthersDiffer => comparisons.First(static one => one.Differs).Member,
                DigestState.Diverged => status.Node,
                _ => NodeId.None,
            },
        };
        return new(verdict.State, condition);
    }

    private void Report(GroupId group, DigestState before, DigestVerdict verdict)
    {
        if (verdict.State == DigestState.Agreed)
        {
            Log.Agreed(logger, group.Value);
            return;
        }

        Health.DigestMismatches.Count.Add(before == DigestState.Agreed ? 1 : 0);
        Health.DigestMismatches.Log(logger, group.Value, verdict.Finding);
    }

    /// <summary>The latest comparison of one replica with each other member.</summary>
    private sealed class Replica
    {
        private readonly Dictionary<NodeId, (DigestComparison Result, long Round)> _latest = [];
        private (LogIndex Applied, int Rounds) _idle;

        public DigestVerdict Verdict { get; set; } = DigestVerdict.Agreed;

        /// <summary>The commit index when the replica stopped serving; null while it serves.</summary>
        public LogIndex? DivergedAt { get; set; }

        public DigestComparison[] Comparisons => _latest.Count == 0 ? [] : [.. _latest.Values.Select(static one => one.Result)];

        /// <summary>
        /// Records a member's latest comparison. Agreement at an earlier index does not replace a mismatch: a member that is behind
        /// may simply not have reached the index of the mismatch.
        /// </summary>
        public void Add(DigestComparison result, long round)
        {
            var old = _latest.GetValueOrDefault(result.Member).Result;
            if (result.Differs && old is { Differs: true } && old.Since < result.Since)
            {
                _latest[result.Member] = (result with { Since = old.Since }, round);
            }
            else if (result.Differs || old is null || result.Theirs.Index >= old.Theirs.Index)
            {
                _latest[result.Member] = (result, round);
            }
        }

        /// <summary>
        /// Drops the results of nodes that are no longer members, and mismatches that were last seen before <c>round</c>.
        /// </summary>
        public void Forget(IEnumerable<NodeId> members, long round)
        {
            foreach (var (member, (result, at)) in _latest)
            {
                if (!members.Contains(member) || (result.Differs && at < round))
                {
                    _latest.Remove(member);
                }
            }
        }

        public bool AgreesAt(LogIndex applied, IEnumerable<NodeId> members) =>
            members.All(member => _latest.GetValueOrDefault(member).Result is { Differs: false } result && result.Theirs.Index >= applied);

        /// <summary>Whether a majority has this replica's state at <see cref="DivergedAt"/> or later.</summary>
        public bool IsConfirmed(GroupStatus status) =>
            status.Voters.Count(voter => voter == status.Node || AgreesAt(DivergedAt ?? status.Commit, [voter])) > status.Voters.Length / 2;

        public bool IsAtRest(GroupStatus status) => _idle == (status.Applied, 2) && AgreesAt(status.Applied, OthersOf(status));

        /// <summary>Called once per round. Returns true only in the first round in which the applied index has not advanced.</summary>
        public bool BecomesIdle(LogIndex applied)
        {
            _idle = (applied, _idle.Applied == applied ? Math.Min(_idle.Rounds + 1, 2) : 0);
            return _idle.Rounds == 1;
        }

        /// <summary>If members answered for different indexes in this round, the highest index with a mismatch. Otherwise zero.</summary>
        public LogIndex LatestMismatch(long round)
        {
            var answers = _latest.Values.Where(one => one.Round == round).Select(static one => one.Result).ToArray();
            return answers.DistinctBy(static one => one.Theirs.Index).Count() > 1
                ? answers.Where(static one => one.Differs).Select(static one => one.Theirs.Index).DefaultIfEmpty().Max()
                : LogIndex.Zero;
        }
    }
}
