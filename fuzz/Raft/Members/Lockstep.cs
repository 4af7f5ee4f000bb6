using Wetware.Core;
using Wetware.Fuzz.Raft.Members.Model;
using Wetware.Raft;
using Wetware.Raft.Consensus;
using static Wetware.Fuzz.Log.TrialFailure;
using static Wetware.Raft.MessageType;

namespace Wetware.Fuzz.Raft.Members;

/// <summary>
/// Gives a member and its model the same inputs, and compares all outputs. A difference is unsafe if the member promises more than the
/// model, or stores something else. Any other difference counts as a lack of progress.
/// </summary>
internal sealed class Lockstep(RaftConfig config)
{
    private readonly Ready _ready = new();

    public RawNode Raft { get; } = new(config);

    public ModelMember Model { get; } = new(config);

    public void Both(Action<RawNode> real, Action<ModelMember> model)
    {
        var timeout = Raft.Core.RandomizedElectionTicks;
        Unless(timeout >= config.ElectionTicks || !Model.UsesLeases);
        real(Raft);
        Model.Drawn = (timeout, Raft.HardState.Term.Value);
        model(Model);
        CheckPromises();
        CompareState();
        UnlessLive(timeout / config.ElectionTicks == 1);
    }

    public void Step(Packet packet)
    {
        var (result, expected) = (StepResult.Ok, StepResult.Ok);
        Both(
            raft =>
                result =
                    packet.To == raft.Id ? raft.StepLocal(packet.ToMessage())
                    : packet.Term == 0 && (packet.From == NodeId.None || packet.Type is MsgUnreachable or MsgSnapStatus)
                        ? Steps.Step(raft.Core, packet.ToMessage())
                    : raft.Step(packet.ToMessage()),
            model => expected = model.Step(packet)
        );
        Unless(result == expected || expected != StepResult.Forked);
        UnlessLive(result == expected);
    }

    /// <summary>Takes the member's pending output, and compares it with the model's. The result is valid until the next call.</summary>
    public Ready Take()
    {
        Raft.Ready(_ready);
        var (write, apply) = (Model.Log.BeginWrite(), Raft.HoldsApply ? [] : Model.Log.BeginApply());
        Unless(_ready.Entries.Span.EndsWith(write.Entries) && (write.Snapshot is null || _ready.Snapshot == write.Snapshot));
        Unless(_ready.ReadStates.ToArray().All(Model.Reads.Contains));
        var now = Array.ConvertAll(_ready.Messages.ToArray(), Packet.Of);
        Packet[] sent = [.. now, .. _ready.AfterAppend.ToArray().Select(Packet.Of).Where(static one => one.Type != MsgStorageAppendResp)];
        Unless(!now.Any(static one => one.IsPromise));
        Packet[] expected = [.. Model.Sent.OrderBy(static one => one.IsPromise)];
        var isSame = sent.Length == expected.Length && sent.Index().All(one => one.Item.IsSame(expected[one.Index]));
        Unless(isSame || !sent.Any(one => IsVital(one) && !expected.Any(one.IsSame)));
        UnlessLive(isSame && _ready.ReadStates.Length == Model.Reads.Count && _ready.CommittedEntries.Span.SequenceEqual(apply));
        UnlessLive(_ready.Entries.Length == write.Entries.Length && _ready.Snapshot == write.Snapshot);
        Model.Sent.Clear();
        Model.Reads.Clear();
        Model.Leading?.Reads.IsRoundUnsent = false;
        return _ready;
    }

    /// <summary>
    /// Whether the receiver's safety depends on this message being true, as with a granted vote or an acknowledged entry.
    /// </summary>
    private static bool IsVital(Packet packet) =>
        packet
            is { Type: MsgReadIndex or MsgReadIndexResp or MsgVoteResp, Reject: false }
                or { Type: MsgAppResp, Reject: false, Index: > 0 };

    private void CheckPromises()
    {
        var (hard, core, restart) = (Raft.HardState, Raft.Core, Model.Restart);
        Unless(hard.Commit.Value <= Model.Log.Commit && core.Log.DurableIndex.Value <= Model.Log.Durable);
        Unless(Raft.Applied.Value <= Model.Log.Applied);
        UnlessLive(core.Role == Model.Role);
        Unless(Model.Role != Role.Candidate || (hard.Term.Value >= Model.Term && hard.Vote == Model.Id));
        UnlessExactly(!Raft.IsRepairing, !restart.IsRepairing);
        Unless((hard.LostIn.Value, hard.LostUpTo.Value).CompareTo(restart.Debt) >= 0);
        UnlessExactly(!core.MayLackVotes, !restart.MayLackVotes);
        UnlessExactly(!core.WouldForget(new(Model.Log.Last), new(Model.Log.End.Term)), restart.MayElect(Model.Log.End));
        if (Model.Leading is { } leader)
        {
            UnlessLive(Raft.LastIndex.Value == Model.Log.Last && core.Reads.Round == leader.Reads.Round);
            UnlessExactly(Reading.HasLease(core), leader.Reads.HasLease);
            UnlessExactly(!Raft.IsChangingMembers, !leader.IsChangePending && !Model.Members.IsJoint);
            foreach (var id in Model.All)
            {
                var expected = leader[id].Progress;
                Unless(
                    Raft.TryProgress(id, out var progress)
                        && progress.Match <= expected.Match
                        && progress.RepairsUpTo >= expected.RepairsUpTo
                );
                UnlessLive(
                    progress == expected && (id == Model.Id || core.Tracker.Find(id)!.CanBumpCommit(hard.Commit) == leader[id].LacksCommit)
                );
            }
        }
    }

    private void CompareState()
    {
        var (hard, log, leader) = (Raft.HardState, Model.Log, Model.Leading);
        UnlessLive((hard.Term.Value, hard.Vote, Raft.SoftState.Leader) == (Model.Term, Model.Vote, Model.Leader));
        UnlessLive((hard.Commit.Value, Raft.Applied.Value, Raft.LastIndex.Value) == (log.Commit, log.Applied, log.Last));
        UnlessLive((hard.LostIn.Value, hard.LostUpTo.Value) == Model.Restart.Debt);
        UnlessLive(Raft.RepairsUpTo.Value == (Raft.IsRepairing ? Math.Max(config.LostUpTo.Value, hard.LostUpTo.Value) : 0));
        UnlessLive(Raft.IsQuiescent == Model.IsAsleep && Raft.Core.ElectionElapsed == Model.Elapsed);
        UnlessLive(Raft.Core.IsPromotable == Model.Election.MayLead);
        UnlessLive(
            Raft.Transferee == (leader?.Transferee ?? NodeId.None) && Raft.NeedsNewerSnapshot == leader is { NeedsNewerSnapshot: true }
        );
        UnlessLive(leader is not null || Raft.IsChangingMembers == Model.Members.IsJoint);
    }
}
