namespace Wetware.Linearizability.Tests;

/// <summary>Explores scenarios with a small budget.</summary>
internal static class Scenarios
{
    /// <summary>Not strict, so that a test can look at the gaps that a pass lists.</summary>
    public static ExploreOptions Small { get; } =
        new()
        {
            Seed = 1,
            Programs = 3,
            ShrinkSchedules = 50,
            ReportFolder = null,
            Strict = false,
        };

    public static ExploreOptions Strict { get; } = Small with { Strict = true };

    public static FuzzSummary Passes(Func<Task> scenario, ExploreOptions? options = null) =>
        Explorer.ExploreScenario(scenario, options ?? Small, TestContext.Current.CancellationToken);

    /// <summary>Returns the report.</summary>
    public static string Fails(Func<Task> scenario, ExploreOptions? options = null) =>
        Assert.Throws<LinearizabilityException>(() => Passes(scenario, options)).Message;

    public static Task InParallelAsync(params Action[] work) => Task.WhenAll(work.Select(one => Task.Run(one)));

    public static void Locked(object gate, Action use)
    {
        lock (gate)
        {
            use();
        }
    }
}
