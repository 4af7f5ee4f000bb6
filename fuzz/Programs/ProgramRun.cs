using Wetware.Core;
using Wetware.Fuzz.Raft;
using Wetware.Linearizability;
using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Programs;

/// <summary>
/// Runs a program on a simulated cluster with faults. Then checks the answers to the clients, first in the order of the Raft log, and then
/// by a search that does not know that order.
/// </summary>
internal static class ProgramRun
{
    private const long StepsMax = 100_000;

    /// <summary>
    /// Runs a program for a map or a register. Returns null if it passes. Otherwise, returns a description of the failure, and writes the
    /// history to <paramref name="timeline"/>.
    /// </summary>
    public static string? OfMap(ConcurrentProgram<MapCall<string, string>> program, TextWriter? timeline = null)
    {
        var workload = new MapWorkload(new FixedScript<MapCall<string, string>>(program.Clients));
        var trouble = Live(program.Seed, program.Clients.Length, workload);
        return Conclude(trouble, workload.Search(), timeline);
    }

    /// <summary>Like <c>OfMap</c>, for the keys of the real <c>QueueMachine</c>.</summary>
    public static string? OfKeys(ConcurrentProgram<MapCall<string, string>> program, TextWriter? timeline = null)
    {
        var workload = new KeyWorkload(new FixedScript<MapCall<string, string>>(program.Clients));
        var trouble = Live(program.Seed, program.Clients.Length, workload);
        return Conclude(trouble, workload.Search(), timeline);
    }

    /// <summary>Like <c>OfMap</c>, for a queue.</summary>
    public static string? OfQueue(ConcurrentProgram<QueueCall<long>> program, TextWriter? timeline = null)
    {
        var workload = new QueueWorkload(new FixedScript<QueueCall<long>>(program.Clients));
        var trouble = Live(program.Seed, program.Clients.Length, workload);
        return Conclude(trouble, workload.Search(), timeline);
    }

    /// <summary>Runs a workload that checks its own answers. Returns a description of the failure, or null.</summary>
    public static string? Live(ulong seed, int clients, IWorkload workload)
    {
        // Make faults so frequent that a program of a few dozen calls meets many of them.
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
