namespace Wetware.Host.Services.Processes;

/// <summary>Kills many programs in batches. Thousands of threads that end together would starve their node for seconds.</summary>
internal static class Reaper
{
    /// <summary>
    /// Marks programs as about to be killed, and returns those that were not marked yet. The caller must hold the lock of their
    /// <c>ProcessTable</c>.
    /// </summary>
    public static List<GuestProcess> Doom(List<GuestProcess> programs)
    {
        programs.RemoveAll(static program => program.IsDoomed);
        programs.ForEach(static program => program.IsDoomed = true);
        return programs;
    }

    /// <summary>Kills programs batch by batch. The first batch is killed before this method returns its task. Never fails.</summary>
    public static async Task KillAsync(List<GuestProcess> programs)
    {
        foreach (var batch in programs.Chunk(Limits.KillsMax))
        {
            Array.ForEach(batch, static program => program.Kill());
            await Task.WhenAll(batch.Select(static Task (program) => program.Completion))
                .WaitAsync(TimeSpan.FromMilliseconds(Limits.KillMilliseconds))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
