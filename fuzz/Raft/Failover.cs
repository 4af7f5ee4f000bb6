using Wetware.Raft;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Raft;

/// <summary>
/// Measures how long a cluster commits nothing after its leader has crashed. Simulated, with the real log and loop, and one crash per seed.
/// </summary>
internal static class Failover
{
    public const int Nodes = 5;

    /// <summary>The time within which 99 of 100 failovers must end, in election timeouts.</summary>
    public const double Goal = 2;

    private const long CrashMicros = 3_000_000;
    private const long EventsMax = 1_000_000;

    /// <summary>Simulates a crash for each of the seeds.</summary>
    public static FailoverFigures Measure(ulong seed, int count)
    {
        var took = new double[count];
        for (var i = 0; i < count; i++)
        {
            took[i] = One(seed + (ulong)i);
        }

        Array.Sort(took);
        return new(took);
    }

    private static double One(ulong seed)
    {
        var simulation = Worlds.Start(seed, Options);
        var members = simulation.Members(0);
        SimMember? Leader() => Array.Find(members, member => member.IsUp && member.Raft.SoftState.Role == Role.Leader);
        Until(simulation, () =>
            simulation.Agenda.Now > CrashMicros && Leader() is { } leader && leader.Raft.HardState.Commit >= leader.Raft.LastIndex
        );
        var old = Leader()!;
        var (crashed, term) = (simulation.Agenda.Now, old.Raft.HardState.Term);
        simulation.Nodes[old.Id.Value - 1].Crash(isPowerLost: true);
        Until(simulation, () =>
            Leader() is { } leader && leader.Raft.HardState.Term > term && leader.TermAt(leader.Raft.HardState.Commit) > term
        );
        return (simulation.Agenda.Now - crashed) / (double)(SimulationOptions.ElectionTicks * SimulationOptions.TickMicros);
    }

    public static void Until(Simulation simulation, Func<bool> holds)
    {
        while (!holds())
        {
            if (simulation.Agenda.Events > EventsMax)
            {
                throw new SimulationFailure("no leader commits\n" + simulation.Describe());
            }

            simulation.Agenda.Run(1);
        }
    }

    /// <summary>A network and disks as in a data center, without faults.</summary>
    public static SimulationOptions Options { get; } =
        new()
        {
            Nodes = Nodes,
            Voters = Nodes,
            Groups = 1,
            Loss = 0,
            Duplication = 0,
            DelayMicrosMax = 2_000,
            SyncMicrosMax = 5_000,
            ClockDrift = 0.01,
            FaultMicrosMean = long.MaxValue / 4,
            ClientMicrosMean = 50_000,
            HasMembershipChanges = false,
            HasDiskFaults = false,
            HasDamage = false,
            SurviveChance = 0.5,
            Clients = 3,
            SnapshotEntries = 1_000,
            PreVote = true,
            CheckQuorum = true,
            ReadMode = ReadMode.Safe,
            InflightMax = 64,
            MessageBytesMax = 1 << 20,
            QuiesceTicks = 0,
            Witness = Core.NodeId.None,
            UsesWire = false,
            SplitsBatches = false,
            LoopMicrosMax = 0,
            Spares = 0,
            SnapshotPadding = 0,
            SnapshotBytesPerSecond = 64 << 20,
        };
}
