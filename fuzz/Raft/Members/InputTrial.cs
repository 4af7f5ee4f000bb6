using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Fuzz.Raft.Members.Model;
using Wetware.Raft;
using Wetware.Raft.Consensus;
using Wetware.Raft.Tracking;
using static Wetware.Fuzz.Log.TrialFailure;
using static Wetware.Raft.MessageType;

namespace Wetware.Fuzz.Raft.Members;

/// <summary>
/// Checks the validation of Raft messages and configurations, with inputs that have one defect or are exactly at a limit. No correct member
/// sends the invalid ones.
/// </summary>
internal sealed class InputTrial(ulong seed)
{
    private const ulong Max = Limits.NumberMax;

    private Prng _random = new(seed);

    public void Run()
    {
        CheckMessages(new LoneMember(_random.Next(), isVoter: true).Raft.Core);
        for (var round = 0; round < 100; round++)
        {
            CheckConfiguration();
        }

        foreach (var count in (int[])[Limits.MembersMax, Limits.MembersMax + 1])
        {
            var members = ConfState.OfVoters([.. Enumerable.Range(1, count).Select(static id => new NodeId((ulong)id))]);
            UnlessLive((new ConfDraft(members).Check() is null) == (count == Limits.MembersMax));
        }
    }

    private static void CheckMessages(RaftCore core)
    {
        var append = new Packet(MsgApp, 5, 3) { From = new(9), Term = 5 };
        var proposal = new Packet(MsgProp) { From = core.Id, Entries = [new(default, default, EntryType.ConfChangeV2, default)] };
        Expect(
            StepResult.Ok,
            proposal,
            Offer(Max, 5),
            Offer(1, 1),
            Carry(Logs.Entry(3, 6), Logs.Entry(5, 7) with { Type = EntryType.Refused })
        );
        Expect(StepResult.Ok, append with { Term = Max, LogTerm = Max, Index = Max, Commit = Max, Hint = Max });
        Expect(StepResult.LocalMessage, append with { Type = MsgHup }, append with { From = LocalNodes.ApplyThread });
        Expect(StepResult.PeerNotFound, append with { Type = MsgAppResp });
        Malformed(append with { Type = MsgForgetLeader + 1 }, append with { From = default }, append with { From = core.Id });
        Malformed(append with { Term = 0, LogTerm = 0 }, append with { Term = Max + 1 }, append with { Type = MsgVote, LogTerm = 6 });
        Malformed(append with { Index = Max + 1 }, append with { Commit = Max + 1 }, append with { Hint = Max + 1 });
        Malformed(Carry(Logs.Entry(3, 7)), Carry(Logs.Entry(2, 6)), Carry(Logs.Entry(6, 6)), Carry(Logs.Entry(5, 6), Logs.Entry(4, 7)));
        Malformed(
            Carry(Logs.Entry(3, 6) with { Type = EntryType.Refused + 1 }),
            proposal with
            {
                Term = 1,
            },
            proposal with
            {
                Entries = [],
            }
        );
        Malformed(proposal with { Entries = [new(default, default, EntryType.Refused, default)] }, append with { Type = MsgSnap });
        Malformed(
            Offer(0, 1),
            Offer(1, 0),
            Offer(Max + 1, 1),
            Offer(1, 6),
            Offer(1, 1) with
            {
                Snapshot = new(new(new(1), new(1), null!), default),
            }
        );

        Packet Carry(params Entry[] entries) => append with { Entries = entries };

        Packet Offer(ulong index, ulong term) =>
            append with
            {
                Type = MsgSnap,
                Snapshot = new(new(new(index), new(term), ConfState.Empty), default),
            };

        void Malformed(params Packet[] packets) => Expect(StepResult.Malformed, packets);

        void Expect(StepResult result, params Packet[] packets) =>
            UnlessLive(packets.All(packet => MessageCheck.OfRemote(packet.ToMessage(), core) == result));
    }

    private void CheckConfiguration()
    {
        NodeId[] reserved = _random.Chance(0.1) ? [_random.Pick(NodeId.None, LocalNodes.AppendThread)] : [];
        var config = new ConfState
        {
            Voters = [.. Some(0.5), .. reserved],
            VotersOutgoing = [.. Some(0.25)],
            Learners = [.. Some(0.15)],
            LearnersNext = [.. Some(0.1)],
            Witnesses = [.. Some(0.15)],
            AutoLeave = _random.Chance(0.2),
        };
        var voters = config.Voters.Union(config.VotersOutgoing).ToList();
        var isValid =
            reserved is []
            && config.LearnersNext.All(config.VotersOutgoing.Contains)
            && !config.Learners.Any(voters.Contains)
            && config.Witnesses.All(voters.Contains)
            && (config.Voters.IsEmpty || !config.Voters.All(config.Witnesses.Contains))
            && (config.IsJoint || !config.AutoLeave);
        UnlessLive((new ConfDraft(config).Check() is null) == isValid);
    }

    private IEnumerable<NodeId> Some(double chance) =>
        Enumerable.Range(1, 3).Where(_ => _random.Chance(chance)).Select(static id => new NodeId((ulong)id));
}
