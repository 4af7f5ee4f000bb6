using Wetware.Core;
using Wetware.Fuzz.EndToEnd.Trials.Stubs;
using Wetware.Host.Consensus.Alarms;
using Wetware.Host.Consensus.Membership;
using Wetware.Raft;
using static Wetware.Fuzz.EndToEnd.Trials.Stubs.Numbered;

namespace Wetware.Fuzz.EndToEnd.Trials.Voters;

/// <summary>How the leadership leaves a node that is impaired or has ended.</summary>
internal static class LeadershipTrials
{
    private const int BackoffTicks = 100;
    private const int StopBackoffTicks = 30;

    public static void Transfers(Trial trial)
    {
        var leader = new DrawnLeader(trial).Lead();
        var own = leader.All[0];
        var transfer = new LeadershipTransfer(leader.Node, new StubOutputs { Trouble = own.Fault }, leader.Members);
        var best = leader.SuccessorAmong(static one => one.IsActive);
        var hasReason = !own.Stays || (own.Fault == DiskFault.Full && leader.Voters.Most(static one => one.Health > VoterHealth.Unfit));
        var next = own.Fault == DiskFault.Stalled || (hasReason && best?.Health >= VoterHealth.Starved) ? best : null;
        if (next is null)
        {
            Tick(null);
            var needed = trial.Pick(Enum.GetValues<VoterHealth>());
            leader.Node.Core.Transferee = Id(2);
            Expect.That(!transfer.TryLeave(needed));
            leader.Node.Core.Transferee = NodeId.None;
            Expect.Equal(best?.Health >= needed, transfer.TryLeave(needed));
            return;
        }

        if (own.Fault == DiskFault.None)
        {
            // A leader that is stopping with a healthy disk does not transfer the leadership while a membership change is pending.
            leader.Node.Core.PendingConfIndex = leader.Node.LastIndex.Next;
            Tick(null);
            leader.Node.Core.PendingConfIndex = default;
        }

        // Each transfer fails, and the leader pauses before the next one. A new term ends that pause.
        for (var tick = 0; tick < BackoffTicks + 3; tick++)
        {
            Tick(tick % (own.Stays ? BackoffTicks : StopBackoffTicks) == 0 ? next : null);
        }

        leader.Node.Depose();
        leader.Members.Tick();
        leader.Lead();
        Tick(next);

        void Tick(KnownMember? expected)
        {
            transfer.Tick();
            Expect.Equal(expected?.Id ?? NodeId.None, leader.Node.Transferee);
            leader.Node.Core.Transferee = NodeId.None;
        }
    }

    /// <summary>
    /// When the leader is reported down, the followers campaign two ticks apart, and the follower that goes first differs from group to
    /// group.
    /// </summary>
    public static void EarlyElections(Trial trial)
    {
        var followers = Enumerable.Range(2, trial.Between(2, 4)).ToArray();
        var turns = ((string[])["0 1", "3", "5", "7"])[..followers.Length];
        var group = trial.Between(1, 100);
        Expect.Same(turns, followers.Select(self => Campaigns(self, group, down: 1)));
        Expect.Same(turns, followers.Select(offset => Campaigns(2, group + offset, down: 1)));
        Expect.Equal("", Campaigns(2, group, down: 3));
        Expect.That(Campaigns(2, group, down: 1, static node => node.Depose(leader: 3)) is "" or "0");

        string Campaigns(int self, int id, int down, Action<RawNode>? meanwhile = null)
        {
            var node = Cores.Create(new() { Voters = UpTo(followers.Length + 1) }, self: self);
            var election = new EarlyElection(new((ulong)id), node);
            var ticks = new List<int>();
            node.Depose(leader: 1);
            election.ReportDown(Id(down));
            var unled = 0;
            for (var tick = 0; tick < 10; tick++)
            {
                ticks.AddRange(node.SoftState.Role == Role.Follower ? [] : [tick]);
                unled += node.SoftState.Leader == NodeId.None ? 1 : 0;

                // Late messages from the failed leader are ignored until this member has had its turn to campaign.
                node.Core.BecomeFollower(node.HardState.Term, Id(1));
                meanwhile?.Invoke(node);
                election.Tick();
            }

            Expect.Equal(meanwhile is null ? ticks.LastOrDefault(-1) + 1 : 1, unled);
            return string.Join(' ', ticks);
        }
    }

    /// <summary>
    /// A pre-vote that arrives just before the leader is reported down is answered. The second candidate does not wait for a first
    /// candidate with a shorter log.
    /// </summary>
    public static void EarlyPreVotes(Trial trial)
    {
        var (rank, isShorter, ticks, comesFirst) = (trial.Between(1, 2), trial.Chance(), trial.Between(0, 3), trial.Chance());
        var node = Cores.Create(new() { Voters = UpTo(4) }, self: 2 + rank);
        var election = new EarlyElection(new(3), node);
        var request = new Message
        {
            Type = MessageType.MsgPreVote,
            From = Id(2),
            To = node.Id,
            Term = new(3),
            LogTerm = new(1),
            Index = isShorter ? node.LastIndex.Previous : node.LastIndex,
        };
        Action[] events = [() => election.Hear(request), () => election.ReportDown(Self)];
        node.Depose(leader: 1);
        events[comesFirst ? 0 : 1]();
        for (var tick = 0; tick < ticks; tick++)
        {
            election.Tick();
        }

        _ = Campaigns();
        var isOver = !comesFirst && trial.Chance(0.2);
        if (isOver)
        {
            node.Depose();
        }

        events[comesFirst ? 1 : 0]();
        Expect.Equal(rank == 1 && isShorter && !isOver && ticks < (comesFirst ? 2 : 3), Campaigns());
        var ready = node.TakeReady();
        Message[] sent = [.. ready.Messages, .. ready.AfterAppend];
        Expect.Equal(comesFirst && ticks < 2, sent.Any(static one => one.Type == MessageType.MsgPreVoteResp && one.To == Id(2)));

        bool Campaigns()
        {
            var (leader, role) = node.SoftState;
            node.Core.BecomeFollower(node.HardState.Term, leader);
            return role != Role.Follower;
        }
    }
}
