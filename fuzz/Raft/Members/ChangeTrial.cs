using Wetware.Core;
using Wetware.Fuzz.Log;
using Wetware.Raft;
using Wetware.Raft.Tracking;

namespace Wetware.Fuzz.Raft.Members;

/// <summary>
/// Applies any configuration change, also those that no operator would propose, and compares the result with a table of roles.
/// </summary>
internal sealed class ChangeTrial(ulong seed)
{
    private readonly RawNode _raft = new LoneMember(~seed, isVoter: false).Raft;
    private Prng _random = new(seed);

    public void Run()
    {
        for (var step = 0; step < 20; step++)
        {
            var favourite = _random.Below(LoneMember.Nodes + 1);
            var parts = Enumerable
                .Range(0, _random.Between(1, 4))
                .Select(_ => new ConfChangeSingle(
                    (ConfChangeType)_random.Below(5),
                    new(_random.Pick(favourite, _random.Below(LoneMember.Nodes + 1)))
                ));
            Apply(
                _random.Chance(_raft.ConfState.IsJoint ? 0.8 : 0.1)
                    ? ConfChangeV2.Leave
                    : new((ConfChangeTransition)_random.Below(3), [.. parts], default)
            );
        }
    }

    private static int Distance(IEnumerable<NodeId> left, IEnumerable<NodeId> right)
    {
        var different = left.ToHashSet();
        different.SymmetricExceptWith(right);
        return different.Count;
    }

    private static ILookup<ConfChangeType, NodeId> RolesAfter(ConfState config, IEnumerable<ConfChangeSingle> parts) =>
        config
            .Voters.Select(id => new ConfChangeSingle(
                config.Witnesses.Contains(id) ? ConfChangeType.AddWitnessNode : ConfChangeType.AddNode,
                id
            ))
            .Concat(
                config.Learners.Concat(config.LearnersNext).Select(static id => new ConfChangeSingle(ConfChangeType.AddLearnerNode, id))
            )
            .Concat(parts.Where(static part => part.NodeId != NodeId.None && part.Type != ConfChangeType.UpdateNode))
            .GroupBy(static part => part.NodeId)
            .ToLookup(static all => all.Last().Type, static all => all.Key);

    /// <summary>A witness votes, but stores no commands. So a node enters or leaves that role only as a new member.</summary>
    private static bool KeepsWitnessesApart(ConfState config, ConfChangeV2 change) =>
        change
            .Changes.Where(static part => part.NodeId != NodeId.None && part.Type != ConfChangeType.UpdateNode)
            .GroupBy(static part => part.NodeId, static part => part.Type)
            .All(types =>
            {
                bool? isWitness = config.Contains(types.Key) ? config.Witnesses.Contains(types.Key) : null;
                var isLeaving = false;
                foreach (var type in types)
                {
                    var wantsWitness = type == ConfChangeType.AddWitnessNode;
                    if (type == ConfChangeType.RemoveNode)
                    {
                        isLeaving = config.Voters.Contains(types.Key);
                        isWitness = isLeaving ? isWitness : null;
                    }
                    else if ((isWitness ??= wantsWitness) != wantsWitness || (wantsWitness && isLeaving))
                    {
                        return false;
                    }
                }

                return true;
            });

    private void Apply(ConfChangeV2 change)
    {
        var (before, known) = (_raft.ConfState, _raft.Core.Tracker.Members.ToArray());
        var (roles, direct) = (RolesAfter(before, change.Changes), new ConfDraft(before));
        var (full, witnesses) = (roles[ConfChangeType.AddNode].ToArray(), roles[ConfChangeType.AddWitnessNode].ToArray());
        TrialFailure.Unless(
            direct.Simple(change.Changes.AsSpan()) is not null || Distance(before.Voters, direct.ToConfState().Voters) <= 1
        );
        var isValid = before.IsJoint == change.Changes.IsEmpty && full.Length > 0 && KeepsWitnessesApart(before, change);
        if (_raft.ApplyConfChange(change) is not null)
        {
            TrialFailure.Unless(_raft.ConfState == before);
            TrialFailure.UnlessLive(!isValid);
            return;
        }

        var now = _raft.ConfState;
        foreach (var member in _raft.Core.Tracker.Members)
        {
            var hasLeft = change.Changes.Contains(new(ConfChangeType.RemoveNode, member.Id)) && !before.Voters.Contains(member.Id);
            TrialFailure.UnlessExactly(known.Contains(member), before.Contains(member.Id) && !hasLeft);
        }

        TrialFailure.Unless(isValid && Distance(now.Voters, [.. full, .. witnesses]) == 0);
        TrialFailure.Unless(now.IsJoint ? Distance(before.Voters, now.VotersOutgoing) == 0 : Distance(before.Voters, now.Voters) <= 1);
        TrialFailure.Unless(Distance(now.Witnesses, witnesses.Union(before.Witnesses.Where(now.Contains))) == 0);
        TrialFailure.Unless(Distance([.. now.Learners, .. now.LearnersNext], roles[ConfChangeType.AddLearnerNode]) == 0);
        var tracked = _raft.Core.Tracker.Members.ToArray().Select(static member => member.Id);
        TrialFailure.Unless(Distance(tracked, [.. now.Voters, .. now.VotersOutgoing, .. now.Learners]) == 0);
        TrialFailure.UnlessLive(now.IsJoint == (change.Changes.Length > 1 || change.Transition != ConfChangeTransition.Auto));
        TrialFailure.UnlessLive(now.AutoLeave == (now.IsJoint && change.Transition != ConfChangeTransition.JointExplicit));
    }
}
