using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Raft;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Trial;

namespace Wetware.Fuzz.EndToEnd.Trials.Voters;

/// <summary>The membership changes that the leader of the first group makes by itself.</summary>
internal static class PlanTrials
{
    /// <summary>The leader makes one of the changes that its most urgent duty allows, and logs that reason.</summary>
    public static void MemberPlan(Trial trial)
    {
        var isPlaced = trial.Chance(0.05);
        var leader = new DrawnLeader(trial, isPlaced);
        var isUnsettled = false;
        leader.Members.Unsettled += () => isUnsettled = true;
        leader.Lead(plans: true);
        var reason = trial.TakeLog().Replace("QuorumHindered", "", StringComparison.Ordinal).Trim();
        Expect.FirstOf(isPlaced ? [] : [.. Replacements(leader), .. Improvements(leader)], $"{reason} {leader.TakeAction()}".Trim());
        Expect.That(
            isUnsettled
                ? leader.All.Any(static one => one.Departure != Departure.None)
                : !leader.All.Any(static one => one is { IsUp: true, Stays: false })
        );
    }

    /// <summary>
    /// The leader knows the state of each member, and whether that member is to become a voter. A follower knows neither.
    /// </summary>
    public static void MemberStates(Trial trial)
    {
        var isPlaced = trial.Chance(0.05);
        var leader = new DrawnLeader(trial, isPlaced).Lead();
        foreach (var (one, status) in leader.All.Zip(leader.Members.Describe(Seconds(1))))
        {
            Expect.Equal(
                (one.IsVoter, one.IsUp, one.Match, one.Behind, Seconds(one.Silent)),
                (status.Role == MemberRole.Voter, status.IsLive, status.Match.Value, status.Behind, status.Silent)
            );
            var hasPlace =
                Vacancies(leader) is > 0 and var needed
                && leader.Learners.Count(other => (other.IsSpare && !other.SharesMachine(one)) || other == one) >= needed;
            Expect.Equal(
                !isPlaced && (one.IsVoter || (one.Info.Votes && (hasPlace || leader.Voters.Any(one.SharesMachine)))),
                leader.Members.PlansVoteFor(one.Id)
            );
        }

        leader.Node.Depose();
        Expect.That(leader.Members.Describe(Seconds(1)).All(static one => one is { IsLive: false, Behind: 0, Match.Value: 0 }));
    }

    /// <summary>A leader admits a bounded number of new nodes, one per tick, and none that an operator has removed.</summary>
    public static void Admission(Trial trial)
    {
        var node = Cores.Create(ConfState.OfVoters(Self));
        var directory = DirectoryOf(1);
        var members = new Members(GroupInfo.First, node, directory, MemberPolicy.Default, trial);
        node.Elect();
        members.HearJoinRequest(InfoOf(50));
        node.Depose();
        members.Tick();
        members.HearJoinRequest(InfoOf(51));
        node.Elect();
        directory.Retire(Id(2));
        var asking = trial.Between(1, 40);
        Enumerable.Range(1, asking).Select(InfoOf).ToList().ForEach(members.HearJoinRequest);
        for (var next = 3; next <= 40; next++)
        {
            node.Core.PendingConfIndex = default;
            members.Tick();
            Expect.Same(next <= Math.Min(asking, 29) ? [$"~{next}"] : [], DrawnLeader.ChangesIn(node.TakeReady()));
        }

        var events = 0;
        members.Unsettled += () => events++;
        members.Apply(
            new(
                default,
                default,
                EntryType.ConfChangeV2,
                MembershipPlanner.Change(ConfChangeType.AddLearnerNode, Id(3), InfoOf(3)).Encode()
            )
        );
        Expect.That(events == 1 && directory.Find(Id(3)) is not null);
    }

    private static bool CountsAsDead(DrawnLeader leader, KnownMember one) =>
        one.IsDead || (one.IsGone && leader.Voters.Any(voter => voter.Silent == 0 && voter.SharesMachine(one)));

    private static int Vacancies(DrawnLeader leader) =>
        leader.Voters.Length switch
        {
            1 => 1,
            _ when !leader.Voters.All(static one => one.Stays) => 0,
            2 or 4 or 6 => 1,
            3 or 5 => 2,
            _ => 0,
        };

    private static IEnumerable<IEnumerable<string>> Replacements(DrawnLeader leader)
    {
        var replaceable = leader
            .Voters.Select(voter => (Voter: voter, Spare: leader.SubstituteFor(voter)!))
            .Where(static one => one.Spare is not null)
            .ToList();
        yield return from young in leader.Learners
        from old in leader.All
        where old.IsGone && old.SharesMachine(young) && (!old.IsVoter || young is { IsCaughtUp: true, Info.Votes: true })
        select old.IsVoter ? $"MemberReturns +{young} -{old}" : $"MemberReturns -{old}";
        yield return from one in replaceable
        where CountsAsDead(leader, one.Voter)
        select $"VoterReplaced +{one.Spare} -{one.Voter}";
        yield return from one in replaceable
        where one.Voter is { Leads: false, IsUp: true, Stays: false }
        select $"VoteHandedOver +{one.Spare} ~{one.Voter}";
        yield return from voter in leader.Voters
        where voter is { IsUp: true, Departure: >= Departure.Leaving } && leader.All[0].Stays && leader.KnowsWhoIsUp
        from demoted in leader.HasMajorityWithout(voter) ? [voter] : leader.Voters.Where(static one => !one.IsUp)
        select $"VotersShrink ~{demoted}";
        yield return from one in leader.Learners
        where one.Departure == Departure.Released
        select $"MemberLeft -{one}";
        yield return from one in replaceable
        where one is { Voter.Fault: DiskFault.Full, Spare.Health: VoterHealth.Healthy }
        select $"VoteLeavesDisk +{one.Spare} ~{one.Voter}";
    }

    private static IEnumerable<IEnumerable<string>> Improvements(DrawnLeader leader)
    {
        var spares = leader.Learners.Where(static one => one.IsSpare).OrderBy(one => leader.VotersIn(one.Zone)).ToList();
        var free = spares.FindAll(one => !leader.Voters.Any(one.SharesMachine));
        free = free.FindAll(one => one == free[0] || !one.SharesMachine(free[0]));
        yield return Vacancies(leader) is > 0 and var needed && free.Count >= needed
            ? [$"MembersGrow +{string.Join(" +", free[..needed])}"]
            : [];
        yield return from spare in spares
        from voter in leader.Voters.Skip(1)
        where leader.Voters.Append(spare).All(static one => one is { IsUp: true, Zone: not "" })
        where leader.VotersIn(voter.Zone) - leader.VotersIn(spare.Zone) >= 2
        select $"VoteMoves +{spare} ~{voter}";
        yield return from one in leader.Learners
        where CountsAsDead(leader, one)
        select $"LearnerForgotten -{one}";
    }
}
