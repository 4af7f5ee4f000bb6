using System.Collections.Immutable;
using Wetware.Client.Net;
using Wetware.Core;
using Wetware.Host.Consensus.Alarms;
using Wetware.Protocol;
using Wetware.Raft;

namespace Wetware.Host.Consensus.Membership;

/// <summary>
/// Determines the next change of the members, on the leader. Changes are made one at a time. They use a joint configuration if a voter
/// leaves, and never leave fewer running voters than a majority. Owned by the Raft loop.
/// </summary>
internal sealed class MembershipPlanner(
    RawNode node,
    MemberDirectory directory,
    MemberLiveness watch,
    QuorumMonitor quorum,
    MemberPolicy policy
)
{
    /// <summary>The next change and its reason; null if there is nothing to change.</summary>
    public PlannedChange? Next() =>
        node.ConfState.Learners.IsEmpty && !watch.HasDepartures
            ? null
            : TakePlaces() ?? ReplaceDead() ?? HandOver() ?? Evacuate() ?? Grow() ?? Spread() ?? ForgetDead();

    /// <summary>Whether a running member is stopping.</summary>
    public bool HasStoppingMember => watch.HasDepartures && node.ConfState.Voters.Concat(node.ConfState.Learners).Any(IsStopping);

    /// <summary>
    /// Whether a member is a voter, or will become one once it has caught up. Otherwise, it stays a spare: a learner that stands by for a
    /// vote.
    /// </summary>
    public bool PlansVoteFor(NodeId member) =>
        node.ConfState.Voters.Contains(member) || (directory.Find(member) is { Votes: true } learner && HasPlaceFor(learner));

    /// <summary>
    /// Finds a learner that can replace a voter now: preferably in the zone with the fewest other voters, then in the voter's own zone.
    /// </summary>
    /// <returns>Null if there is none.</returns>
    public MemberInfo? FindSubstitute(NodeId voter)
    {
        var zones = node.ConfState.Voters.Where(id => id != voter).Select(ZoneOf).ToArray();
        return Fit()
            .OrderBy(learner => zones.Count(zone => zone == policy.ZoneOf(learner)))
            .ThenBy(learner => policy.ZoneOf(learner) == ZoneOf(voter) ? 0 : 1)
            .ThenBy(learner => learner.Node)
            .FirstOrDefault();
    }

    /// <summary>
    /// Whether a learner has nearly all of the leader's entries and is running. It must have acknowledged at least one entry, however short
    /// the log is. Otherwise, a new cluster could promote a node that has received nothing, and lose its quorum.
    /// </summary>
    public bool IsCaughtUp(NodeId learner) =>
        node.TryProgress(learner, out var progress)
        && progress.RecentActive
        && progress.Match > LogIndex.Zero
        && progress.Match + Limits.CaughtUpEntries >= node.LastIndex;

    /// <summary>Whether a majority of these voters is running.</summary>
    public bool HasMajorityUp(IReadOnlyCollection<NodeId> voters) => voters.Count(IsUp) > voters.Count / 2;

    /// <summary>Whether a member has answered this leader, and did so recently.</summary>
    /// <remarks>
    /// A new leader counts silence from zero. Say node 3 has been down for an hour when node 2 is elected. By its silence alone, node 3
    /// would look alive, and node 2 could remove node 1, which leaves one running voter of two.
    /// </remarks>
    public bool IsUp(NodeId member) =>
        member == node.Id
        || (watch.SilentTicks(member) < policy.GoneTicks && node.TryProgress(member, out var progress) && progress.Match > LogIndex.Zero);

    /// <summary>
    /// Whether this leader knows which members are running: it has heard from all of them, or has led for long enough to count the silent
    /// ones as down.
    /// </summary>
    public bool KnowsWhoIsUp =>
        watch.LeadingTicks >= policy.GoneTicks || (node.ConfState.Voters.All(IsUp) && node.ConfState.Learners.All(IsUp));

    /// <summary>Finds a running learner that can replace a voter once it has caught up. Returns null if there is none.</summary>
    public MemberInfo? FindComing()
    {
        foreach (var learner in node.ConfState.Learners)
        {
            if (directory.Find(learner) is { Votes: true } member && watch.SilentTicks(learner) < policy.GoneTicks)
            {
                Invariant.Check(!node.ConfState.Voters.Contains(learner));
                return member;
            }
        }

        return null;
    }

    /// <summary>Creates a change in which a learner becomes a voter and a voter leaves.</summary>
    public static ConfChangeV2 Swap(NodeId voter, MemberInfo learner)
    {
        Invariant.Check(voter != learner.Node && voter != NodeId.None);
        return new(
            ConfChangeTransition.Auto,
            [new ConfChangeSingle(ConfChangeType.AddNode, learner.Node), new ConfChangeSingle(ConfChangeType.RemoveNode, voter)],
            (learner with { Votes = true }).Encode()
        );
    }

    /// <summary>Creates a change in which a voter and a learner exchange their roles.</summary>
    public static ConfChangeV2 Exchange(NodeId voter, NodeId learner) =>
        new(ConfChangeTransition.Auto, [new(ConfChangeType.AddNode, learner), new(ConfChangeType.AddLearnerNode, voter)], default);

    /// <summary>Creates a change of one member. The change carries <c>info</c>, if given, as its context.</summary>
    public static ConfChangeV2 Change(ConfChangeType type, NodeId member, MemberInfo? info = null) =>
        new(ConfChangeTransition.Auto, [new ConfChangeSingle(type, member)], info?.Encode() ?? default);

    /// <summary>
    /// Replaces the old member of a host that has lost its disk, and has joined again as a learner with a new member number.
    /// </summary>
    private PlannedChange? TakePlaces()
    {
        foreach (var learner in node.ConfState.Learners)
        {
            if (directory.Find(learner) is not { } member || FormerSelf(member) is not { } former)
            {
                continue;
            }

            if (!node.ConfState.Voters.Contains(former.Node))
            {
                return new(MemberChangeReason.NewDisk, Change(ConfChangeType.RemoveNode, former.Node), former.Node, learner);
            }

            if (member.Votes && IsCaughtUp(learner))
            {
                return new(MemberChangeReason.NewDisk, Swap(former.Node, member), former.Node, learner);
            }
        }

        return null;
    }

    private PlannedChange? ReplaceDead()
    {
        foreach (var voter in node.ConfState.Voters)
        {
            if (IsDead(voter) && FindSubstitute(voter) is { } learner)
            {
                return new(MemberChangeReason.Dead, Swap(voter, learner), voter, learner.Node);
            }
        }

        return null;
    }

    /// <summary>
    /// Promotes learners to voters. Four voters tolerate no more failures than three, so beyond three, voters are added in pairs, and a
    /// leftover learner stands by as a replacement. In a cluster of two nodes both vote, so that acknowledged data is on both disks.
    /// </summary>
    private PlannedChange? Grow()
    {
        var voters = node.ConfState.Voters.Length;
        if (CountVacancies() is not (> 0 and var needed))
        {
            return null;
        }

        // Skip a learner whose host is still a voter under its old member number: the learner replaces that voter later. Promoting it here
        // would leave the dead member as an additional voter. So would promoting the old and the new learner of a host as a pair.
        var candidates = Fit()
            .Where(learner => !SucceedsVoter(learner))
            .OrderBy(learner => node.ConfState.Voters.Count(voter => ZoneOf(voter) == policy.ZoneOf(learner)))
            .ToList();
        var chosen = candidates.Where(learner => !IsSameHost(learner, candidates[0])).Take(needed);
        ImmutableArray<ConfChangeSingle> changes =
        [
            .. chosen.Select(learner => new ConfChangeSingle(ConfChangeType.AddNode, learner.Node)),
        ];
        Invariant.Check(voters + changes.Length <= Limits.VotersMax);
        return changes.Length == needed
            ? new(MemberChangeReason.Growth, new(ConfChangeTransition.Auto, changes, default), default, changes[0].NodeId)
            : null;
    }

    /// <summary>
    /// Returns the number of voters that the next step of growth adds. It is zero while one of several voters is down or stopping, because
    /// the learners are reserved to replace that voter.
    /// </summary>
    private int CountVacancies()
    {
        var voters = node.ConfState.Voters;
        var needed = voters.Length < 3 || voters.Length % 2 == 0 ? 1 : 2;
        return voters.Length + needed <= Limits.VotersMax && (voters.Length == 1 || voters.All(Stays)) ? needed : 0;
    }

    private bool HasPlaceFor(MemberInfo learner) =>
        SucceedsVoter(learner)
        || CountVacancies() switch
        {
            0 => false,
            1 => true,
            _ => Fit().Any(other => other.Node != learner.Node && !IsSameHost(other, learner)),
        };

    private bool SucceedsVoter(MemberInfo learner) =>
        node.ConfState.Voters.Any(voter => directory.Find(voter) is { } other && IsSameHost(other, learner));

    private bool Stays(NodeId member) => IsUp(member) && watch.DepartureOf(member) == Departure.None;

    private bool IsStopping(NodeId member) => IsUp(member) && watch.DepartureOf(member) != Departure.None;

    /// <summary>
    /// Moves the vote away from a stopping member. The member stays as a learner, so that it serves its application until it stops, and is
    /// a spare (a learner that stands by for a vote) after its restart.
    /// </summary>
    private PlannedChange? HandOver()
    {
        var voters = node.ConfState.Voters;
        foreach (var voter in voters)
        {
            if (voter == node.Id || !IsStopping(voter))
            {
                continue;
            }

            if (FindSubstitute(voter) is { } spare)
            {
                return new(MemberChangeReason.Handover, Exchange(voter, spare.Node), voter, spare.Node);
            }

            if (watch.DepartureOf(voter) >= Departure.Leaving && Stays(node.Id) && KnowsWhoIsUp)
            {
                // Of the voters 1, 2 and 3, let node 3 be down while node 2 leaves. Demoting node 2 would leave nodes 1 and 3, of which
                // only one runs: no majority. So node 3 is demoted first, and node 2 in a later step.
                var demoted = HasMajorityUp(voters.Remove(voter)) ? voter : voters.First(other => !IsUp(other));
                return new(MemberChangeReason.Handover, Change(ConfChangeType.AddLearnerNode, demoted), demoted, default);
            }
        }

        foreach (var learner in node.ConfState.Learners)
        {
            if (watch.DepartureOf(learner) == Departure.Released)
            {
                return new(MemberChangeReason.Left, Change(ConfChangeType.RemoveNode, learner), learner, default);
            }
        }

        return null;
    }

    /// <summary>
    /// Replaces a voter whose disk is full by a learner. The former voter stays as a learner, and catches up when it has room.
    /// </summary>
    private PlannedChange? Evacuate()
    {
        foreach (var voter in node.ConfState.Voters)
        {
            if (
                quorum.FaultOf(voter) == DiskFault.Full
                && FindSubstitute(voter) is { } spare
                && quorum.HealthOf(spare.Node) == VoterHealth.Healthy
            )
            {
                return new(MemberChangeReason.DiskFull, Exchange(voter, spare.Node), voter, spare.Node);
            }
        }

        return null;
    }

    /// <summary>
    /// Moves a vote from the zone with the most voters to a zone that has at least two fewer. The former voter stays as a learner.
    /// </summary>
    private PlannedChange? Spread()
    {
        var voters = node.ConfState.Voters;
        if (!voters.All(voter => IsUp(voter) && ZoneOf(voter).Length > 0))
        {
            return null;
        }

        var zones = voters.ToLookup(ZoneOf, StringComparer.Ordinal);
        var crowded = zones.MaxBy(static zone => zone.Count())!;
        var learner = Fit().Where(one => policy.ZoneOf(one).Length > 0).MinBy(one => zones[policy.ZoneOf(one)].Count());
        if (learner is null || zones[policy.ZoneOf(learner)].Count() + 2 > crowded.Count())
        {
            return null;
        }

        var leaves = crowded.First(voter => voter != node.Id);
        Invariant.Check(leaves != learner.Node);
        return new(MemberChangeReason.Zones, Exchange(leaves, learner.Node), leaves, learner.Node);
    }

    /// <summary>Removes dead learners, so that others can take their places. A learner that returns asks to be added again.</summary>
    private PlannedChange? ForgetDead()
    {
        foreach (var learner in node.ConfState.Learners)
        {
            if (IsDead(learner))
            {
                return new(MemberChangeReason.Dead, Change(ConfChangeType.RemoveNode, learner), learner, default);
            }
        }

        return null;
    }

    /// <summary>A silent member counts as dead early if its host has returned with another disk, and votes under a new number.</summary>
    /// <remarks>
    /// Say the host of voter 3 returns as learner 7, and gets the vote of the stopping voter 2 before member 3 counts as gone. Then no
    /// learner succeeds voter 3, so any spare replaces it, such as member 2 after its restart.
    /// </remarks>
    private bool IsDead(NodeId member)
    {
        var silent = watch.SilentTicks(member);
        return silent >= policy.DeadTicks || (silent >= policy.GoneTicks && IsSucceeded(member));
    }

    private bool IsSucceeded(NodeId former) =>
        directory.Find(former) is { } member
        && node.ConfState.Voters.Any(voter =>
            watch.SilentTicks(voter) == 0 && directory.Find(voter) is { } other && IsSameHost(other, member)
        );

    /// <summary>The learners that can become voters at once.</summary>
    private IEnumerable<MemberInfo> Fit()
    {
        foreach (var learner in node.ConfState.Learners)
        {
            if (
                directory.Find(learner) is { Votes: true } member
                && IsCaughtUp(learner)
                && watch.DepartureOf(learner) == Departure.None
                && quorum.FaultOf(learner) != DiskFault.Full
            )
            {
                yield return member;
            }
        }
    }

    /// <summary>
    /// Finds the member that a new node was before it lost its data folder. A member that still answers does not qualify, because it must
    /// be a different process.
    /// </summary>
    private MemberInfo? FormerSelf(MemberInfo member)
    {
        foreach (var other in directory.Members)
        {
            if (
                other.Node != node.Id
                && watch.SilentTicks(other.Node) >= policy.GoneTicks
                && node.ConfState.Contains(other.Node)
                && IsSameHost(other, member)
            )
            {
                return other;
            }
        }

        return null;
    }

    /// <summary>
    /// Whether two members are on the same host: they have the same peer id, or exactly the same addresses. A partial overlap of addresses
    /// proves nothing, because many hosts have the same addresses in virtual networks.
    /// </summary>
    public static bool IsSameHost(MemberInfo one, MemberInfo other) =>
        one.Node != other.Node && (one.Peer == other.Peer || Endpoints.AreSame(one.Addresses, other.Addresses));

    private string ZoneOf(NodeId member) => directory.Find(member) is { } info ? policy.ZoneOf(info) : "";
}
