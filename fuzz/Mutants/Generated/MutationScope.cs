namespace Wetware.Fuzz.Mutants.Generated;

/// <summary>The code of one library that is mutated.</summary>
/// <param name="Project">The folder of the library.</param>
/// <param name="Paths">The starts of the paths of its files, below that folder.</param>
internal sealed record MutationScope(string Project, params string[] Paths)
{
    public static MutationScope Raft { get; } =
        new("Raft", "Consensus/", "Tracking/", "Quorums/", "Log/", "Driver/") { UsesMax = 50_000_000, Tests = "Raft.Tests" };

    public static MutationScope Queue { get; } = new("Queue", "") { UsesMax = 50_000_000, Tests = "Queue.Tests" };

    public static MutationScope LogWriter { get; } = new("Node/Runtime", "Consensus/Storage/LogWriter.cs");

    /// <summary>The code that the Raft simulator runs, with each part's share of a sample.</summary>
    public static (MutationScope Scope, double Share)[] Simulated { get; } = [(Raft, 0.45), (Queue, 0.45), (LogWriter, 0.1)];

    /// <summary>The code that stores and replicates data, in equal shares. The drills run against it too.</summary>
    public static (MutationScope Scope, double Share)[] Storage { get; } =
    [
        (Raft with { Paths = ["Log/"], HasRealFiles = true }, 1 / 3.0),
        (Queue, 1 / 3.0),
        (new("Node/Runtime", "Consensus/") { Tests = "Host.Tests" }, 1 / 3.0),
    ];

    /// <summary>The driver alone. The Raft simulator does not run it, so only tests can kill its mutants.</summary>
    public static (MutationScope Scope, double Share)[] Driver { get; } =
    [(Raft with { Paths = ["Driver/"], TestNamespace = "Wetware.Raft.Tests.Driver" }, 1)];

    public static MutationScope ControlPlane { get; } =
        new(
            "Node/Runtime",
            "Control/Founding/",
            "Control/Groups/",
            "Control/Placement/",
            "Control/Upgrades/",
            "Consensus/Joining/",
            "Consensus/Membership/",
            "Replication/GroupPeers",
            "Replication/GroupPlace",
            "Replication/GroupRelay",
            "Replication/GroupRouter",
            "Replication/MemberPulse",
            "Services/GroupDirectory"
        );

    public static MutationScope ClientRetries { get; } =
        new(
            "Client/Client",
            "Queues/Commands/CommandSe",
            "Sessions/ClusterLink",
            "Sessions/IdempotentCalls",
            "Sessions/KnownNodes",
            "Sessions/SessionSwitch"
        );

    /// <summary>
    /// A mutant whose code runs this many times in one trial counts as an endless loop, and throws. That is quicker than waiting for a
    /// timeout.
    /// </summary>
    public int UsesMax { get; private init; } = 2_000_000;

    /// <summary>The project whose tests run against the survivors of the simulator; null if there is none.</summary>
    public string? Tests { get; private init; }

    /// <summary>If set, only the tests in this namespace run, without the long ones.</summary>
    public string? TestNamespace { get; private init; }

    public string Assembly => $"Wetware.{Path.GetFileName(Project)}";

    /// <summary>Whether it has the real files of the log, which the Raft simulator replaces.</summary>
    private bool HasRealFiles { get; init; }

    public bool Contains(string file) =>
        Paths.Any(path => file.StartsWith($"{Project}/{path}", StringComparison.Ordinal))
        && !file.StartsWith($"{Project}/obj/", StringComparison.Ordinal)
        && (HasRealFiles || !file.StartsWith("Raft/Log/Files/", StringComparison.Ordinal));
}
