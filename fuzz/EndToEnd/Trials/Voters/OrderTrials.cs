using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Protocol.Members;
using Wetware.Raft;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Voters;

/// <summary>The steps by which a leader reaches the membership that an operator or the directory of groups asks for.</summary>
internal static class OrderTrials
{
    public static void MemberOrders(Trial trial)
    {
        var leader = new DrawnLeader(trial).Lead();
        var number = trial.Between(1, leader.All.Length + 1);
        var with = trial.Vary(0.5, null, leader.All[^1]);
        var kind = trial.Pick(Enum.GetValues<MemberOrderKind>());
        var isBusy = Occupy(trial, leader.Node);
        var member = leader.All.ElementAtOrDefault(number - 1);
        var substitute = with ?? leader.SubstituteFor(member ?? leader.All[0]);
        var (expected, action, text) = (kind, member) switch
        {
            _ when isBusy => Waits(""),
            (MemberOrderKind.Add, null) => Proposes($"~{number}"),
            (MemberOrderKind.Remove, { IsVoter: true }) when !leader.HasMajorityWithout(member) => Refuses(
                leader.Voters.Length == 1 ? "only voter" : "would be running"
            ),
            (MemberOrderKind.Remove, not null) => member.Leads ? StepsDown() : Proposes($"-{member}"),
            (MemberOrderKind.Replace, { IsVoter: true }) => substitute switch
            {
                null => leader.Learners.FirstOrDefault(static one => one is { Info.Votes: true, IsGone: false }) is { } coming
                    ? WaitsFor(coming)
                    : Refuses("no running node"),
                { IsVoter: true } => Refuses("not a learner"),
                { IsCaughtUp: false } => WaitsFor(substitute),
                _ => member.Leads ? StepsDown() : Proposes($"+{substitute} -{member}"),
            },
            (MemberOrderKind.Promote, null) => Refuses("add it first"),
            (MemberOrderKind.Promote, { IsVoter: false }) => member.IsCaughtUp ? Proposes($"+{member}") : WaitsFor(member),
            (MemberOrderKind.Transfer, { Leads: false, IsVoter: true, IsUp: true, Fault: DiskFault.None }) => Waits("lead", $">{member}"),
            (MemberOrderKind.Transfer, not { Leads: true }) => Refuses("cannot lead"),
            (MemberOrderKind.Drain, null) => Refuses("there is no member"),
            (MemberOrderKind.Drain, _) => Proposes(member.IsVoter ? $"+{member}" : $"~{member}"),
            _ => (VerdictKind.Done, "", ""),
        };
        var verdict = leader.Members.Order(new(GroupInfo.First, kind, Id(number), with?.Id ?? default) { Peer = PeerOf(number) });
        Expect.Equal((kind, expected, action), (kind, verdict.Kind, leader.TakeAction()));
        Expect.Says(text, verdict.Reason);

        static (VerdictKind, string, string) Waits(string text, string action = "") => (VerdictKind.Waits, action, text);

        static (VerdictKind, string, string) Proposes(string change) => Waits("being replicated", change);

        static (VerdictKind, string, string) WaitsFor(KnownMember one) => Waits(one.Silent > 0 ? "silent" : $"lacks {one.Behind} ");

        (VerdictKind, string, string) Refuses(string why) =>
            leader.KnowsWhoIsUp ? (VerdictKind.Refused, "", why) : Waits("does not know yet");

        (VerdictKind, string, string) StepsDown() =>
            leader.SuccessorAmong(static one => one.IsUp) is { } next ? Waits("first", $">{next}") : Refuses("no other voter");
    }

    /// <summary>New members catch up before old ones leave, those that are down leave first, and the leader last.</summary>
    public static void Reconciler(Trial trial)
    {
        var leader = new DrawnLeader(trial, isPlaced: true).Lead();
        var stranger = leader.All[0] with { Info = InfoOf(20), IsVoter = false };
        var wanted = trial.Shuffle([
            .. trial.Some(leader.Voters, 0.8).DefaultIfEmpty(leader.All[0]),
            .. trial.Some(leader.Learners, 0.3),
            .. trial.Some([stranger], 0.05),
        ]);
        KnownMember[] spares =
        [
            .. trial.Some(leader.Learners, 0.9).Concat(trial.Some(leader.Voters)).Concat(trial.Some([stranger], 0.1)).Except(wanted),
        ];
        var leaving = leader.Voters.Skip(1).Except(wanted).MinBy(static one => one.IsUp);
        var exit = leaving is null ? "" : $"{(spares.Contains(leaving) ? '~' : '-')}{leaving}";
        var current = wanted.RemoveAll(static one => !one.IsActive || one.Behind > 1);
        var isBusy = Occupy(trial, leader.Node);
        leader.Node.Core.IsQuiescent = leader.All.All(static one => one.IsActive);
        var last = leader.Node.LastIndex;
        var step = leader.Members.Steering.Step([.. wanted.Select(static one => one.Info)], [.. spares.Select(static one => one.Info)]);
        var action = leader.TakeAction();
        Expect.FirstOf(
            [
                isBusy ? [""] : [],
                from stray in leader.Learners.Except(wanted).Except(spares)
                select $"-{stray}",
                wanted.Contains(stranger) ? ["~20"] : [],
                from one in current
                where !one.IsVoter
                select $"+{one} {exit}".Trim(),
                spares.Contains(stranger) ? ["~20"] : [],
                wanted.All(static one => one.IsVoter) ? [] : [""],
                leaving is null ? [] : [leader.HasMajorityWithout(leaving) ? exit : ""],
                from one in current
                where one is { Leads: false, Health: VoterHealth.Healthy } && (one == wanted[0] || !wanted.Contains(leader.All[0]))
                select $">{one}",
            ],
            action
        );
        var isThere = !isBusy && wanted.ToHashSet().SetEquals(leader.Voters) && spares.ToHashSet().SetEquals(leader.Learners);
        Expect.Equal(isThere ? leader.Node.Applied : LogIndex.Zero, step.Index);
        Expect.That(isBusy || !leader.Node.IsQuiescent);
        Expect.That(action != "~20" || leader.Node.LastIndex == last + 2);
    }

    private static bool Occupy(Trial trial, RawNode node)
    {
        var obstacle = trial.Vary<Action?>(0.06, null, () => node.Depose(), () => node.Core.PendingConfIndex = node.LastIndex);
        obstacle?.Invoke();
        return obstacle is not null;
    }
}
