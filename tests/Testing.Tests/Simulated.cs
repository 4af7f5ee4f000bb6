namespace Wetware.Testing.Tests;

/// <summary>Runs scenarios with fixed seeds. On another platform their tests are skipped; <c>.ci/run</c> fails there in <c>fuzz cluster</c>.</summary>
internal static class Simulated
{
    /// <summary>Not strict, so that a test can look at the gaps that a pass lists.</summary>
    public static ClusterSimulatorOptions Once { get; } =
        new()
        {
            Seed = 1,
            Runs = 1,
            ShrinksMax = 0,
            ReportFolder = null,
            Strict = false,
        };

    public static Task<IReadOnlyList<ClusterRun>> RunAsync(Func<SimulatedCluster, Task> scenario, ClusterSimulatorOptions? options = null)
    {
        Assert.SkipWhen(ClusterSimulator.UnsupportedReason is not null, ClusterSimulator.UnsupportedReason ?? "");
        return ClusterSimulator.RunAsync(scenario, options ?? Once, TestContext.Current.CancellationToken);
    }

    public static Task<SimulationException> FailsAsync(Func<SimulatedCluster, Task> scenario, ClusterSimulatorOptions? options = null)
    {
        var run = RunAsync(scenario, options);
        return Assert.ThrowsAsync<SimulationException>(() => run);
    }
}
