namespace Wetware.Linearizability.Tests;

/// <summary>Explores classes without a model, strictly and with a small budget.</summary>
internal static class Classes
{
    public static ExploreOptions Brief { get; } = Scenarios.Strict with { Programs = 24, Schedules = 10 };

    public static FuzzSummary Passes<T>(Linearizable<T> test, ExploreOptions? options = null) =>
        test.Explore(options ?? Brief, TestContext.Current.CancellationToken);

    /// <summary>Returns the report.</summary>
    public static string Fails<T>(Linearizable<T> test, ExploreOptions? options = null) =>
        Assert
            .Throws<LinearizabilityException>(() => Passes(test, options ?? Brief with { Programs = 300, ShrinkSchedules = 500 }))
            .Message;

    /// <summary>Follows the line of a report that says how to accept its gap.</summary>
    public static AcceptedGaps AdviceOf(string report)
    {
        var parts = report.Split("set Accepts = GapKinds.")[1].Split("\") in the options")[0].Split(".For(\"");
        return Enum.Parse<GapKinds>(parts[0]).For(parts[1]);
    }
}
