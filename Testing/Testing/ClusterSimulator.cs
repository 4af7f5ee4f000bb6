using Wetware.Linearizability;
using Wetware.Testing.Deterministic.Patching;
using Wetware.Testing.Deterministic.Runs;

namespace Wetware.Testing;

/// <summary>
/// Runs real nodes, clients and ordinary async code under one seed, which decides each thread switch, timer, packet, disk fault and key.
/// A scenario runs in a child process, on a private copy of the runtime with a simulated scheduler, clock, network and disk.
/// </summary>
public static class ClusterSimulator
{
    /// <summary>Why the simulator cannot run on this platform or runtime; null if it can. Use it to skip a test.</summary>
    public static string? UnsupportedReason => PrivateRuntime.Obstacle;

    /// <summary>Runs a scenario with one seed after another. A failure is shrunk, repeated in a fresh process, and thrown.</summary>
    /// <param name="scenario">A static method, or a lambda that captures nothing. It fails by throwing.</param>
    /// <param name="options">The number of runs, and their limits.</param>
    /// <param name="cancellationToken">Ends the child process.</param>
    /// <exception cref="SimulationException">A run has failed.</exception>
    /// <exception cref="PlatformNotSupportedException">The simulator does not know this platform or runtime.</exception>
    public static async Task<IReadOnlyList<ClusterRun>> RunAsync(
        Func<SimulatedCluster, Task> scenario,
        ClusterSimulatorOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(scenario);
        options ??= ClusterSimulatorOptions.Default;
        options.Validate();
        using var campaign = new ClusterCampaign(scenario, options, [], cancellationToken) { IsOfUser = true };
        var runs = await campaign.RunAsync().ConfigureAwait(false);
        foreach (
            var same in runs.SelectMany(static run => run.Responses).GroupBy(static one => one.Status).OrderBy(static same => same.Key)
        )
        {
            TestOutput.WriteLine($"responses with status {same.Key}: {same.Sum(static one => one.Count)}");
        }

        // That the faults of one run miss a host is chance.
        foreach (var (gap, count) in runs.SelectMany(static run => run.Unchecked).CountBy(static gap => gap))
        {
            if (!options.Accepts.Covers(gap) && (gap.Kind != GapKinds.HostWithoutFault || count == runs.Count))
            {
                TestOutput.WriteLine($"unchecked in {count} of {runs.Count} runs: {gap}");
            }
        }

        return runs;
    }
}
