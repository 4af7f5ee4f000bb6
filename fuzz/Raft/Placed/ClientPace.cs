using Wetware.Core;
using Wetware.Protocol.Queues;

namespace Wetware.Fuzz.Raft.Placed;

/// <summary>How the clients of a world wait and try again.</summary>
internal static class ClientPace
{
    public static async Task RepeatAsync(this PlacedWorld world, Func<Task<QueueStatus>> step)
    {
        while (!world.IsHealing)
        {
            await world.InsistAsync(step);
            // All clients rest at the same times, so that groups become idle and stop their heartbeats.
            await world.PauseAsync(world.Agenda.Now / 10_000_000 % 4 == 3 ? 10_000_000 : 300_000);
        }
    }

    public static async Task<T> InsistAsync<T>(this PlacedWorld world, Func<Task<T>> attempt)
    {
        while (true)
        {
            try
            {
                return await attempt();
            }
            catch (WetwareException)
            {
                await world.PauseAsync(100_000);
            }
        }
    }

    public static Task PauseAsync(this PlacedWorld world, long meanMicros)
    {
        var over = new TaskCompletionSource();
        world.Agenda.After(meanMicros, over.SetResult);
        return over.Task;
    }
}
