namespace Wetware.Bench.Service;

/// <summary>One system in one setting, with its rounds.</summary>
/// <param name="deployment">The system.</param>
/// <param name="cloud">Its delays; null for the machine as it is.</param>
/// <param name="connections">The connections of the load.</param>
internal sealed class ServiceCell(Deployment deployment, Cloud? cloud, int connections)
{
    /// <summary>The prefetches that a rival tries. They go up and down, so that the progress of its warm-up favours none.</summary>
    private static readonly int[] s_prefetches = [128, 512, 2_000, 2_000, 512, 128];

    public Deployment Deployment => deployment;

    public bool IsLocal => cloud is null;

    public string Setting => IsLocal ? "this machine" : Cloud.Name;

    /// <summary>A rival's best prefetch; null for the other systems.</summary>
    public int? Prefetch { get; private set; }

    public List<ServiceRound> Rounds { get; } = [];

    /// <summary>Runs the load in this setting, and meanwhile finds a rival's best prefetch.</summary>
    public async Task WarmUpAsync(TimeSpan time, CancellationToken stop)
    {
        Dictionary<int, double> rates = [];
        foreach (var prefetch in s_prefetches)
        {
            var round = await RunAsync(deployment.IsRival ? prefetch : null, time / s_prefetches.Length, stop);
            rates[prefetch] = rates.GetValueOrDefault(prefetch) + round.Rate;
        }

        Prefetch = deployment.IsRival ? rates.MaxBy(static one => one.Value).Key : null;
    }

    public async Task MeasureAsync(TimeSpan time, CancellationToken stop)
    {
        Rounds.Add(await RunAsync(Prefetch, time, stop));
        await Console.Error.WriteLineAsync($"{deployment.Name}; {Setting}: {Rounds[^1].Rate:N0}/s", CancellationToken.None);
    }

    private async Task<ServiceRound> RunAsync(int? prefetch, TimeSpan time, CancellationToken stop)
    {
        if (prefetch is { } count)
        {
            await deployment.SetPrefetchAsync(count, stop);
        }

        return await (cloud?.RunAsync(LoadAsync) ?? LoadAsync());

        Task<ServiceRound> LoadAsync() => deployment.RunAsync(connections, time, stop);
    }
}
