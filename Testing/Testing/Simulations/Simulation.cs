using Wetware.Host.Consensus;
using Wetware.Host.Consensus.Proposals;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>
/// A cluster in virtual time, with its network, disks and clocks, from one seed. The same seed gives the same run, and the same hash of its
/// events. Throws <see cref="SimulationFailure"/> at the first forbidden event.
/// </summary>
internal sealed class Simulation
{
    private readonly SimMember[][] _groups;
    private readonly IWorkload[] _workloads;
    private readonly List<SimClient> _clients = [];

    /// <param name="agenda">The time and the random numbers.</param>
    /// <param name="options">The parameters of the simulated cluster and its faults.</param>
    /// <param name="workload">Creates the clients' workload for each group.</param>
    public Simulation(Agenda agenda, SimulationOptions options, Func<IWorkload> workload)
    {
        (Agenda, Options) = (agenda, options);
        Network = new(this);
        Faults = new(this);
        Upgrade = new(this);
        var nodes = Enumerable.Range(0, Options.Nodes + Options.Spares);
        var groups = Enumerable.Range(0, Options.Groups);
        Oracles = [.. groups.Select(g => new GroupOracle(g, Options.HasMembershipChanges || Options.Spares > 0))];
        _workloads = [.. groups.Select(_ => workload())];
        _groups =
        [
            .. groups.Select(g => nodes.Select(n => new SimMember(g, new((ulong)n + 1), Oracles[g], _workloads[g], Options)).ToArray()),
        ];
        Nodes =
        [
            .. nodes.Select(n => new SimNode(
                this,
                n,
                [.. _groups.Select(group => group[n])],
                1 + (Options.ClockDrift * ((2 * Agenda.Random.NextDouble()) - 1)),
                Agenda.Random.Next()
            )),
        ];
        foreach (var node in Nodes)
        {
            node.Disk.Faults = new() { SurviveChance = Options.SurviveChance };
        }

        if (Options.ChecksRules)
        {
            Recovery = new(this);
            foreach (var oracle in Oracles)
            {
                oracle.Rules =
                [
                    new ElectionOracle(this),
                    new ConfigurationOracle(),
                    new ReplicationOracle(this),
                    new ReadOracle(this),
                    new RestartOracle(),
                    Recovery,
                ];
            }
        }

        foreach (var node in Nodes[..Options.Nodes])
        {
            node.Start();
        }

        Faults.Begin();
        Upgrade.Begin();
        for (var client = 0; client < Options.Clients; client++)
        {
            var group = client % Options.Groups;
            _clients.Add(new(this, client, group, _workloads[group], Options.ClientMicrosMean));
        }

        _clients.ForEach(client => client.Rest());
    }

    public Agenda Agenda { get; }

    public SimulationOptions Options { get; }

    public SimNetwork Network { get; }

    public Faults Faults { get; }

    public SimUpgrade Upgrade { get; }

    public SimNode[] Nodes { get; }

    public GroupOracle[] Oracles { get; }

    /// <summary>Null unless <see cref="SimulationOptions.ChecksRules"/> is set.</summary>
    public RecoveryOracle? Recovery { get; }

    /// <summary>Whether all faults are over.</summary>
    public bool IsHealing { get; private set; }

    /// <summary>The number of answered operations.</summary>
    public long Answered => _workloads.Sum(workload => workload.Answered);

    /// <summary>How often members became quiescent, as those of an idle group do.</summary>
    public long Sleeps => _groups.Sum(group => group.Sum(member => member.Sleeps));

    public SimMember[] Members(int group) => _groups[group];

    /// <summary>Runs the given number of events, with faults. Ends early if all clients are done.</summary>
    public void Run(long steps)
    {
        const long slice = 1000;
        for (; steps > 0 && !IsQuiet; steps -= slice)
        {
            Agenda.Run(Math.Min(steps, slice));
        }
    }

    /// <summary>
    /// Ends all faults. Then all nodes must agree and make progress within a limited time, and the answers to the clients must be correct.
    /// </summary>
    public void Heal()
    {
        IsHealing = true;
        Faults.End();
        Array.ForEach(_workloads, workload => workload.End());
        var deadline = Agenda.Now + (200L * SimulationOptions.ElectionTicks * SimulationOptions.TickMicros);
        var before = Oracles.Select(oracle => oracle.Visible).ToArray();
        Ping();
        while (!HasConverged(before))
        {
            if (Agenda.Now > deadline)
            {
                throw new SimulationFailure("no progress 200 election timeouts after all faults ended\n" + Describe());
            }

            Agenda.Run(200);
        }

        for (var group = 0; group < _groups.Length; group++)
        {
            var trouble = _workloads[group].Check();
            Oracles[group].Require(trouble is null, $"{trouble}");
        }
    }

    /// <summary>Describes the Raft state of every member, for a failure report.</summary>
    public string Describe() =>
        string.Join(
            '\n',
            _groups.SelectMany(
                (group, g) =>
                    group
                        .Where(member => member.Raft is not null)
                        .Select(member =>
                            $"group {g + 1} node {member.Id}{(member.IsUp ? "" : " (down)")}: {member.Raft.SoftState} term "
                            + $"{member.Raft.HardState.Term} commit {member.Raft.HardState.Commit} applied {member.Raft.Applied} "
                            + $"last {member.Raft.LastIndex} stored {member.Stored.FirstIndex} to {member.Stored.StoredLast}, on "
                            + $"disk to {member.Stored.DurableIndex}, repairing {member.Raft.IsRepairing} voters "
                            + $"[{string.Join(' ', member.Raft.ConfState.Voters)}] outgoing "
                            + $"[{string.Join(' ', member.Raft.ConfState.VotersOutgoing)}]"
                        )
            )
        );

    /// <summary>Whether all clients are done.</summary>
    public bool IsQuiet => _workloads.All(workload => workload.IsDone) && _clients.TrueForAll(client => client.IsIdle);

    /// <summary>Sends a command without effect through every leader, to prove progress.</summary>
    private void Ping()
    {
        Agenda.At(Agenda.Now + 500_000, Ping);
        foreach (var group in _groups)
        {
            var leader = Array.Find(group, member => member.IsUp && member.Raft.SoftState.Role == Role.Leader);
            if (leader is not null)
            {
                var node = Nodes[leader.Id.Value - 1];
                var header = new EntryHeader(node.Process, node.NextProposal());
                var payload = new byte[EntryHeader.Bytes + sizeof(ulong)];
                header.Write(payload);
                node.Turn(
                    new RaftEvent(RaftEventKind.Proposal, new((ulong)leader.Group + 1))
                    {
                        Subject = new Proposal(payload, header, long.MaxValue),
                    }
                );
            }
        }
    }

    private bool HasConverged(ulong[] before)
    {
        if (!_clients.TrueForAll(client => client.IsIdle))
        {
            return false;
        }

        for (var g = 0; g < _groups.Length; g++)
        {
            var leader = Array.Find(_groups[g], member =>
                member.IsUp && member.Raft.SoftState.Role == Role.Leader && member.Raft.ConfState.Voters.Contains(member.Id)
            );
            if (leader is null || Oracles[g].Visible <= before[g] || leader.Raft.ConfState.IsJoint)
            {
                return false;
            }

            if (
                !Options.HasOperator
                && Array.Exists(Nodes, node => node.Former is not null && !node.IsLost && !leader.Raft.ConfState.Voters.Contains(node.Id))
            )
            {
                return false;
            }

            foreach (var voter in leader.Raft.ConfState.Voters)
            {
                var member = _groups[g][voter.Value - 1];
                if (!Nodes[voter.Value - 1].IsLost && (!member.IsUp || member.Applied.Value <= before[g] || member.Raft.IsRepairing))
                {
                    return false;
                }
            }
        }

        return true;
    }
}
