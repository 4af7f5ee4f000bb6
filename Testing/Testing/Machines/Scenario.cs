using FsCheck;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Linearizability.Fuzzing;
using Wetware.Testing.Simulations;

namespace Wetware.Testing.Machines;

/// <summary>Everything that decides a simulated run.</summary>
/// <param name="Seed">Decides the cluster, and all timing in it.</param>
/// <param name="Program">The calls that the clients make.</param>
/// <param name="Faults">The faults.</param>
internal sealed record Scenario<TInput>(ulong Seed, ConcurrentProgram<TInput> Program, PlannedFault[] Faults)
{
    public string Size =>
        $"{Program.Count} call{(Program.Count == 1 ? "" : "s")} and {Faults.Length} fault{(Faults.Length == 1 ? "" : "s")}";

    /// <summary>
    /// The number of calls that begin before the cluster is upgraded to cluster level 4 (a version of the replicated behaviour). It is zero
    /// except in every fourth scenario, where it may cover all calls.
    /// </summary>
    public int CallsBeforeUpgrade => Seed % 4 == 0 ? (int)(Seed / 4 % 50) : 0;

    /// <summary>
    /// The parameters of the simulated cluster. It has one extra client, which proposes timer ticks and other maintenance. Snapshots are so
    /// frequent that most runs load one.
    /// </summary>
    public SimulationOptions World
    {
        get
        {
            var random = new Prng(Seed);
            return SimulationOptions.Draw(ref random) with
            {
                Groups = 1,
                Clients = Math.Max(1, Program.Clients.Length) + 1,
                ClientMicrosMean = random.Between(10, 400) * 1000L,
                SnapshotEntries = (ulong)random.Between(3, 15),
                RestartMicrosMax = 3_000_000,
                HasDiskFaults = true,
                Witness = NodeId.None,
                SnapshotPadding = 0,
                SnapshotBytesPerSecond = 1L << 30,
                Faults = [],
            };
        }
    }

    public static Scenario<TInput> Draw(Gen<TInput> calls, Prng random, SimulatorOptions options, double progress)
    {
        var program = ConcurrentProgram<TInput>.Draw(calls, random.Fork(), options.ClientsMax, options.CallsMax, progress);
        var faults = PlannedFault.Any(program.Count).Sample(random.Between(0, options.FaultsMax), new Rnd(random.Next()), 1);
        return new(random.Next(), program, [.. faults.OrderBy(static fault => fault.AfterCalls)]);
    }

    /// <summary>
    /// Simpler scenarios: with fewer faults, or with fewer or simpler calls. If calls are removed, the faults may also move earlier.
    /// </summary>
    public IEnumerable<Scenario<TInput>> Shrink(Func<TInput, IEnumerable<TInput>> simpler)
    {
        for (var run = Faults.Length; run > 0; run /= 2)
        {
            for (var at = 0; at < Faults.Length; at += run)
            {
                yield return this with
                {
                    Faults = [.. Faults.Take(at), .. Faults.Skip(at + run)],
                };
            }
        }

        foreach (var program in Program.Shrink(simpler).Where(static program => program.Count > 0))
        {
            // The removed calls may have been before the faults or after them, so try the faults both in place and shifted.
            foreach (var shift in Faults.Length == 0 ? [0] : new[] { 0, Program.Count - program.Count }.Distinct())
            {
                var faults = Faults.Select(fault => fault with { AfterCalls = Math.Clamp(fault.AfterCalls - shift, 1, program.Count) });
                yield return new(Seed, program, [.. faults]);
            }
        }
    }

    public override string ToString() =>
        string.Join("\n  ", [Program.ToString(), .. Faults.Select(fault => fault.Describe(World.Nodes)), $"on {World.Nodes} nodes"]);
}
