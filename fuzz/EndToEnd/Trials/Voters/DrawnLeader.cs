using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Protocol;
using Wetware.Protocol.Members;
using Wetware.Raft;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Voters;

/// <summary>
/// A leader with random members. Its actions are written as text: +2 makes node 2 a voter, ~2 makes it a learner, -2 removes it, and >2
/// transfers the leadership to it.
/// </summary>
internal sealed class DrawnLeader
{
    private readonly int _ticks;

    public DrawnLeader(Trial trial, bool isPlaced = false)
    {
        var voters = trial.Pick(1, 2, 3, 3, 3, 3, 4, 5, 6, 7);
        var applied = trial.Vary(0.2, 100UL, 10UL);
        _ticks = trial.Vary(0.25, KnownMember.DeadTicks, 2, KnownMember.GoneTicks);
        All = Draw(trial, voters, applied + 1);
        Node = Cores.Create(new() { Voters = UpTo(voters), Learners = UpTo(All.Length)[voters..] }, applied);
        var directory = new MemberDirectory();
        Array.ForEach(All, one => directory.Set(one.Info));
        var policy = new MemberPolicy(KnownMember.DeadTicks, KnownMember.GoneTicks, info => All[NumberOf(info.Node) - 1].Zone);
        Members = new(GroupInfo.First, Node, directory, policy, trial) { IsPlaced = isPlaced, Departure = All[0].Departure };
    }

    public KnownMember[] All { get; }

    public RawNode Node { get; }

    public Members Members { get; }

    public KnownMember[] Voters => field ??= Array.FindAll(All, static one => one.IsVoter);

    public KnownMember[] Learners => field ??= All[Voters.Length..];

    public bool KnowsWhoIsUp => _ticks >= KnownMember.GoneTicks || All.All(static one => one.IsUp);

    public static IEnumerable<string> ChangesIn(Ready ready) =>
        from entry in ready.Entries.ToArray()
        from one in ConfChangeV2.TryDecode(entry, out var change) ? change.Changes : []
        select $"{one.Type switch { ConfChangeType.AddNode => '+', ConfChangeType.RemoveNode => '-', _ => '~' }}{NumberOf(one.NodeId)}";

    /// <summary>
    /// Elects the node, and feeds it the reports of its members. It may propose a membership change only in the last tick, and only if
    /// <c>plans</c> is true.
    /// </summary>
    public DrawnLeader Lead(bool plans = false)
    {
        Node.Elect();
        foreach (var one in All)
        {
            Node.Core.Tracker.Find(one.Id)!.MaybeUpdate(new(one.Leads ? 0 : one.Match));
            Members.Hear(one.Id, one.Fault);
            Members.Hear(one.Id, one.Leads ? Departure.None : one.Departure);
            Members.HearStarved(one.Id, one.IsStarved);
        }

        for (var left = _ticks - 1; left >= 0; left--)
        {
            Array.ForEach(All, one => Node.Core.Tracker.Find(one.Id)!.RecentActive = left >= one.Silent);
            Node.Core.PendingConfIndex = plans && left == 0 ? default : Node.LastIndex;
            Members.Tick();
        }

        Node.Core.PendingConfIndex = default;
        return this;
    }

    public string TakeAction() =>
        Node.Transferee == NodeId.None ? string.Join(' ', ChangesIn(Node.TakeReady())) : $">{NumberOf(Node.Transferee)}";

    public bool HasMajorityWithout(KnownMember voter) => Voters.Where(one => one.Id != voter.Id).Most(static one => one.IsUp);

    public int VotersIn(string zone) => Voters.Count(one => one.Zone == zone);

    /// <summary>
    /// Of the learners that could take over a vote, the one in the zone with the fewest other voters. On a tie, the zone of the replaced
    /// voter wins.
    /// </summary>
    public KnownMember? SubstituteFor(KnownMember voter) =>
        Learners.Where(static one => one.IsSpare).MinBy(one => VotersIn(one.Zone) - (one.Zone == voter.Zone ? 1.5 : 0));

    /// <summary>The healthiest other voter for which <c>runs</c> is true. On a tie, the one with the longest log.</summary>
    public KnownMember? SuccessorAmong(Func<KnownMember, bool> runs) =>
        Voters.Skip(1).Where(runs).MaxBy(static one => (one.Health, one.Match));

    private KnownMember[] Draw(Trial trial, int voters, ulong last)
    {
        var all = new KnownMember[voters + trial.Between(0, 3)];
        var zones = trial.Pick<string[]>([""], ["a", "b"], ["a", "b", "c"], ["a", "a", "b", ""]);
        var (silent, late, stopping, ill) = (Share(), Share(), Share(), Share());
        for (var i = 0; i < all.Length; i++)
        {
            var behind = i == 0 ? 0 : Math.Min(last, trial.Vary<ulong>(late, 0, 1, 2, 64, 65, last, last));
            var ticks = i > 0 && trial.Chance(silent) ? trial.Between(1, _ticks) : 0;
            all[i] = new(InfoOf(i + 1) with { Votes = trial.Chance(0.9) }, i < voters, trial.Pick(zones), ticks, last - behind, behind)
            {
                Departure = trial.Vary(stopping, Departure.None, Departure.Stopping, Departure.Leaving, Departure.Released),
                Fault = trial.Vary(ill, DiskFault.None, DiskFault.Full, DiskFault.Stalled),
                IsStarved = trial.Chance(ill / 2),
            };
        }

        if (trial.Chance(0.3))
        {
            var returned = trial.Vary(0.3, all.Length - 1, voters - 1);
            var (old, young) = (trial.Pick(all).Info, all[returned].Info);
            all[returned] = all[returned] with
            {
                Info = trial.Chance() ? young with { Peer = old.Peer } : young with { Addresses = old.Addresses },
            };
        }

        return all;

        double Share() => trial.Pick(0, 0.15, 0.4);
    }
}
