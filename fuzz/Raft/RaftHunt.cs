using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Raft;

/// <summary>Finds the seed of a simulated cluster that detects a planted bug.</summary>
internal static class RaftHunt
{
    /// <summary>
    /// Runs seeds for a kind of world until one fails. Returns the seed, the number of events and the reason; null if none fails.
    /// </summary>
    public static (ulong Seed, long Events, string Reason)? Run(int kind, ulong seed, ulong count, long steps) =>
        Hunt((World)kind, seed, count, steps, out _);

    /// <summary>Runs the default mix from seed 1 on. Returns the first failure, or else a hash of all runs.</summary>
    public static (bool HasFailed, string Text) Survey(ulong count, long steps) =>
        Hunt(World.Mix, 1, count, steps, out var hash) is var (seed, _, reason) ? (true, $"seed {seed}: {reason}") : (false, $"{hash:x16}");

    private static (ulong Seed, long Events, string Reason)? Hunt(World kind, ulong seed, ulong count, long steps, out ulong hash)
    {
        hash = 0;
        for (var i = 0UL; i < count; i++)
        {
            Simulation? simulation = null;
            try
            {
                simulation = Worlds.Start(seed + i, kind: kind);
                simulation.Run(steps);
                simulation.Heal();
                hash = (hash * 31) + simulation.Agenda.Hash;
            }
#pragma warning disable CA1031 // Whatever a planted bug breaks, it is found.
            catch (Exception failure)
#pragma warning restore CA1031
            {
                return (seed + i, simulation?.Agenda.Events ?? 0, $"{failure.GetType().Name}: {failure.Message.Split('\n')[0]}");
            }
        }

        return null;
    }
}
