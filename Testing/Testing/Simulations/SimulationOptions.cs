using Wetware.Core;
using Wetware.Protocol;
using Wetware.Raft;

namespace Wetware.Testing.Simulations;

/// <summary>
/// The parameters of a simulated cluster and its faults. Times are in microseconds of virtual time, and rates are probabilities.
/// </summary>
internal sealed record SimulationOptions
{
    /// <summary>The length of a tick for a correct clock.</summary>
    public const long TickMicros = 100_000;

    /// <summary>Ticks of an election timeout.</summary>
    public const int ElectionTicks = 10;

    public required int Nodes { get; init; }

    public required int Voters { get; init; }

    public required int Groups { get; init; }

    public required double Loss { get; init; }

    public required double Duplication { get; init; }

    public required long DelayMicrosMax { get; init; }

    /// <summary>The share of messages that take up to ten election timeouts, and so often arrive in a later term.</summary>
    public double StrayChance { get; init; } = 0.002;

    public required long SyncMicrosMax { get; init; }

    public required double ClockDrift { get; init; }

    public required long FaultMicrosMean { get; init; }

    public required long ClientMicrosMean { get; init; }

    public required bool HasMembershipChanges { get; init; }

    /// <summary>Whether syncs and reads can fail, and disks can be full.</summary>
    public required bool HasDiskFaults { get; init; }

    /// <summary>Whether disks can lose acknowledged data: damaged sectors, misplaced writes, lost hosts.</summary>
    public required bool HasDamage { get; init; }

    /// <summary>For each unsynced sector: the probability that it is written in spite of a power failure.</summary>
    public required double SurviveChance { get; init; }

    public required int Clients { get; init; }

    /// <summary>Applied entries between two snapshots.</summary>
    public required ulong SnapshotEntries { get; init; }

    public required bool PreVote { get; init; }

    public required bool CheckQuorum { get; init; }

    public required ReadMode ReadMode { get; init; }

    public required int InflightMax { get; init; }

    public required ulong MessageBytesMax { get; init; }

    /// <summary>The number of idle ticks after which a group becomes quiescent, and stops its heartbeats; zero for never.</summary>
    public required int QuiesceTicks { get; init; }

    /// <summary>The node that is always a witness (a voter that stores no payloads); <c>None</c> for no witness.</summary>
    public required NodeId Witness { get; init; }

    /// <summary>Whether messages are encoded and decoded.</summary>
    public required bool UsesWire { get; init; }

    /// <summary>
    /// Whether the messages that one iteration of the Raft loop produces for another node are sent separately, so that each can be delayed
    /// or lost.
    /// </summary>
    public required bool SplitsBatches { get; init; }

    /// <summary>
    /// How long arriving messages may wait for a node's Raft loop, which then handles all of them in one iteration; zero for no delay.
    /// </summary>
    public required long LoopMicrosMax { get; init; }

    /// <summary>The longest time until a crashed node starts again.</summary>
    public long RestartMicrosMax { get; init; } = 10_000_000;

    /// <summary>
    /// The number of spare disks for hosts that have lost theirs. With a new disk, a host joins as a new member, and the leader must notice
    /// that its former member is silent.
    /// </summary>
    public required int Spares { get; init; }

    /// <summary>Additional bytes in every snapshot, different on each node, so that a transfer needs several chunks.</summary>
    public required int SnapshotPadding { get; init; }

    /// <summary>The maximum rate at which a node sends snapshots.</summary>
    public required long SnapshotBytesPerSecond { get; init; }

    /// <summary>The size of a segment file of the log, in disk sectors.</summary>
    public int SegmentSectors { get; init; } = 128;

    /// <summary>The maximum number of pieces of a snapshot in a transfer.</summary>
    public int TransferPiecesMax { get; init; } = 4;

    /// <summary>The number of ticks without a message from a member after which the leader considers it dead, and may replace it.</summary>
    public int DeadTicks { get; init; } = 6_000;

    /// <summary>Whether each <see cref="RuleOracle"/> checks the run too. They test Raft and the log, and do not change the run.</summary>
    public bool ChecksRules { get; init; }

    /// <summary>The chance that a fault hits a node right after a step of an election or of a change of members.</summary>
    public double TargetChance { get; init; }

    /// <summary>
    /// Whether followers start an early election when they notice that the leader's process has ended. That is not allowed with lease-based
    /// reads.
    /// </summary>
    public bool DetectsCrashes { get; init; }

    /// <summary>The cluster level at the start, which also sets the format of the logs.</summary>
    public int Level { get; init; } = ClusterLevel.Max;

    /// <summary>The time at which a cluster that started at a lower level is raised to the highest. Many runs end earlier.</summary>
    public long UpgradeMicros { get; init; }

    /// <summary>Whether an operator manages the members.</summary>
    public bool HasOperator => Faults.Contains(FaultKind.Order);

    /// <summary>The possible faults. Each time, one of them is chosen.</summary>
    public IReadOnlyList<FaultKind> Faults { get; init; } =
    [
        FaultKind.Split,
        FaultKind.Split,
        FaultKind.Mend,
        FaultKind.Mend,
        FaultKind.Crash,
        FaultKind.Crash,
        FaultKind.Crash,
        FaultKind.Pause,
        FaultKind.Stall,
        FaultKind.Transfer,
        FaultKind.Members,
        FaultKind.Members,
        FaultKind.CrashAll,
        FaultKind.FailSyncs,
        FaultKind.FillUp,
        FaultKind.FailReads,
        FaultKind.Damage,
        FaultKind.Misdirect,
    ];

    public static SimulationOptions Draw(ref Prng random)
    {
        var nodes = random.Between(3, 7);
        var isQuiet = random.Chance(0.2);
        var hasChanges = random.Chance(0.5);
        var preVote = hasChanges || random.Chance(0.8);
        var checkQuorum = hasChanges || random.Chance(0.8);
        var voters = hasChanges ? random.Between(1, nodes) : nodes;
        // A run has damage or a witness, but never both. With a witness, the loss of one disk or of an up-to-date voter can block a group
        // permanently.
        var hasDamage = !hasChanges && random.Chance(0.5);
        var isPadded = random.Chance(0.05);
        // Draw the level from a copy of the generator, so that adding a level does not change a seed's other parameters.
        var copy = random;
        var levels = copy.Fork();
        return new()
        {
            Level = levels.Chance(0.7) ? ClusterLevel.Max : levels.Between(ClusterLevel.First, ClusterLevel.Max - 1),
            UpgradeMicros = 1L << levels.Between(20, 28),
            Nodes = nodes,
            Voters = voters,
            Groups = random.Between(1, 3),
            Loss = isQuiet ? 0 : 0.3 * random.NextDouble(),
            Duplication = isQuiet ? 0 : 0.5 * random.NextDouble(),
            DelayMicrosMax = random.Between(1, 300) * 1000L,
            SyncMicrosMax = random.Between(1, 100) * 1000L,
            ClockDrift = 0.05 * random.NextDouble(),
            FaultMicrosMean = random.Between(300, 20_000) * 1000L,
            ClientMicrosMean = random.Between(10, 600) * 1000L,
            HasMembershipChanges = hasChanges,
            HasDiskFaults = random.Chance(0.5),
            // Only runs without membership changes have damage: while the voters change, even one damaged disk can be fatal to a group.
            HasDamage = hasDamage,
            SurviveChance = random.Chance(0.3) ? 0 : 0.8 * random.NextDouble(),
            Clients = random.Between(1, 8),
            SnapshotEntries = (ulong)random.Between(4, 300) * (isPadded ? 8UL : 1),
            PreVote = preVote,
            CheckQuorum = checkQuorum,
            ReadMode = checkQuorum && random.Chance(0.3) ? ReadMode.LeaseBased : ReadMode.Safe,
            InflightMax = random.Between(1, 64),
            MessageBytesMax = random.Chance(0.3) ? random.Below(100) : 1 << 20,
            QuiesceTicks = random.Chance(0.3) ? random.Between(1, 20) : 0,
            Witness = !hasChanges && !hasDamage && random.Chance(0.3) ? new((ulong)voters) : NodeId.None,
            UsesWire = random.Chance(0.1),
            SplitsBatches = random.Chance(0.5),
            LoopMicrosMax = random.Chance(0.5) ? random.Between(1, 50) * 1000L : 0,
            Spares = hasDamage && checkQuorum && random.Chance(0.7) ? 2 : 0,
            SnapshotPadding = isPadded ? random.Between(1, 3 * 256 * 1024) : 0,
            SnapshotBytesPerSecond = 1L << random.Between(16, 26),
        };
    }
}
