using Wetware.Core;
using Wetware.Raft;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Raft;

/// <summary>Draws worlds of a kind.</summary>
internal static class Worlds
{
    /// <summary>The kinds of <see cref="World.Mix"/>. Those with the most variety come more often.</summary>
    private static readonly World[] s_mix =
    [
        .. Enum.GetValues<World>().Where(static kind => kind != World.Mix),
        World.Any,
        World.Joint,
        World.Swarm,
        World.Leases,
        World.Swarm,
    ];

    /// <param name="seed">The seed of all random numbers.</param>
    /// <param name="options">The world; null to draw it from the seed.</param>
    /// <param name="workload">The clients' workload; null to draw one for each group.</param>
    /// <param name="kind">The kind of world to draw.</param>
    public static Simulation Start(ulong seed, SimulationOptions? options = null, IWorkload? workload = null, World kind = World.Any)
    {
        if (kind == World.Mix && Log.LogFuzz.Try(seed) is { } failure)
        {
            throw new SimulationFailure($"a log alone: {failure}");
        }

        if (kind == World.Mix && Members.MemberFuzz.Try(seed) is { } broken)
        {
            throw new SimulationFailure($"a member alone: {broken}");
        }

        if (kind == World.Mix && Storage.StorageTrial.Try(seed) is { } lost)
        {
            throw new SimulationFailure($"the storage of a replica alone: {lost}");
        }

        var agenda = new Agenda(seed);
        var drawn = Draw(kind == World.Mix ? s_mix[seed % (ulong)s_mix.Length] : kind, ref agenda.Random);
        var detectsCrashes = kind == World.Mix && drawn is { ReadMode: ReadMode.Safe, PreVote: true } && new Prng(~seed).Chance(0.5);
        return new(agenda, options ?? drawn with { ChecksRules = true, DetectsCrashes = detectsCrashes }, () =>
            workload ?? DrawWorkload(ref agenda.Random)
        );
    }

    private static IWorkload DrawWorkload(ref Prng random) =>
        random.Chance(0.3)
            ? new QueueWorkload(QueueWorkload.Endless(random.Next()))
            : new MapWorkload(MapWorkload.Endless(random.Next(), keys: random.Between(1, 8)));

    private static SimulationOptions Draw(World kind, ref Prng random)
    {
        var drawn = SimulationOptions.Draw(ref random);
        return kind switch
        {
            World.Removals => Removals(drawn, ref random),
            World.SlowDisks => SlowDisks(drawn, ref random),
            World.Witness => Witness(drawn, ref random),
            World.Transfers => Transfers(drawn, ref random),
            World.Asleep => Asleep(drawn, ref random),
            World.Power => Power(drawn, ref random),
            World.Rot => Rot(drawn, ref random),
            World.Holes => Holes(drawn, ref random),
            World.Operator => Operator(drawn, ref random),
            World.Leases => Leases(drawn, ref random),
            World.Reclaims => Reclaims(drawn, ref random),
            World.Restarts => Restarts(drawn, ref random),
            World.Joint => Joint(drawn, ref random),
            World.Stragglers => Stragglers(drawn, ref random),
            World.Swarm => Swarm(drawn, ref random),
            _ => drawn,
        };
    }

    private static SimulationOptions Joint(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            Nodes = 6,
            Voters = 3,
            HasMembershipChanges = true,
            Loss = 0.2 * random.NextDouble(),
            FaultMicrosMean = random.Between(500, 3_000) * 1000L,
            RestartMicrosMax = 3_000_000,
            ReadMode = drawn.ReadMode,
            DelayMicrosMax = random.Between(1, 100) * 1000L,
            // A slow disk keeps committed changes from being applied.
            SyncMicrosMax = random.Between(1, random.Chance(0.5) ? 30 : 400) * 1000L,
            Clients = random.Between(4, 8),
            ClientMicrosMean = random.Between(20, 200) * 1000L,
            TargetChance = 0.4 * random.NextDouble(),
            Faults =
            [
                FaultKind.StayJoint,
                FaultKind.Overlap,
                FaultKind.Overlap,
                FaultKind.Isolate,
                FaultKind.Stall,
                FaultKind.Transfer,
                FaultKind.Mend,
                FaultKind.FreezeLeader,
                FaultKind.Transfer,
                FaultKind.Crash,
                FaultKind.Split,
                FaultKind.Mend,
                FaultKind.Mend,
            ],
        };

    private static SimulationOptions Stragglers(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            StrayChance = 0.02 + (0.2 * random.NextDouble()),
            Duplication = 0.5,
            SplitsBatches = true,
            MessageBytesMax = random.Chance(0.5) ? random.Below(300) : 1 << 20,
            // Make the witness the first member. In other worlds, it is the last member to which a leader sends.
            Witness = random.Chance(0.5) ? new(1) : NodeId.None,
            PreVote = drawn.PreVote,
            CheckQuorum = drawn.CheckQuorum,
            ReadMode = drawn.ReadMode,
            TargetChance = 0.2 * random.NextDouble(),
            DelayMicrosMax = random.Between(1, 50) * 1000L,
            FaultMicrosMean = random.Between(300, 2_000) * 1000L,
            Faults = [FaultKind.Transfer, FaultKind.Transfer, FaultKind.FreezeLeader, FaultKind.Split, FaultKind.Mend, FaultKind.Mend],
        };

    // Use only a few kinds of fault in each run, because faults hide each other: a cluster that always crashes never fills its disk.
    private static SimulationOptions Swarm(SimulationOptions drawn, ref Prng random)
    {
        FaultKind[] kinds = [.. drawn.Faults.Distinct(), FaultKind.FreezeLeader, FaultKind.Overlap, FaultKind.StayJoint, FaultKind.Isolate];
        random.Shuffle(kinds.AsSpan());
        return drawn with
        {
            Faults = [FaultKind.Mend, .. kinds[..random.Between(1, 6)]],
            FaultMicrosMean = random.Between(300, 3_000) * 1000L,
            TargetChance = random.Chance(0.5) ? 0.4 * random.NextDouble() : 0,
            SegmentSectors = random.Chance(0.5) ? random.Between(16, 32) : drawn.SegmentSectors,
            StrayChance = random.Chance(0.5) ? 0.05 * random.NextDouble() : drawn.StrayChance,
        };
    }

    private static SimulationOptions Removals(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            Nodes = 5,
            Voters = 5,
            HasMembershipChanges = true,
            Loss = 0.1 * random.NextDouble(),
            DelayMicrosMax = random.Between(20, 300) * 1000L,
            SyncMicrosMax = random.Between(1, 20) * 1000L,
            FaultMicrosMean = random.Between(500, 3_000) * 1000L,
            ClientMicrosMean = random.Between(5, 100) * 1000L,
            SnapshotEntries = 10_000,
            Faults = [FaultKind.LeaderLeaves, FaultKind.LeaderLeaves, FaultKind.Transfer, FaultKind.Split, FaultKind.Mend, FaultKind.Mend],
        };

    private static SimulationOptions SlowDisks(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            DelayMicrosMax = random.Between(1, 20) * 1000L,
            SyncMicrosMax = random.Between(100, 1_500) * 1000L,
            LoopMicrosMax = random.Between(20, 200) * 1000L,
            FaultMicrosMean = random.Between(300, 2_000) * 1000L,
            ClientMicrosMean = random.Between(5, 100) * 1000L,
            Faults = [FaultKind.Split, FaultKind.Mend, FaultKind.Mend, FaultKind.Transfer, FaultKind.Pause, FaultKind.Stall],
        };

    private static SimulationOptions Witness(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            Nodes = 3,
            Voters = 3,
            Witness = new(3),
            SurviveChance = 0,
            SyncMicrosMax = random.Between(20, 300) * 1000L,
            ClientMicrosMean = random.Between(5, 50) * 1000L,
            FaultMicrosMean = random.Between(300, 2_000) * 1000L,
            Faults =
            [
                FaultKind.Split,
                FaultKind.Mend,
                FaultKind.CrashAll,
                FaultKind.CrashAll,
                FaultKind.CrashAll,
                FaultKind.Crash,
                FaultKind.FollowerGone,
            ],
        };

    private static SimulationOptions Transfers(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            DelayMicrosMax = random.Between(20, 200) * 1000L,
            ClientMicrosMean = random.Between(20, 200) * 1000L,
            FaultMicrosMean = random.Between(300, 2_000) * 1000L,
            SnapshotEntries = (ulong)random.Between(10, 100),
            SnapshotPadding = random.Between(1, 600) * 1024,
            TransferPiecesMax = random.Between(4, 40),
            Faults =
            [
                FaultKind.Split,
                FaultKind.Mend,
                FaultKind.Mend,
                FaultKind.Transfer,
                FaultKind.Transfer,
                FaultKind.Transfer,
                FaultKind.Crash,
            ],
        };

    private static SimulationOptions Asleep(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            HasDamage = true,
            Loss = 0,
            Duplication = 0,
            DelayMicrosMax = random.Between(1, 20) * 1000L,
            FaultMicrosMean = random.Between(5_000, 30_000) * 1000L,
            Clients = 1,
            ClientMicrosMean = 3_600_000_000,
            QuiesceTicks = random.Between(3, 20),
            Faults = [FaultKind.Damage],
        };

    private static SimulationOptions Power(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            Nodes = 3,
            Voters = 3,
            Witness = new(3),
            Loss = 0,
            DelayMicrosMax = random.Between(1, 20) * 1000L,
            SyncMicrosMax = random.Between(200, 2_000) * 1000L,
            SurviveChance = 0,
            FaultMicrosMean = random.Between(300, 3_000) * 1000L,
            ClientMicrosMean = random.Between(5, 100) * 1000L,
            Faults =
            [
                FaultKind.Crash,
                FaultKind.Crash,
                FaultKind.CrashAll,
                FaultKind.CrashAll,
                FaultKind.CrashAll,
                FaultKind.CrashAll,
                FaultKind.Transfer,
                FaultKind.Transfer,
            ],
        };

    private static SimulationOptions Rot(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            HasDamage = true,
            Loss = 0.1 * random.NextDouble(),
            DelayMicrosMax = random.Between(1, 50) * 1000L,
            SyncMicrosMax = random.Between(50, 300) * 1000L,
            LoopMicrosMax = random.Between(10, 100) * 1000L,
            FaultMicrosMean = random.Between(500, 5_000) * 1000L,
            Clients = random.Between(8, 64),
            ClientMicrosMean = random.Between(5, 50) * 1000L,
            SnapshotEntries = 100_000,
            Faults =
            [
                FaultKind.Damage,
                FaultKind.Misdirect,
                FaultKind.Crash,
                FaultKind.Crash,
                FaultKind.Crash,
                FaultKind.CrashAll,
                FaultKind.Stall,
            ],
        };

    private static SimulationOptions Holes(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            Loss = 0.05 * random.NextDouble(),
            FaultMicrosMean = random.Between(500, 2_000) * 1000L,
            RestartMicrosMax = 500_000,
            ClientMicrosMean = random.Between(200, 1_000) * 1000L,
            SnapshotEntries = 100_000,
            MessageBytesMax = drawn.MessageBytesMax,
            Faults =
            [
                FaultKind.DamageAll,
                FaultKind.Crash,
                FaultKind.Split,
                FaultKind.Isolate,
                FaultKind.Mend,
                FaultKind.Mend,
                FaultKind.Transfer,
            ],
        };

    private static SimulationOptions Operator(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            Nodes = 5,
            Voters = random.Between(1, 5),
            Spares = 3,
            HasMembershipChanges = true,
            Loss = 0.05 * random.NextDouble(),
            // In some runs, a message can take longer than an election timeout.
            DelayMicrosMax = random.Chance(0.2) ? 1_500_000 : random.Between(1, 100) * 1000L,
            SyncMicrosMax = random.Between(1, 30) * 1000L,
            FaultMicrosMean = random.Between(500, 8_000) * 1000L,
            ClientMicrosMean = random.Between(20, 200) * 1000L,
            SnapshotEntries = (ulong)random.Between(20, 300),
            // With padding, new members catch up by snapshots that arrive in many pieces.
            SnapshotPadding = random.Chance(0.3) ? random.Between(100, 600) * 1024 : 0,
            TransferPiecesMax = random.Between(4, 40),
            DeadTicks = random.Between(40, 200),
            Faults =
            [
                FaultKind.Order,
                FaultKind.Order,
                FaultKind.FreezeLeader,
                FaultKind.Wipe,
                FaultKind.Wipe,
                FaultKind.OldCopy,
                FaultKind.OldCopy,
                FaultKind.OldCopy,
                FaultKind.Crash,
                FaultKind.Crash,
                FaultKind.Split,
                FaultKind.Mend,
                FaultKind.Mend,
            ],
        };

    private static SimulationOptions Leases(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            Nodes = 3,
            Voters = 3,
            ReadMode = ReadMode.LeaseBased,
            PreVote = random.Chance(0.5),
            RestartMicrosMax = 200_000,
            TargetChance = 0.2 * random.NextDouble(),
            Loss = 0,
            ClockDrift = 0.05,
            DelayMicrosMax = random.Between(1, 50) * 1000L,
            SyncMicrosMax = random.Between(1, 10) * 1000L,
            FaultMicrosMean = random.Between(1_000, 4_000) * 1000L,
            Clients = 8,
            ClientMicrosMean = random.Between(5, 50) * 1000L,
            Faults =
            [
                FaultKind.Split,
                FaultKind.Mend,
                FaultKind.Split,
                FaultKind.Mend,
                FaultKind.FreezeLeader,
                FaultKind.Transfer,
                FaultKind.Isolate,
                FaultKind.Crash,
            ],
        };

    private static SimulationOptions Reclaims(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            Loss = 0,
            SurviveChance = random.NextDouble(),
            SegmentSectors = random.Between(16, 32),
            SnapshotEntries = (ulong)random.Between(5, 50),
            DelayMicrosMax = random.Between(1, 20) * 1000L,
            SyncMicrosMax = random.Between(20, 200) * 1000L,
            FaultMicrosMean = random.Between(300, 2_000) * 1000L,
            ClientMicrosMean = random.Between(5, 50) * 1000L,
            Faults = [FaultKind.Crash, FaultKind.Crash, FaultKind.CrashAll],
        };

    private static SimulationOptions Restarts(SimulationOptions drawn, ref Prng random) =>
        Safe(drawn) with
        {
            Nodes = 3,
            Voters = 3,
            Loss = 0,
            Duplication = 0.5,
            RestartMicrosMax = 20_000,
            DelayMicrosMax = random.Between(10, 200) * 1000L,
            SyncMicrosMax = 1000,
            FaultMicrosMean = random.Between(200, 1_500) * 1000L,
            Clients = 8,
            ClientMicrosMean = random.Between(5, 50) * 1000L,
            Faults = [FaultKind.Crash],
        };

    /// <summary>Removes random faults that would hide the events of this world.</summary>
    private static SimulationOptions Safe(SimulationOptions drawn) =>
        drawn with
        {
            Groups = 1,
            Voters = drawn.Nodes,
            HasMembershipChanges = false,
            HasDiskFaults = false,
            HasDamage = false,
            PreVote = true,
            CheckQuorum = true,
            ReadMode = ReadMode.Safe,
            MessageBytesMax = 1 << 20,
            QuiesceTicks = 0,
            Witness = NodeId.None,
            Spares = 0,
            SnapshotPadding = 0,
        };
}
