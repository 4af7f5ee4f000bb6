using System.Globalization;
using Wetware.Fuzz.Raft;

namespace Wetware.Bench.Raft;

/// <summary>
/// Measures how long a cluster commits nothing after a crash of its leader, in virtual time, which is independent of the host's load.
/// Fails if it takes too long.
/// </summary>
internal static class FailoverBench
{
    private const int Seeds = 10_000;

    /// <summary>Enough seeds that a few unlucky ones do not decide the 99th percentile.</summary>
    private const int SmokeSeeds = 500;

    public static bool Run(bool isSmoke)
    {
        var count = isSmoke ? SmokeSeeds : Seeds;
        var figures = Failover.Measure(seed: 1, count);
        Console.WriteLine();
        Console.WriteLine(
            $"leader's crash to first commit of another, simulated, {Failover.Nodes} nodes, {count:#,0} seeds, in election timeouts"
        );
        Console.WriteLine("| p50 | p90 | p99 | worst |");
        Console.WriteLine("| --- | --- | --- | --- |");
        var isMet = figures.At(0.99) <= Failover.Goal;
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"| {figures.At(0.5):0.00} | {figures.At(0.9):0.00} | {figures.At(0.99):0.00}{(isMet ? "" : " FAIL")} | "
                    + $"{figures.At(1):0.00} |"
            )
        );
        return isMet;
    }
}
