using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Linearizability;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Programs;

/// <summary>
/// Runs a program on a simulated cluster with faults. Then checks the answers to the clients, first with the certificate and then without
/// knowledge of the system.
/// </summary>
internal static class ProgramRun
{
    private const long StepsMax = 100_000;

    /// <summary>
    /// For a map or a register. Returns null, or a description of the fault. Then the history is written to <paramref name="timeline"/>.
    /// </summary>
    public static string? OfMap(ConcurrentProgram<MapCall<string, string>> program, TextWriter? timeline = null)
    {
        var workload = new MapWorkload(new FixedScript<MapCall<string, string>>(program.Clients));
        var trouble = Live(program.Seed, program.Clients.Length, workload);
        return Conclude(trouble, workload.Search(), timeline);
    }

    /// <summary>For the keys of the queue machine.</summary>
    public static string? OfKeys(ConcurrentProgram<MapCall<string, string>> program, TextWriter? timeline = null)
    {
        var workload = new KeyWorkload(new FixedScript<MapCall<string, string>>(program.Clients));
        var trouble = Live(program.Seed, program.Clients.Length, workload);
        return Conclude(trouble, workload.Search(), timeline);
    }

    /// <summary>For a queue.</summary>
    public static string? OfQueue(ConcurrentProgram<QueueCall<long>> program, TextWriter? timeline = null)
    {
        var workload = new QueueWorkload(new FixedScript<QueueCall<long>>(program.Clients));
        var trouble = Live(program.Seed, program.Clients.Length, workload);
        return Conclude(trouble, workload.Search(), timeline);
    }

    /// <summary>For a workload that checks its own answers.</summary>
    public static string? Live(ulong seed, int clients, IWorkload workload)
    {
        // So many faults that some dozen calls meet many of them.
        var random = new Prng(seed);
        var options = SimulationOptions.Draw(ref random) with
        {
            Groups = 1,
            Clients = clients,
            ClientMicrosMean = random.Between(10, 400) * 1000L,
            FaultMicrosMean = random.Between(100, 1500) * 1000L,
            SnapshotEntries = (ulong)random.Between(3, 30),
        };
        Simulation? simulation = null;
        try
        {
            simulation = Worlds.Start(seed, options, workload);
            simulation.Run(StepsMax);
            simulation.Heal();
            return null;
        }
        catch (Exception failure) when (failure is SimulationFailure or InvariantException)
        {
            return $"{failure.Message}\n{simulation?.Options}\n{simulation?.Describe()}";
        }
    }

    private static string? Conclude(string? trouble, CheckResult searched, TextWriter? timeline)
    {
        if (trouble is null && (searched.Verdict == Verdict.Linearizable || searched.Counts.Known == 0))
        {
            return null;
        }

        if (timeline is not null)
        {
            searched.WriteHtml(timeline);
        }

        return trouble ?? searched.Explanation;
    }
}
