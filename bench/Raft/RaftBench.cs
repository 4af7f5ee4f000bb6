using System.CommandLine;
using Wetware.Tooling;

namespace Wetware.Bench.Raft;

/// <summary>Runs the benchmarks of each part of Raft.</summary>
internal static class RaftBench
{
    public static Command Command() =>
        SmokeOption.Command(
            "raft",
            "Consensus: the core alone; three nodes in closed loop, without a disk and synced; crashes of leaders in simulated clusters.",
            ("core", CoreBench.Run),
            ("loops", isSmoke => ClosedLoopBench.RunAsync(isSmoke).GetAwaiter().GetResult()),
            ("failover", FailoverBench.Run)
        );
}
