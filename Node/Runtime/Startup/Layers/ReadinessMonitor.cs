using Wetware.Client;
using Wetware.Host.Control.Placement;
using Wetware.Host.Control.Readiness;
using Wetware.Host.Health;
using Wetware.Host.Platform.Loops;
using Wetware.Host.Replication;
using Wetware.Host.Services.Machines;
using Wetware.Protocol.Health;
using Wetware.Protocol.Machines;

namespace Wetware.Host.Startup.Layers;

/// <summary>
/// Fetches in the background what readiness depends on, so that a readiness probe never waits: the replicas that the placement directory
/// plans for this node, and whether its failed state machines work on other nodes. On a ready node without machines, it runs only when the
/// directory changes. Safe for concurrent use.
/// </summary>
internal sealed class ReadinessMonitor : IAsyncDisposable
{
    private readonly IReadOnlyList<MachineRegistration> _registered;
    private readonly ConsensusLayer _consensus;
    private readonly ReplicationLayer _replication;
    private readonly GroupLayer _groups;
    private readonly ReadinessGate _gate;
    private readonly BackgroundJob _job;
    private volatile Plan _plan = new(0, [], []);

    // The revision of the directory: zero if there is no directory, and <c>ulong.MaxValue</c> until the revision is known.
    private ulong _revision = ulong.MaxValue;

    public ReadinessMonitor(
        IReadOnlyList<MachineRegistration> registered,
        ConsensusLayer consensus,
        ReplicationLayer replication,
        GroupLayer groups
    )
    {
        _registered = registered;
        _consensus = consensus;
        _groups = groups;
        _replication = replication;
        _gate = new(consensus.Self.Node);
        _job = new("the readiness of the node", TimeSpan.FromMilliseconds(500), RunRoundAsync, consensus.Loop.Jobs);
    }

    public HealthReport Check() => _gate.Judge(_consensus.Health.Read());

    /// <summary>Called on the Raft loop at the start, and with each change of the directory.</summary>
    public void Observe(ulong revision)
    {
        Volatile.Write(ref _revision, revision);
        _job.Wake();
    }

    /// <summary>The health conditions of this node's state machines, and of the planned replicas that it does not have yet.</summary>
    public IEnumerable<HealthCondition?> ReadConditions()
    {
        var plan = _plan;
        var first = _consensus.Group;
        List<HealthCondition?> found = [];
        if (!_gate.HasOpened && plan.Revision != Volatile.Read(ref _revision))
        {
            found.Add(New(ConditionKind.ReplicaPending, default, "reading the directory of groups"));
        }

        if (first.Topology.IsReady && _replication.First.Replica is { AwaitsRaise: true } replica)
        {
            found.Add(New(ConditionKind.ReplicaPending, new(first.Id), replica.WithoutRaise().Reason));
        }

        found.AddRange(_registered.Select(machine => FindLack(machine, plan)));
        if (plan.Places.Count > 0 && first.Directory.Find(_consensus.Self.Node) is { } self)
        {
            found.AddRange(
                PlannedReplicas.FindPending(
                    plan.Places,
                    self,
                    first.Directory,
                    _consensus.Loop.Groups,
                    _consensus.IsFresh && !_gate.HasOpened
                )
            );
        }

        // Read the machines' conditions last: a machine whose replica has started on this node since the checks above is then reported as
        // loading.
        var machines = _consensus.Loop.Groups.All.Length > 1 ? _groups.Machines.Replicas.ReadConditions() : [];
        return machines.Concat(found).DistinctBy(static one => (one?.Kind, one?.Subject, one?.Replica));
    }

    public ValueTask DisposeAsync() => _job.DisposeAsync();

    private HealthCondition? FindLack(MachineRegistration machine, Plan plan)
    {
        var name = machine.Name;
        var self = _consensus.Self.Node;
        var record = plan.Machines.Find(record => record.Has(name));
        var subject = new ConditionSubject(record?.Group ?? default, name);

        if (machine.Version < record?.Version)
        {
            return New(
                ConditionKind.MachineOutdated,
                subject,
                $"machine '{name}' has version {record.Version}, and this node only {machine.Version}"
            );
        }

        var isPlaced =
            plan.Places.Find(place => place.Id == subject.Group) is { } place
            && place.Hosts?.Contains(self) == true
            && (!place.IsAt(self) || _groups.Machines.Replicas.HasMachine(place.Id));
        return isPlaced ? null : New(ConditionKind.ReplicaPending, subject, $"machine '{name}' has not arrived on this node");
    }

    private HealthCondition New(ConditionKind kind, ConditionSubject subject, string message) =>
        new(kind, subject, message) { Replica = _consensus.Self.Node };

    private async Task<bool> RunRoundAsync(CancellationToken stop)
    {
        var revision = Volatile.Read(ref _revision);
        if (revision > 0 && revision != _plan.Revision && _consensus.Group.Refusal is null)
        {
            var places = await _groups.Surveyor.ReadPlacesAsync(isLinear: false).ConfigureAwait(false);
            var machines = await new MachineDirectory(_replication.KeysOf(ServiceNames.Machines, isLinear: false))
                .ListAsync()
                .ConfigureAwait(false);
            _plan = new(revision, places, machines);
        }

        var faults = Check().Conditions.Where(_gate.IsOwnMachineFault).ToList();
        _gate.Compare(
            faults,
            faults.Count > 0 && _gate.HasOpened ? await _replication.Peers.SurveyAsync([], stop).ConfigureAwait(false) : []
        );
        return !_gate.HasOpened || _registered.Count > 0;
    }

    private sealed record Plan(ulong Revision, List<GroupPlace> Places, List<MachineRecord> Machines);
}
