using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Protocol.Members;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>
/// The operator of a simulated cluster: orders changes of the members like <c>ww member</c>, copies disks, and restores old copies. The
/// operator does nothing that a cluster cannot survive, such as removing the disks of a majority.
/// </summary>
internal sealed class SimOperator(Simulation world)
{
    private const long AskMicros = 1_000_000;
    private const long RetryMicros = 300_000;
    private const long PatienceMicros = 10_000_000;

    /// <summary>How long a leader may take to notice a lost host. Until then, it cannot know which changes of members are unsafe.</summary>
    private const long CalmMicros = 8_000_000;

    /// <summary>How long a restarted cluster may take until all members have heard of a leader.</summary>
    private const long AnswerMicros = 20_000_000;

    private readonly Dictionary<SimNode, Backup> _backups = [];
    private NodeId[] _alone = [];
    private long _calmUntil;
    private long _insistedAt;

    /// <summary>The number of completed orders.</summary>
    public long Done { get; private set; }

    /// <summary>The number of disks that were replaced by older copies.</summary>
    public long RolledBack { get; private set; }

    /// <summary>The virtual time until which no fault may be injected.</summary>
    public long CalmUntil { get; private set; }

    private long Now => world.Agenda.Now;

    /// <summary>Of the members that consider themselves leaders, returns the one with the latest term.</summary>
    public static SimMember? LeaderOf(SimMember[] members) =>
        members
            .Where(static member => member.IsUp && member.Raft.SoftState.Role == Role.Leader)
            .MaxBy(static member => member.Raft.HardState.Term);

    public void Begin()
    {
        if (world.Options.HasOperator)
        {
            world.Agenda.After(AskMicros, Ask);
        }
    }

    /// <summary>Gives an order and repeats it until it is done, refused, or takes too long.</summary>
    public void Order()
    {
        ref var random = ref world.Agenda.Random;
        var group = new GroupId(random.Below((ulong)world.Options.Groups) + 1);
        var node = world.Nodes[random.Below((ulong)world.Nodes.Length)];
        var kind = (MemberOrderKind)random.Below(5);
        if (kind != MemberOrderKind.Add || node.IsUp)
        {
            Insist(new MemberOrder(group, kind, node.Id) { Peer = node.Member.Peer }, Now + PatienceMicros);
        }
    }

    /// <summary>
    /// Sometimes pauses a leader during a joint configuration, so that the next leader needs a majority of both the old and the new voters.
    /// </summary>
    public void Watch(SimNode node, SimMember member)
    {
        if (
            world.Options.HasOperator
            && !world.IsHealing
            && Now >= CalmUntil
            && member.Raft is { ConfState.IsJoint: true, SoftState.Role: Role.Leader }
            && world.Agenda.Random.Chance(0.3)
        )
        {
            // Pause in a separate event, not in the middle of an iteration of the node's Raft loop.
            world.Agenda.At(world.Agenda.Now, () => node.Pause(1_000_000 + (long)world.Agenda.Random.Below(4_000_000)));
        }
    }

    /// <summary>Whether a node can lose its disk permanently while the others remain a majority, even after all pending changes.</summary>
    public bool CanLose(SimNode node)
    {
        // Not while a node is paused: a paused leader carries out its orders when it resumes, with outdated knowledge.
        if (Now < _insistedAt + CalmMicros || Array.Exists(world.Nodes, other => other.IsUp && Now < other.PausedUntil))
        {
            return false;
        }

        for (var group = 0; group < world.Options.Groups; group++)
        {
            if (SettledLeaderOf(group) is not { } leader)
            {
                return false;
            }

            var voters = leader.Raft.ConfState.Voters;
            if (
                voters.Any(voter => IsOld(world.Members(group)[voter.Value - 1]))
                || voters.Count(voter => voter == node.Id || world.Nodes[voter.Value - 1].IsLost) > (voters.Length - 1) / 2
            )
            {
                return false;
            }
        }

        _calmUntil = Now + CalmMicros;
        return true;
    }

    /// <summary>Replaces a node's disk by an older copy if there is a suitable one. Otherwise, creates a copy.</summary>
    /// <param name="node">The node, which must be running.</param>
    /// <param name="crash">Ends the node, and schedules its restart.</param>
    public void CopyOrRestore(SimNode node, Action crash)
    {
        if (CanRollBack(node))
        {
            Betray(node, crash);
        }
        else if (!_backups.TryGetValue(node, out var backup) || !KnowsMembers(node, backup) || world.Agenda.Random.Chance(0.3))
        {
            var files = node.Disk.List().ToDictionary(static name => name, node.Disk.Contents);
            _backups[node] = new Backup(files, [.. Groups(node).Select(static member => member.Raft.ConfState)]);
        }
    }

    /// <summary>
    /// Whether rolling the node's disk back to its copy is a fault that a protocol can survive. The leader must know what the node has
    /// acknowledged. The other voters must have reached the node's term, and have lost nothing themselves. The copy must contain the node's
    /// current configuration of members.
    /// </summary>
    private bool CanRollBack(SimNode node)
    {
        if (!_backups.TryGetValue(node, out var backup) || !KnowsMembers(node, backup))
        {
            return false;
        }

        for (var group = 0; group < world.Options.Groups; group++)
        {
            var member = world.Members(group)[node.Index];
            var last = member.Stored.DurableIndex;
            if (
                SettledLeaderOf(group) is not { } leader
                || leader == member
                || last > leader.Raft.HardState.Commit
                || !leader.Raft.TryProgress(node.Id, out var progress)
                || progress.Match < last
                || !leader.Raft.ConfState.Voters.All(voter => IsSound(world.Members(group)[voter.Value - 1], member.Raft.HardState.Term))
            )
            {
                return false;
            }
        }

        return true;
    }

    private bool KnowsMembers(SimNode node, Backup backup) =>
        Groups(node).Zip(backup.Configurations).All(static pair => pair.First.Raft.ConfState.IsEquivalentTo(pair.Second));

    private static bool IsOld(SimMember member) => member.Forgotten is not null || member is { IsUp: true, Raft.IsRepairing: true };

    private static bool IsSound(SimMember member, Term term) =>
        member.IsUp && !IsOld(member) && member.Raft.SoftState.Role != Role.Candidate && member.Raft.HardState.Term >= term;

    /// <summary>
    /// Rolls a node's disk back at the worst moment. With leader A and voters B and C: C is cut off and falls behind, while A and B
    /// commit entries. B's disk is rolled back. As soon as A has told B what it lost, B and C are cut off from A. If B now voted, C
    /// would be elected without the committed entries.
    /// </summary>
    private void Betray(SimNode node, Action crash)
    {
        var leader = SettledLeaderOf(0)!;
        var voters = leader.Raft.ConfState.Voters;
        var behind = voters.Where(voter => voter != leader.Id && voter != node.Id).Take((voters.Length - 1) / 2).ToArray();
        world.Network.Split(behind);
        world.Agenda.After(SimulationOptions.TickMicros * SimulationOptions.ElectionTicks / 2, () =>
        {
            if (!node.IsUp || world.IsHealing || !CanRollBack(node))
            {
                return;
            }

            if (world.Options.DelayMicrosMax <= SimulationOptions.TickMicros && world.Agenda.Random.Chance(0.5))
            {
                RestartAllAround(node, crash);
            }
            else
            {
                RollBack(node, crash);
                _alone = [.. behind, node.Id];
                world.Agenda.After(SimulationOptions.TickMicros, () => world.Faults.Restart(node));
            }
        });
    }

    /// <summary>
    /// Restarts all nodes together, one of them with a rolled-back disk. No leader exists to tell that node what it lost, so it
    /// must ask the others before it votes. They can answer, because nothing else fails for a while.
    /// </summary>
    private void RestartAllAround(SimNode node, Action crash)
    {
        CalmUntil = _calmUntil = Now + AnswerMicros;
        RollBack(node, crash);
        Array.ForEach(world.Nodes, world.Faults.Crash);
        world.Network.Heal();
        foreach (var member in Groups(node))
        {
            member.AsksUntil = CalmUntil;
        }

        world.Agenda.After(SimulationOptions.TickMicros, () => Array.ForEach(world.Nodes, world.Faults.Restart));
    }

    /// <summary>Called when a leader's heartbeat shows a rolled-back member which entries it lost.</summary>
    public void Tell(SimMember member)
    {
        (member.Told, member.Forgotten) = (member.Forgotten, null);
        if (_alone.Contains(member.Id) && !world.IsHealing)
        {
            world.Network.Split(_alone);
            _alone = [];
            if (world.Agenda.Random.Chance(0.5))
            {
                world.Agenda.After(2 * SimulationOptions.TickMicros, () => RestartTold(member));
            }
        }
    }

    /// <summary>
    /// Restarts a member that was told what it lost and has stored that. From now on, only that stored record, and no longer the
    /// simulated network, keeps it from voting wrongly.
    /// </summary>
    private void RestartTold(SimMember member)
    {
        member.Told = null;
        var node = world.Nodes[member.Id.Value - 1];
        world.Faults.Crash(node);
        world.Agenda.After(SimulationOptions.TickMicros, () => world.Faults.Restart(node));
    }

    /// <summary>Ends a node, and replaces the content of its disk by the copy.</summary>
    private void RollBack(SimNode node, Action crash)
    {
        var copy = _backups[node];
        foreach (var member in Groups(node))
        {
            (member.Forgotten, member.Told, member.LastVote) = (member.Promised, null, default);
        }

        crash();
        RolledBack++;
        node.IsRolledBack = true;
        node.Disk.Restore(copy.Files);
        foreach (var member in Groups(node))
        {
            member.Oracle.ForgetVotes(node.Id);
        }
    }

    private IEnumerable<SimMember> Groups(SimNode node) =>
        Enumerable.Range(0, world.Options.Groups).Select(group => world.Members(group)[node.Index]);

    /// <summary>Returns the leader of a group if all its members know their own roles and no change of members is in progress.</summary>
    private SimMember? SettledLeaderOf(int group)
    {
        if (LeaderOf(world.Members(group)) is not { Raft.IsChangingMembers: false } leader)
        {
            return null;
        }

        foreach (var member in world.Members(group))
        {
            if (world.Nodes[member.Id.Value - 1].IsLost || !leader.Raft.ConfState.Contains(member.Id))
            {
                continue;
            }

            if (
                !member.IsUp
                || !member.Raft.ConfState.IsEquivalentTo(leader.Raft.ConfState)
                || member.Raft.Core.Log.HasConfChange(member.Raft.Applied, member.Raft.LastIndex)
            )
            {
                return null;
            }
        }

        return leader;
    }

    /// <summary>Nodes that are not members, or have no leader, ask to become members, as in production.</summary>
    private void Ask()
    {
        world.Agenda.After(AskMicros, Ask);
        foreach (var node in world.Nodes)
        {
            foreach (var member in Groups(node))
            {
                if (member.IsUp && (!member.Raft.ConfState.Contains(node.Id) || member.Raft.SoftState.Leader == NodeId.None))
                {
                    var asks = new RaftEvent(RaftEventKind.Join, new GroupId((ulong)member.Group + 1)) { Subject = node.Member };
                    Array.ForEach(world.Nodes, other => other.Hear(asks));
                }
            }
        }
    }

    private void Insist(MemberOrder order, long until)
    {
        if (world.IsHealing || Now > until || Now < _calmUntil)
        {
            return;
        }

        _insistedAt = Now;
        var isOver = false;
        if (LeaderOf(world.Members((int)order.Group.Value - 1)) is { } leader)
        {
            world
                .Nodes[leader.Id.Value - 1]
                .Order(leader, order, verdict =>
                {
                    isOver = verdict.Kind != VerdictKind.Waits;
                    Done += verdict.Kind == VerdictKind.Done ? 1 : 0;
                });
        }

        world.Agenda.After(RetryMicros, () =>
        {
            if (!isOver)
            {
                Insist(order, until);
            }
        });
    }

    private sealed record Backup(IReadOnlyDictionary<string, byte[]> Files, ConfState[] Configurations);
}
