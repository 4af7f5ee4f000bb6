using Wetware.Core;
using Wetware.Host.Consensus;
using Wetware.Raft;
using Wetware.Raft.Log;
using Wetware.Testing.Disks;

namespace Wetware.Testing.Simulations;

/// <summary>Causes the faults of a simulated cluster, and repairs them.</summary>
internal sealed class Faults(Simulation world)
{
    /// <summary>
    /// The most targeted faults between two random ones. A targeted fault hits a node right after a step of an election or a change of
    /// members. It causes further such steps, so without a limit the faults would never end.
    /// </summary>
    private const int TargetedMax = 3;

    private readonly MemberFaults _members = new(world);
    private int _targeted;

    public long Crashes { get; private set; }

    /// <summary>The number of disks that lost acknowledged data.</summary>
    public long Damages { get; private set; }

    /// <summary>The number of hosts that continued with an empty disk.</summary>
    public long Replacements { get; private set; }

    /// <summary>The number of nodes that stopped because of their disk.</summary>
    public long Deaths { get; private set; }

    /// <summary>The number of groups that started with damaged entries, which their peers had to send again.</summary>
    public long Repairs { get; set; }

    /// <summary>The operator who manages the members.</summary>
    public SimOperator Operator { get; } = new(world);

    public SimRepair Repair { get; } = new(world);

    public void Begin()
    {
        world.Agenda.After(world.Options.FaultMicrosMean, Strike);
        Operator.Begin();
    }

    /// <summary>Ends all temporary faults, and restarts the nodes that are down. Lost data stays lost.</summary>
    public void End()
    {
        world.Network.Heal();
        foreach (var node in world.Nodes)
        {
            (node.StalledUntil, node.Disk.Capacity, node.Disk.IsNextAstray) = (0, long.MaxValue, false);
            node.Disk.Faults = node.Disk.Faults with { SyncFailChance = 0, ReadFailChance = 0 };
            if (node.IsUp)
            {
                node.Wake();
            }
            else
            {
                Restart(node);
            }
        }
    }

    /// <summary>Called when a node has stopped by itself because of its disk. Schedules its restart.</summary>
    public void Died(SimNode node, Exception failure)
    {
        Deaths++;
        node.Crash(isPowerLost: failure is LogFailedException && world.Agenda.Random.Chance(0.3));
        world.Network.Disconnect(node);
        PlanRestart(node);
    }

    private void Strike()
    {
        if (world.IsHealing)
        {
            Lead(MemberFaults.LeaveJoint);
            world.Agenda.After(1_000_000, Strike);
            return;
        }

        world.Agenda.After(world.Options.FaultMicrosMean, Strike);
        _targeted = 0;
        if (world.Agenda.Now >= Operator.CalmUntil)
        {
            Strike(world.Nodes[world.Agenda.Random.Below((ulong)world.Nodes.Length)]);
        }
    }

    private void Strike(SimNode node)
    {
        if (!world.IsHealing && world.Options.Faults is { Count: > 0 } kinds)
        {
            Strike(kinds[(int)world.Agenda.Random.Below((ulong)kinds.Count)], node);
        }
    }

    /// <summary>
    /// May schedule a fault for a node that has just taken a step of an election or a membership change. A fault at a random time
    /// would rarely hit that moment.
    /// </summary>
    public void Target(SimNode node)
    {
        ref var random = ref world.Agenda.Random;
        if (world.Options.TargetChance > 0 && _targeted < TargetedMax && random.Chance(world.Options.TargetChance))
        {
            _targeted++;
            world.Agenda.After(random.Chance(0.5) ? 1 : world.Options.DelayMicrosMax, () => Strike(node));
        }
    }

    /// <summary>Causes a fault, if the state of the simulated cluster allows it now. Some kinds choose their own node.</summary>
    public void Strike(FaultKind kind, SimNode node)
    {
        ref var random = ref world.Agenda.Random;
        switch (kind)
        {
            case FaultKind.Split:
                world.Network.Split();
                break;
            case FaultKind.Mend:
                world.Network.Heal();
                break;
            case FaultKind.Crash:
                Crash(node);
                break;
            case FaultKind.CrashAll:
                CrashAll();
                break;
            case FaultKind.Pause:
                node.Pause((long)random.Below(5_000_000));
                break;
            case FaultKind.Stall:
                node.StalledUntil = world.Agenda.Now + (long)random.Below(5_000_000);
                break;
            case FaultKind.Transfer:
                Lead(member => member.Raft.TransferLeader(new(world.Agenda.Random.Below((ulong)world.Nodes.Length) + 1)));
                break;
            case FaultKind.Members when world.Options.HasMembershipChanges:
                Lead(_members.ChangeMembers);
                break;
            case FaultKind.Overlap when world.Options.HasMembershipChanges:
                Lead(_members.ChangeTwice);
                break;
            case FaultKind.Isolate:
                world.Network.Split([node.Id]);
                break;
            case FaultKind.StayJoint when world.Options.HasMembershipChanges:
                Lead(_members.EnterJoint);
                break;
            case FaultKind.LeaderLeaves when world.Options.HasMembershipChanges:
                Lead(_members.RemoveLeader);
                break;
            case FaultKind.FailSyncs when world.Options.HasDiskFaults:
                FailFor(node, node.Disk.Faults with { SyncFailChance = 0.3 });
                break;
            case FaultKind.FillUp when world.Options.HasDiskFaults:
                FillUp(node);
                break;
            case FaultKind.FailReads when world.Options.HasDiskFaults:
                FailFor(node, node.Disk.Faults with { ReadFailChance = 0.05 });
                break;
            case FaultKind.Damage when world.Options.HasDamage:
                Damage(node);
                break;
            case FaultKind.Misdirect when world.Options.HasDamage:
                Misdirect(node);
                break;
            case FaultKind.DamageAll:
                Repair.DamageAll();
                break;
            case FaultKind.Order:
                Operator.Order();
                break;
            case FaultKind.FreezeLeader:
                Freeze();
                break;
            case FaultKind.Wipe when node.IsUp && Operator.CanLose(node):
                Break(node);
                Lose(node);
                break;
            case FaultKind.OldCopy when node.IsUp:
                Operator.CopyOrRestore(node, () => Crash(node));
                break;
            case FaultKind.FollowerGone when world.Options.Witness != NodeId.None:
                LoseFollower(node);
                break;
            default:
                break;
        }
    }

    /// <summary>Ends a node if it is running. It is started again later.</summary>
    public void Crash(SimNode node)
    {
        if (node.IsUp)
        {
            Crashes++;
            node.Crash(isPowerLost: world.Agenda.Random.Chance(0.8));
            world.Network.Disconnect(node);
            PlanRestart(node);
        }
    }

    /// <summary>Pauses the leader for longer than an election takes, while clients write.</summary>
    private void Freeze()
    {
        for (var group = 0; group < world.Options.Groups; group++)
        {
            if (SimOperator.LeaderOf(world.Members(group)) is { } leader)
            {
                world.Nodes[leader.Id.Value - 1].Pause(1_000_000 + (long)world.Agenda.Random.Below(6_000_000));
            }
        }
    }

    private void CrashAll()
    {
        if (world.Agenda.Random.Chance(0.2))
        {
            Array.ForEach(world.Nodes, Crash);
        }
    }

    private void PlanRestart(SimNode node)
    {
        var life = node.Life;
        world.Agenda.At(world.Agenda.Now + 1 + (long)world.Agenda.Random.Below((ulong)world.Options.RestartMicrosMax), () =>
        {
            if (life == node.Life && !node.IsUp)
            {
                Restart(node);
            }
        });
    }

    /// <summary>Starts a node if it is down and can be started.</summary>
    public void Restart(SimNode node)
    {
        var isUnused = node.Index >= world.Options.Nodes && node.Former is null;
        if (node.IsLost || node.IsUp || isUnused)
        {
            return;
        }

        try
        {
            node.Start();
        }
        catch (Exception failure) when (failure is LogException or IOException or StorageException or { InnerException: IOException })
        {
            node.Disk.Restart();
            var isPassing = node.Disk.Faults is not { SyncFailChance: 0, ReadFailChance: 0 } || node.Disk.Capacity != long.MaxValue;
            if (isPassing)
            {
                PlanRestart(node);
                return;
            }

            world.Members(0)[node.Index].Oracle.Require(node.IsDamaged, $"node {node.Id} cannot start: {failure.Message}");
            Lose(node);
        }
    }

    private void FailFor(SimNode node, DiskFaults faults)
    {
        node.Disk.Faults = faults;
        world.Agenda.After(2_000_000, () => node.Disk.Faults = node.Disk.Faults with { SyncFailChance = 0, ReadFailChance = 0 });
    }

    private void FillUp(SimNode node)
    {
        // The disk fills in two steps, so that the log may have ballast when the last byte goes.
        var disk = node.Disk;
        disk.Capacity = disk.UsedBytes + (2L * node.LogOptions.SegmentBytes);
        world.Agenda.After(1_000_000, () => disk.Capacity = disk.Capacity == long.MaxValue ? long.MaxValue : disk.UsedBytes);
        world.Agenda.After(5_000_000, () => node.Disk.Capacity = long.MaxValue);
    }

    /// <summary>
    /// Destroys some or all of the data on a node's disk, after crashing the node. It does so only while fewer than half of the nodes would
    /// be damaged, so that the others can continue.
    /// </summary>
    private void Damage(SimNode node)
    {
        if (!MayDamage(node) || !node.IsUp)
        {
            return;
        }

        Break(node);
        ref var random = ref world.Agenda.Random;
        if (random.Chance(0.2))
        {
            Lose(node);
            return;
        }

        if (random.Chance(0.7))
        {
            RotOneOfEach(node.Disk);
        }
        else
        {
            // Damage many sectors, but spare the last synced write of each file: damage there would look like a torn write.
            var chance = 0.1 * random.NextDouble();
            node.Disk.CorruptAtRest(name => IsSegment(name) || world.Agenda.Random.Chance(0.1), chance, sparesLastSynced: true);
        }

        PlanRestart(node);
    }

    private void Break(SimNode node)
    {
        Crashes++;
        node.Crash(isPowerLost: true);
        world.Network.Disconnect(node);
        node.IsDamaged = true;
        Damages++;
    }

    /// <summary>
    /// Permanently destroys a voter that is not the leader, in a group with a witness (a voter that stores no payloads). The leader must
    /// then continue with only the witness.
    /// </summary>
    private void LoseFollower(SimNode node)
    {
        if (
            MayDamage(node)
            && node.IsUp
            && node.Id != world.Options.Witness
            && Enumerable.Range(0, world.Options.Groups).All(group => CanLose(node, group))
        )
        {
            Break(node);
            Lose(node);
        }
    }

    /// <summary>
    /// Whether the group survives the permanent loss of this node. The group's leader must be another node, and must have the latest term,
    /// and a durable entry of that term. Everything that a witness has from other leaders is then older, so the witness votes for this
    /// leader after every power failure, provided that the leader sends it only durable entries.
    /// </summary>
    private bool CanLose(SimNode node, int group)
    {
        var latest = world
            .Members(group)
            .Where(member => member.Raft is not null)
            .MaxBy(member => (member.Raft.HardState.Term, member.Raft.SoftState.Role == Role.Leader));
        return latest is { IsUp: true, Raft.SoftState.Role: Role.Leader }
            && latest.Id != node.Id
            && latest.Stored.Term(latest.Stored.DurableIndex, out var durable) == LogRead.Ok
            && durable == latest.Raft.HardState.Term;
    }

    /// <summary>
    /// All data of a node is lost permanently. If there is a spare disk, the node's host restarts with that disk as another member.
    /// </summary>
    private void Lose(SimNode node)
    {
        node.IsLost = true;
        var spare = Array.Find(world.Nodes, other => other.Index >= world.Options.Nodes && other.Former is null);
        if (spare is not null && !world.IsHealing)
        {
            Replacements++;
            spare.Former = node;
            world.Agenda.After(world.Options.RestartMicrosMax, () => Restart(spare));
            AskToJoin(spare);
        }
    }

    private void AskToJoin(SimNode node)
    {
        if (Array.Exists(world.Nodes, other => other.Former == node))
        {
            return;
        }

        world.Agenda.After(1_000_000, () => AskToJoin(node));
        for (var group = 1; group <= world.Options.Groups && node.IsUp; group++)
        {
            Array.ForEach(world.Nodes, other => other.Hear(new RaftEvent(RaftEventKind.Join, new((ulong)group)) { Subject = node.Member }));
        }
    }

    /// <summary>For each segment file of the log: damages one written sector, with a probability of 80 %.</summary>
    private void RotOneOfEach(SimulatedDisk disk)
    {
        foreach (var name in disk.List().Where(IsSegment))
        {
            var bytes = disk.Contents(name);
            var written = Enumerable
                .Range(1, Math.Max(0, (bytes.Length / SimNode.SectorBytes) - 1))
                .Where(sector => bytes.AsSpan(sector * SimNode.SectorBytes, SimNode.SectorBytes).ContainsAnyExcept((byte)0))
                .ToArray();
            if (written.Length > 0 && world.Agenda.Random.Chance(0.8))
            {
                disk.CorruptSector(name, written[world.Agenda.Random.Below((ulong)written.Length)] * (long)SimNode.SectorBytes);
            }
        }
    }

    private static bool IsSegment(string name) => name.EndsWith(".log", StringComparison.Ordinal);

    /// <summary>Makes the node's next disk write land at a wrong position of its file.</summary>
    private void Misdirect(SimNode node)
    {
        if (MayDamage(node) && node.IsUp)
        {
            Damages++;
            node.IsDamaged = true;
            node.Disk.IsNextAstray = true;
        }
    }

    private bool MayDamage(SimNode node) => !node.IsDamaged && world.Nodes.Count(other => other.IsDamaged) < (world.Options.Nodes - 1) / 2;

    /// <summary>Applies an action to the member that considers itself the leader of a group.</summary>
    private void Lead(Action<SimMember> action)
    {
        for (var group = 0; group < world.Options.Groups; group++)
        {
            var leader = Array.Find(world.Members(group), member => member.IsUp && member.Raft.SoftState.Role == Role.Leader);
            if (leader is not null)
            {
                world.Nodes[leader.Id.Value - 1].Call(leader, () => action(leader));
            }
        }
    }
}
