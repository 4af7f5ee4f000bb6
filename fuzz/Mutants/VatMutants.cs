using System.Reflection;
using Wetware.Fuzz.Rpc;

namespace Wetware.Fuzz.Mutants;

/// <summary>
/// Bugs in the RPC layer's relays, deferred writes and connections without a thread. <c>VatFuzz</c>, which compares RPC endpoints (vats)
/// with a model, must find them.
/// </summary>
internal static class VatMutants
{
    private static readonly Mutant[] s_all =
    [
        new("relay-writes-to-one-peer", "Rpc/Rpc/Link/LinkCore.cs", "_relayedTo[i].Flush();", "_relayedTo[0].Flush();"),
        new("end-forgets-deferred-writes", "Rpc/Rpc/Link/LinkCore.cs", "loop?.SendRelayed();", "loop?._relayedTo?.Clear();"),
        new(
            "deferred-writes-overtake",
            "Rpc/Rpc/Vat/SendQueue.cs",
            "_filling.Add(message);",
            "_filling.Insert(Math.Min(_filling.Count, 4), message);"
        ),
        new("relay-keeps-its-target", "Rpc/Rpc/Link/CallTraffic.cs", "tail.SendFor(call);", "hook.AddReference(); tail.SendFor(call);"),
        new(
            "rest-inside-a-frame",
            "Rpc/Rpc/Transport/FrameAssembler.cs",
            "if (!IsInsideFrame &&",
            "if (_direct is null && _end - _start < 8 &&"
        ),
    ];

    public static IEnumerable<Mutant> All => s_all;

    /// <summary>Plants each bug, and runs schedules until one fails. That schedule must hold without the bug.</summary>
    public static int Hunt(ulong seed, ulong seeds)
    {
        var survivors = 0;
        foreach (var mutant in s_all)
        {
            var found = Hunt(mutant, seed, seeds);
            survivors += found is null ? 1 : 0;
            Console.WriteLine($"{mutant.Name, -34} {found ?? $"SURVIVED {seeds} seeds"}");
        }

        return survivors == 0 ? 0 : 1;
    }

    private static string? Hunt(Mutant mutant, ulong first, ulong seeds)
    {
        var copy = new MutantContext("Wetware.Rpc", MutantCompiler.Compile(mutant)).LoadFromAssemblyPath(typeof(VatFuzz).Assembly.Location);
        var run = copy.GetType(typeof(VatFuzz).FullName!)!.GetMethod(nameof(VatFuzz.One))!;
        for (var seed = first; seed - first < seeds; seed++)
        {
            var steps = Enumerable.Range(0, Model.StepsOf(seed)).ToArray();
            try
            {
                run.Invoke(null, [seed, false, steps]);
            }
            catch (TargetInvocationException failure)
            {
                VatFuzz.One(seed, isCanary: false, steps);
                return $"seed {seed}: {failure.InnerException!.Message}";
            }
        }

        return null;
    }
}
