using BenchmarkDotNet.Attributes;
using Wetware.Bench.Raft;
using Wetware.Core;

namespace Wetware.Bench.Suites;

/// <summary>From proposal to applied on three members over memory, in one thread: the core alone.</summary>
[BenchmarkCategory("raft")]
public class RaftCore
{
    private static readonly byte[] s_command = new byte[16];
    private readonly LocalCluster _cluster = new(3);
    private readonly LocalCluster _single = new(1);

    /// <summary>Runs commands until the logs and buffers of all members have stopped growing.</summary>
    [GlobalSetup]
    public void WarmUp()
    {
        while (_cluster.Applied < LocalCluster.CommandsUntilSteady)
        {
            InMemory();
            SingleMember();
        }
    }

    /// <summary>One command at a time.</summary>
    [Benchmark]
    [ZeroAllocation]
    public void InMemory() => Propose(_cluster);

    /// <summary>The same with a single member.</summary>
    [Benchmark(Baseline = true)]
    [ZeroAllocation]
    public void SingleMember() => Propose(_single);

    private static void Propose(LocalCluster cluster)
    {
        var before = cluster.Applied;
        Invariant.Check(cluster.Leader.Propose(s_command) == Wetware.Raft.StepResult.Ok);
        cluster.Settle();
        Invariant.Check(cluster.Applied == before + 1);
    }
}
