using Wetware.Fuzz.Raft.Placed;
using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Membership;
using Wetware.Host.Health;
using Wetware.Host.Placement;
using Wetware.Protocol;
using Wetware.Protocol.Health;
using Wetware.Testing.Disks;

namespace Wetware.Fuzz.Raft.Deployments;

/// <summary>One run of a copy of an application. Its readiness and its stop are decided by the code of a real node.</summary>
internal sealed class Copy
{
    private readonly DeploymentWorld _world;
    private readonly ReadinessGate _gate;
    private readonly bool _isNew;

    public Copy(DeploymentWorld world, MemberInfo member, SimulatedDisk disk, bool founds)
    {
        (_world, Member, Disk) = (world, member, disk);
        _gate = new(member.Node);
        Node = new(world, member.Node, disk);
        First = Node.StartFirstGroup(founds ? member : null, DeploymentWorld.Policy);
        _isNew = First.Status.Voters.IsEmpty;
    }

    public MemberInfo Member { get; }

    public SimulatedDisk Disk { get; }

    public PlacedNode Node { get; }

    public RaftGroup First { get; }

    /// <summary>Until when its messages are lost.</summary>
    public long CutOffUntil { get; set; }

    public List<HealthCondition> Conditions =>
        [
            .. Groups.SelectMany(GroupConditions.Of),
            .. PlannedReplicas.FindPending(_world.Places, Member, First.Directory, Node.Groups, _isNew),
        ];

    public bool IsReady => _gate.Judge(Conditions).IsReady;

    public IEnumerable<GroupStatus> Replicas =>
        Groups.Select(group => group.Status with { Departure = First.Departure, LeavesOnStop = _world.Leaves });

    private IEnumerable<RaftGroup> Groups => Node.Groups.All.Where(group => group == First || group.Status.HasMember(Node.Id));

    /// <summary>Hands over, and ends.</summary>
    public async Task StopAsync()
    {
        First.Departure = _world.Leaves ? Departure.Leaving : Departure.Stopping;
        await _world.UntilAsync($"the stop of {Node.Id.Value}", () =>
        {
            var step = new StopAssessment(_world.Survey(this), Node.Id).NextStep();
            First.Departure = step == StopStep.AwaitRemoval ? Departure.Released : First.Departure;
            return step == StopStep.Stop;
        });
        Kill();
    }

    public void Kill()
    {
        Node.Dispose();
        Disk.Crash();
        _world.Running.Remove(this);
    }
}
