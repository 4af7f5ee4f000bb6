using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>
/// Proposes arbitrary changes of members directly to the Raft core, bypassing the safety checks that a real node makes first.
/// </summary>
internal sealed class MemberFaults(Simulation world)
{
    /// <summary>Removes the leader and another voter together. If too few would remain, adds all nodes instead.</summary>
    public void RemoveLeader(SimMember leader)
    {
        var voters = leader.Raft.ConfState.Voters;
        ConfChangeSingle[] changes;
        if (voters.Length > 3 && voters.Contains(leader.Id))
        {
            var others = voters.Where(id => id != leader.Id).ToArray();
            var other = others[world.Agenda.Random.Below((ulong)others.Length)];
            changes = [new(ConfChangeType.RemoveNode, leader.Id), new(ConfChangeType.RemoveNode, other)];
        }
        else
        {
            changes = [.. world.Nodes.Select(node => new ConfChangeSingle(ConfChangeType.AddNode, node.Id))];
        }

        _ = leader.Raft.ProposeConfChange(new ConfChangeV2(ConfChangeTransition.Auto, [.. changes], default));
    }

    /// <summary>
    /// Proposes a joint configuration whose new voters are the leader and a random half of the other nodes, so that a majority of the old
    /// voters need not be a majority of the new. The group stays in it until a later change.
    /// </summary>
    public void EnterJoint(SimMember leader)
    {
        var changes = world.Nodes.Select(node => new ConfChangeSingle(
            node.Id == leader.Id || world.Agenda.Random.Chance(0.5) ? ConfChangeType.AddNode : ConfChangeType.RemoveNode,
            node.Id
        ));
        _ = leader.Raft.ProposeConfChange(new ConfChangeV2(ConfChangeTransition.JointExplicit, [.. changes], default));
    }

    public static void LeaveJoint(SimMember leader)
    {
        if (leader.Raft.ConfState.IsJoint)
        {
            _ = leader.Raft.ProposeConfChange(ConfChangeV2.Leave);
        }
    }

    public void ChangeMembers(SimMember leader) => _ = leader.Raft.ProposeConfChange(DrawChange(leader));

    /// <summary>Proposes two changes, in one batch or one after the other.</summary>
    public void ChangeTwice(SimMember leader)
    {
        Entry[] entries = [new(ReadOnlyMemory<byte>.Empty), DrawEntry(), DrawEntry()];
        var (from, until) = (world.Agenda.Random.Between(0, 1), world.Agenda.Random.Between(2, 3));
        _ = leader.Raft.Propose(entries.AsMemory(from..until));
        if (until < entries.Length)
        {
            _ = leader.Raft.Propose(entries.AsMemory(until));
        }

        Entry DrawEntry() => new(default, default, EntryType.ConfChangeV2, DrawChange(leader).Encode());
    }

    private ConfChangeV2 DrawChange(SimMember leader)
    {
        ref var random = ref world.Agenda.Random;
        if (leader.Raft.ConfState.IsJoint && random.Chance(0.7))
        {
            return ConfChangeV2.Leave;
        }

        var changes = new ConfChangeSingle[random.Between(1, 3)];
        for (var i = 0; i < changes.Length; i++)
        {
            var type = random.Below(5) switch
            {
                0 => ConfChangeType.RemoveNode,
                1 => ConfChangeType.AddLearnerNode,
                _ => ConfChangeType.AddNode,
            };
            changes[i] = new(type, new(random.Below((ulong)world.Nodes.Length) + 1));
        }

        return new((ConfChangeTransition)random.Below(3), [.. changes], default);
    }
}
