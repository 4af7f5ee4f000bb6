using Wetware.Testing.Simulations;

namespace Wetware.Fuzz.Raft;

/// <summary>Finds the seed of a simulated cluster that detects a planted bug.</summary>
internal static class RaftHunt
{
    /// <summary>
    /// Runs seeds for a kind of world until one fails. Returns the seed, the number of events and the reason; null if none fails.
    /// </summary>
    public static (ulong Seed, long Events, string Reason)? Run(int kind, ulong seed, ulong count, long steps)
    {
        for (var i = 0UL; i < count; i++)
        {
            Simulation? simulation = null;
            try
            {
                simulation = Worlds.Start(seed + i, kind: (World)kind);
                simulation.Run(steps);
                simulation.Heal();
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
